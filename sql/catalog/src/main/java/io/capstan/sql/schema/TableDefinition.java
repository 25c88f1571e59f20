package io.capstan.sql.schema;

import io.capstan.sql.store.KeyBuckets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// A table with its indexes and constraints.
///
/// @param version that of the catalog in which the table, or a foreign key to it, last changed
/// @param columns in the order of their numbers, without dropped columns and the hidden row id
/// @param lastColumnNumber the largest number that a column ever had
/// @param allIndexes including the hidden ones; see [#indexes]
public record TableDefinition(
        int oid,
        int schemaOid,
        String name,
        long version,
        TableStorage storage,
        List<TableColumn> columns,
        int lastColumnNumber,
        List<IndexDefinition> allIndexes,
        List<CheckConstraint> checks,
        List<ForeignKey> foreignKeys,
        TableTraits traits)
        implements RelationDefinition {

    public TableDefinition {
        columns = List.copyOf(columns);
        allIndexes = List.copyOf(allIndexes);
        checks = List.copyOf(checks);
        foreignKeys = List.copyOf(foreignKeys);
    }

    public TableDefinition(
            int oid,
            int schemaOid,
            String name,
            long version,
            TableStorage storage,
            List<TableColumn> columns,
            int lastColumnNumber,
            List<IndexDefinition> allIndexes,
            List<CheckConstraint> checks,
            List<ForeignKey> foreignKeys) {
        this(
                oid,
                schemaOid,
                name,
                version,
                storage,
                columns,
                lastColumnNumber,
                allIndexes,
                checks,
                foreignKeys,
                TableTraits.NONE);
    }

    /// A new table without columns.
    public static TableDefinition empty(int oid, int schemaOid, String name, TableStorage storage) {
        return new TableDefinition(
                oid, schemaOid, name, 0, storage, List.of(), 0, List.of(), List.of(), List.of());
    }

    /// The indexes that SQL shows, the primary key included.
    public List<IndexDefinition> indexes() {
        return allIndexes.stream().filter(index -> !index.isHidden()).toList();
    }

    public Optional<IndexDefinition> primaryKey() {
        return allIndexes.stream().filter(IndexDefinition::isPrimary).findFirst();
    }

    /// Also a deferrable one, under which the rows are not stored.
    public Optional<IndexDefinition> declaredPrimaryKey() {
        return allIndexes.stream().filter(IndexDefinition::isDeclaredPrimary).findFirst();
    }

    public boolean isPartitioned() {
        return traits.key() != null;
    }

    public boolean isPartition() {
        return traits.bound() != null;
    }

    public boolean isMaterializedView() {
        return traits.query() != null;
    }

    public TableDefinition with(TableTraits newTraits) {
        return new TableDefinition(
                oid,
                schemaOid,
                name,
                version,
                storage,
                columns,
                lastColumnNumber,
                allIndexes,
                checks,
                foreignKeys,
                newTraits);
    }

    /// Replaces the traits of the index, check or foreign key with this oid.
    public TableDefinition with(int partOid, PartTraits part) {
        return with(traits.with(partOid, part));
    }

    public Optional<TableColumn> column(String columnName) {
        return columns.stream().filter(column -> column.name().equals(columnName)).findFirst();
    }

    public TableColumn column(int number) {
        return columns.get(position(number));
    }

    /// Where rows have the value of the column with this number; -1 if there is no such column.
    public int position(int number) {
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).number() == number) return i;
        }
        return -1;
    }

    /// The generated columns that use the column with this number.
    public List<TableColumn> columnsGeneratedFrom(int number) {
        return columns.stream()
                .filter(column ->
                        column.defaultValue() instanceof ColumnDefault.Generated generated
                                && generated.expression().columns().contains(number))
                .toList();
    }

    /// The oid of each constraint, by name.
    public Map<String, Integer> constraintOids() {
        Map<String, Integer> oids = new LinkedHashMap<>();
        for (IndexDefinition index : allIndexes) {
            if (index.isConstraint()) oids.put(index.name(), index.constraintOid());
        }
        checks.forEach(check -> oids.put(check.name(), check.oid()));
        foreignKeys.forEach(key -> oids.put(key.name(), key.oid()));
        return oids;
    }

    /// The storage ids of the rows and of all indexes.
    public List<Integer> storageIds() {
        List<Integer> ids = new ArrayList<>();
        if (storage.id() != 0) ids.add(storage.id());
        for (IndexDefinition index : allIndexes)
            if (index.storageId() != 0) ids.add(index.storageId());
        return ids;
    }

    @Override
    public TableDefinition renamed(int newSchemaOid, String newName) {
        return new TableDefinition(
                oid,
                newSchemaOid,
                newName,
                version,
                storage,
                columns,
                lastColumnNumber,
                allIndexes,
                checks,
                foreignKeys,
                traits);
    }

    public TableDefinition withVersion(long newVersion) {
        return stored(newVersion, storage);
    }

    public TableDefinition withStorage(TableStorage newStorage) {
        return stored(version, newStorage);
    }

    /// Adds the column, or replaces the one with its number.
    public TableDefinition with(TableColumn column) {
        return containing(
                replace(columns, column, TableColumn::number), allIndexes, checks, foreignKeys);
    }

    public TableDefinition withColumns(List<TableColumn> newColumns) {
        return containing(newColumns, allIndexes, checks, foreignKeys);
    }

    /// Adds the index, or replaces the one with its oid.
    public TableDefinition with(IndexDefinition index) {
        return containing(
                columns, replace(allIndexes, index, IndexDefinition::oid), checks, foreignKeys);
    }

    public TableDefinition with(CheckConstraint check) {
        return containing(
                columns, allIndexes, replace(checks, check, CheckConstraint::oid), foreignKeys);
    }

    public TableDefinition with(ForeignKey key) {
        return containing(columns, allIndexes, checks, replace(foreignKeys, key, ForeignKey::oid));
    }

    public TableDefinition withoutColumn(int number) {
        return containing(
                        remove(columns, number, TableColumn::number),
                        allIndexes,
                        checks,
                        foreignKeys)
                .with(traits.withLocal(number, true));
    }

    /// Also without the indexes and constraints that use the column.
    public TableDefinition withoutColumnAndItsUses(int number) {
        TableDefinition rest = withoutColumn(number);
        for (IndexDefinition index : allIndexes()) {
            if (index.names(number) || traits().of(index.oid()).columns().contains(number))
                rest = rest.without(index.oid());
        }
        for (CheckConstraint check : checks()) {
            if (check.condition().columns().contains(number)) rest = rest.without(check.oid());
        }
        for (ForeignKey key : foreignKeys()) {
            if (key.columns().contains(number)) rest = rest.without(key.oid());
        }
        return rest;
    }

    /// Removes the index, check or foreign key with this oid.
    public TableDefinition without(int partOid) {
        return containing(
                        columns,
                        remove(allIndexes, partOid, IndexDefinition::oid),
                        remove(checks, partOid, CheckConstraint::oid),
                        remove(foreignKeys, partOid, ForeignKey::oid))
                .with(partOid, PartTraits.NONE);
    }

    private TableDefinition stored(long newVersion, TableStorage newStorage) {
        return new TableDefinition(
                oid,
                schemaOid,
                name,
                newVersion,
                newStorage,
                columns,
                lastColumnNumber,
                allIndexes,
                checks,
                foreignKeys,
                traits);
    }

    private TableDefinition containing(
            List<TableColumn> newColumns,
            List<IndexDefinition> newIndexes,
            List<CheckConstraint> newChecks,
            List<ForeignKey> newKeys) {
        int last =
                Math.max(
                        lastColumnNumber, newColumns.isEmpty() ? 0 : newColumns.getLast().number());
        return new TableDefinition(
                oid,
                schemaOid,
                name,
                version,
                storage,
                newColumns,
                last,
                newIndexes,
                newChecks,
                newKeys,
                traits);
    }

    private static <T> List<T> replace(List<T> items, T item, Function<T, Integer> id) {
        Map<Integer, T> byId = new LinkedHashMap<>();
        for (T old : items) byId.put(id.apply(old), old);
        byId.put(id.apply(item), item);
        return List.copyOf(byId.values());
    }

    private static <T> List<T> remove(List<T> items, int removed, Function<T, Integer> id) {
        return items.stream().filter(item -> id.apply(item) != removed).toList();
    }

    /// Whether it is an available table, whose rows merge by column.
    public boolean hasCells() {
        return storage.keyspace().hasCells();
    }

    /// The number of the [KeyBuckets] of its rows.
    public int buckets() {
        return primaryKey().map(IndexDefinition::buckets).orElse(traits.rowIdBuckets());
    }

    /// The entries of a primary key are the rows.
    public int storageIdOf(IndexDefinition index) {
        return index.isPrimary() ? storage.id() : index.storageId();
    }

    /// Whether its row ids, its primary key or another index have [KeyBuckets].
    public boolean hasBuckets() {
        return traits.rowIdBuckets() != KeyBuckets.NONE
                || allIndexes().stream().anyMatch(IndexDefinition::isSpread);
    }
}
