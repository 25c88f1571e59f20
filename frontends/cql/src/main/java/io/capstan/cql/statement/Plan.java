package io.capstan.cql.statement;

import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.cql.row.Storage;
import java.util.List;

/// A statement that reads or writes rows, checked against the schema.
public sealed interface Plan permits SelectPlan, ModificationPlan, BatchPlan {
    /// What the client needs to run it.
    List<Grant> grants();

    /// The markers that make up the partition key; none if a driver cannot compute it.
    List<Integer> routingMarkers();

    /// Throws [CqlException], or answers through the execution.
    void run(Execution execution);

    /// With an empty `table`, the grant is on all tables of the keyspace.
    static Grant grant(Privilege privilege, String keyspace, String table) {
        return Grant.on(
                privilege, Storage.PREFIX + keyspace + "." + (table.isEmpty() ? "*" : table));
    }
}
