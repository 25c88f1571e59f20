package io.capstan.sql.schema;

import java.util.List;
import java.util.Optional;

/// The columns by which a subscriber finds the row that an update or deletion means.
///
/// @param kind the letter of `pg_class.relreplident`
/// @param columns their numbers: all for FULL, and none if the table has no usable identity
public record ReplicaIdentity(char kind, List<Integer> columns) {
    public static ReplicaIdentity of(SqlCatalog catalog, TableDefinition table) {
        char kind = TableTuning.replicaIdentity(catalog, table.oid());
        return new ReplicaIdentity(
                kind,
                kind == 'f'
                        ? table.columns().stream().map(TableColumn::number).toList()
                        : indexOf(catalog, table).map(IndexDefinition::columns).orElse(List.of()));
    }

    /// A deferrable key can have duplicates for a while, so it identifies no row.
    public static Optional<IndexDefinition> indexOf(SqlCatalog catalog, TableDefinition table) {
        boolean isByKey = TableTuning.replicaIdentity(catalog, table.oid()) == 'd';
        return table.indexes().stream()
                .filter(index ->
                        isByKey
                                ? index.isDeclaredPrimary()
                                : TableTuning.isReplicaIdentity(catalog, table.oid(), index.oid()))
                .filter(index -> index.isValid() && !index.isDeferrable())
                .findFirst();
    }

    public boolean isFull() {
        return kind == 'f';
    }

    /// Whether it is a primary key or a unique index.
    public boolean isKey() {
        return !isFull() && !columns.isEmpty();
    }
}
