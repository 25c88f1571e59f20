package io.capstan.cql.schema;

import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.syntax.Definition;
import io.capstan.cql.type.Identifiers;
import io.capstan.cql.type.Scalar;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// A table of CQL. Its rows are in the Capstan table named `storage`, which is empty for a system
/// table.
public final class Table {
    private static final Comparator<Column> SELECTED_ORDER =
            Comparator.comparing(Column::role)
                    .thenComparingInt(Column::position)
                    .thenComparing(column -> Bytes.utf8(column.name()));

    /// What `ALTER TABLE` and indexes change. `options` has only those that were given.
    public record Parts(
            List<Column> columns,
            List<Column> dropped,
            List<Index> indexes,
            SortedMap<String, Definition.Property> options) {}

    private final String keyspace;
    private final String name;
    private final Bytes id;
    private final String storage;
    private final int nextId;
    private final Parts parts;
    private final List<Column> partitionKey;
    private final List<Column> clustering;
    private final Map<String, Column> byName = new LinkedHashMap<>();
    private final boolean hasStatics;
    private final boolean hasCounters;
    private final int defaultTtl;

    public Table(String keyspace, String name, Bytes id, String storage, int nextId, Parts parts) {
        this.keyspace = keyspace;
        this.name = name;
        this.id = id;
        this.storage = storage;
        List<Column> columns = parts.columns.stream().sorted(SELECTED_ORDER).toList();
        this.parts = new Parts(columns, parts.dropped, parts.indexes, parts.options);
        this.nextId = columns.stream().map(Column::id).reduce(nextId - 1, Math::max) + 1;
        partitionKey = columns.stream().filter(Column::isPartitionKey).toList();
        clustering = columns.stream().filter(Column::isClustering).toList();
        for (Column column : columns) byName.put(column.name(), column);
        hasStatics = columns.stream().anyMatch(Column::isStatic);
        hasCounters = columns.stream().anyMatch(column -> column.type() == Scalar.COUNTER);
        defaultTtl = TableOption.DEFAULT_TIME_TO_LIVE.number(parts.options);
    }

    public String keyspace() {
        return keyspace;
    }

    public String name() {
        return name;
    }

    public Bytes id() {
        return id;
    }

    public String storage() {
        return storage;
    }

    public boolean isSystem() {
        return storage.isEmpty();
    }

    /// Greater than the id of every column that the table ever had.
    public int nextId() {
        return nextId;
    }

    /// In the order of `SELECT *`.
    public List<Column> columns() {
        return parts.columns;
    }

    public List<Column> dropped() {
        return parts.dropped;
    }

    public List<Index> indexes() {
        return parts.indexes;
    }

    public SortedMap<String, Definition.Property> options() {
        return parts.options;
    }

    public List<Column> partitionKey() {
        return partitionKey;
    }

    public List<Column> clustering() {
        return clustering;
    }

    public boolean hasStatics() {
        return hasStatics;
    }

    public boolean hasCounters() {
        return hasCounters;
    }

    public int defaultTtl() {
        return defaultTtl;
    }

    public @Nullable Column column(String columnName) {
        return byName.get(columnName);
    }

    public Column column(int columnId) {
        return columns().stream()
                .filter(column -> column.id() == columnId)
                .findFirst()
                .orElseThrow();
    }

    public Column require(String columnName) {
        Column column = column(columnName);
        if (column == null)
            throw invalid(
                    "Undefined column name {} in table {}", Identifiers.quote(columnName), this);
        return column;
    }

    public Table withColumns(List<Column> columns, List<Column> dropped) {
        return with(new Parts(columns, dropped, indexes(), options()));
    }

    public Table withIndexes(List<Index> indexes) {
        return with(new Parts(columns(), dropped(), indexes, options()));
    }

    public Table withOptions(SortedMap<String, Definition.Property> options) {
        return with(new Parts(columns(), dropped(), indexes(), options));
    }

    public Table withStorage(String newStorage) {
        return new Table(keyspace, name, id, newStorage, nextId, parts);
    }

    private Table with(Parts changed) {
        return new Table(keyspace, name, id, storage, nextId, changed);
    }

    @Override
    public String toString() {
        return Identifiers.quote(keyspace) + "." + Identifiers.quote(name);
    }
}
