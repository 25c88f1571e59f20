package io.capstan.core.catalog;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;

/// A table, as stored in the row `table/<name>`.
public record TableEntry(TableId id, String name, TablePolicy policy) {
    public TableEntry withCommitWait(boolean waits) {
        return new TableEntry(id, name, policy.withCommitWait(waits));
    }
}
