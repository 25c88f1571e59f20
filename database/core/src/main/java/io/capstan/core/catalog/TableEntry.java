package io.capstan.core.catalog;

import io.capstan.core.Internal;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.GatewayTables;
import java.util.Optional;

/// A table, as stored in the row `table/<name>`.
public record TableEntry(TableId id, String name, TablePolicy policy) {
    /// The gateway that keeps this table, if any.
    @Internal
    public Optional<String> gateway() {
        return GatewayTables.gatewayOf(name, policy.keepsPrefixes());
    }

    public TableEntry withCommitWait(boolean waits) {
        return new TableEntry(id, name, policy.withCommitWait(waits));
    }
}
