package io.capstan.sql.table.write;

import io.capstan.sql.schema.IdentityFault;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.TableTree;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Refuses the updates or the deletions of a table with an [IdentityFault]. Plans share it.
///
/// PostgreSQL checks the partitions that remain after pruning. Here a statement fails at its start
/// if no partition could take it, and otherwise at the first row of a partition with a fault.
///
/// @param faults by the oids of the table and its descendants, at least one
record IdentityCheck(
        SqlCatalog catalog,
        Publication.Action action,
        Map<Integer, IdentityFault> faults,
        boolean failsAtStart) {

    /// Null if every row may be changed.
    static @Nullable IdentityCheck of(
            SqlCatalog catalog, StoredTable stored, Publication.Action action) {
        if (!catalog.hasPublications()) return null;
        TableDefinition named = stored.definition();
        List<TableDefinition> tables =
                (stored.hasDescendants() ? catalog.withDescendants(named) : List.of(named))
                        .stream().filter(table -> !table.isPartitioned()).toList();
        Map<Integer, IdentityFault> faults = new LinkedHashMap<>();
        for (TableDefinition table : tables)
            IdentityFault.of(catalog, table, action)
                    .ifPresent(fault -> faults.put(table.oid(), fault));
        return faults.isEmpty()
                ? null
                : new IdentityCheck(
                        catalog,
                        action,
                        faults,
                        !named.isPartitioned() || faults.size() == tables.size());
    }

    void atStart() {
        if (failsAtStart) require(faults.keySet().iterator().next());
    }

    void beforeChanges(TableTree tree, List<RowChange> changes) {
        for (RowChange change : changes)
            require(tree.memberOf(Objects.requireNonNull(change.before())).own().oid());
    }

    private void require(int tableOid) {
        IdentityFault fault = faults.get(tableOid);
        if (fault != null) throw fault.refusal(catalog.table(tableOid).name(), action);
    }
}
