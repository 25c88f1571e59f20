package io.capstan.cql.store;

import java.util.List;

/// What the store must know about a table; `name` is that of its table in the cluster.
///
/// The clustering key of a row is never empty, sorts as its bytes, and is no prefix of another one.
/// If the table is not `clustered`, a partition is one row, whose clustering key is empty.
public record StoredTable(String name, boolean clustered, List<StoredIndex> indexes) {
    public StoredTable {
        indexes = List.copyOf(indexes);
    }
}
