package io.capstan.core.catalog;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import java.util.Optional;

/// Decides which tables can take part in transactions.
public final class TransactionalTables {
    private TransactionalTables() {}

    /// Why the table cannot; empty if it can.
    public static Optional<Refusal> refusal(TableEntry table) {
        if (table.id().equals(TableId.SYSTEM))
            return Refusal.refused(
                    ErrorCode.SYSTEM_TABLE,
                    "the system table cannot take part in a transaction; read it outside");
        TablePolicy policy = table.policy();
        if (policy.has(Trait.TRANSACTIONS)) return Optional.empty();
        String why =
                policy.has(Trait.ONE_ORDER)
                        ? "its guarantees do not extend to other tables and shards"
                        : "its replicas accept writes in any order";
        return Refusal.refused(
                ErrorCode.NOT_TRANSACTIONAL,
                "table "
                        + table.name()
                        + " has "
                        + policy.decisiveOption()
                        + ": "
                        + why
                        + ", so it cannot take part in a transaction; use a table with "
                        + (policy.has(Trait.IN_MEMORY) ? "durability=log" : "replication=raft"));
    }
}
