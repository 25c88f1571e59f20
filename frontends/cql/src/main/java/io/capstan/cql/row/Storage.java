package io.capstan.cql.row;

import io.capstan.core.Bytes;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Index;
import io.capstan.cql.schema.Keys;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.schema.Table;
import io.capstan.cql.store.StoredIndex;
import io.capstan.cql.store.StoredTable;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Numbers;
import io.capstan.cql.type.OrderedBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Describes tables and indexes to the store, and names them there.
///
/// A name ends with random digits, which `TRUNCATE` changes. So a node that has not yet seen a
/// table dropped and created again cannot write the old columns into the new table.
public final class Storage {
    public static final String PREFIX = "cql.";

    /// Leaves room for the id in the 63 characters of a name.
    private static final int MAX_READABLE_LENGTH = 53;

    /// A term is cut here. Rows are checked again, so a shared term only costs time.
    private static final int MAX_TERM_BYTES = 512;

    private Storage() {}

    /// The table with empty storage under new names. Its indexes are complete from the start.
    public static Table renew(Table table, LongSupplier random) {
        Supplier<Bytes> id = () -> Numbers.ofInt((int) random.getAsLong());
        List<Index> indexes =
                table.indexes().stream()
                        .map(index ->
                                new Index(
                                        id.get(),
                                        index.name(),
                                        index.column(),
                                        index.part(),
                                        index.attachedAs(),
                                        true))
                        .toList();
        return table.withStorage(readable(table) + "." + id.get().hex()).withIndexes(indexes);
    }

    public static String name(Table table, Index index) {
        return readable(table) + ".i" + index.id().hex();
    }

    private static String readable(Table table) {
        return shortened(PREFIX + table.keyspace() + "." + table.name());
    }

    /// How the names of the stored tables begin that belong to `cql.KEYSPACE.TABLE`.
    public static String shortened(String name) {
        return name.substring(0, Math.min(name.length(), MAX_READABLE_LENGTH));
    }

    /// The names of all the tables that hold the keyspace's rows and index entries.
    public static List<String> names(@Nullable Keyspace keyspace) {
        var names = new ArrayList<String>();
        if (keyspace == null) return names;
        for (Table table : keyspace.tables().values()) {
            names.add(table.storage());
            for (Index index : table.indexes()) names.add(name(table, index));
        }
        return names;
    }

    public static DeclaredReplicas replication(Keyspace keyspace) {
        if (keyspace.replication().containsKey("replication_factor"))
            return DeclaredReplicas.of(keyspace.replicas());
        var byRegion = new TreeMap<String, Integer>();
        keyspace.replication()
                .forEach((region, count) -> {
                    if (!region.equals("class")) byRegion.put(region, Integer.parseInt(count));
                });
        return DeclaredReplicas.of(byRegion);
    }

    public static StoredTable of(Table table) {
        return new StoredTable(
                table.storage(),
                !table.clustering().isEmpty(),
                table.indexes().stream().map(index -> of(table, index)).toList());
    }

    public static StoredIndex of(Table table, Index index) {
        Column column = table.column(index.column());
        CqlType type = column.type();
        return new StoredIndex(
                name(table, index),
                column.isPartitionKey()
                        || column.isClustering()
                        || type instanceof CqlType.ListType,
                (partitionKey, clustering, cell) -> {
                    if (column.isPartitionKey())
                        return term(
                                type, Keys.partitionValue(table, partitionKey, column.position()));
                    if (column.isClustering())
                        return clustering.isEmpty()
                                ? null
                                : term(
                                        type,
                                        Keys.clusteringValues(table, clustering)
                                                .get(column.position()));
                    if (cell.column() != column.id()) return null;
                    return switch (index.part()) {
                        case WHOLE, FULL -> term(type, cell.value());
                        case KEYS -> cut(cell.element());
                        case VALUES -> term(type.parts().getLast(), ElementCells.value(type, cell));
                        case ENTRIES ->
                                entryTerm(
                                        type,
                                        ElementCells.key(type, cell),
                                        ElementCells.value(type, cell));
                    };
                });
    }

    public static Bytes term(CqlType type, Bytes value) {
        return cut(OrderedBytes.of(type, value));
    }

    public static Bytes entryTerm(CqlType map, Bytes key, Bytes value) {
        return cut(
                OrderedBytes.of(map.partAt(0), key).concat(OrderedBytes.of(map.partAt(1), value)));
    }

    private static Bytes cut(Bytes term) {
        return term.slice(0, Math.min(term.length(), MAX_TERM_BYTES));
    }
}
