package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.PublishedTable;
import io.capstan.sql.schema.ReplicaIdentity;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// All that decides how one publication sends the writes to one table. The numbers of columns are
/// those of the table that stores the rows.
///
/// Each method for a kind of write tells why a `later` description would send it wrongly, as the
/// end of "their transaction also …", or returns null.
///
/// @param columns the published ones, by their numbers
/// @param unique the indexes that decide the order of updates
record TableDescription(
        int shownOid,
        List<String> name,
        Map<Publication.Action, List<StoredExpression>> filters,
        Map<Integer, Column> columns,
        List<Integer> unpublishedColumns,
        List<Integer> identity,
        boolean isIdentityFull,
        List<IndexDefinition> unique) {

    record Column(String name, SqlType type, boolean hasMissingValue) {}

    static Optional<TableDescription> of(SqlCatalog catalog, String publication, int tableOid) {
        return PublishedTable.find(catalog, List.of(publication), tableOid)
                .map(table -> of(catalog, table));
    }

    private static TableDescription of(SqlCatalog catalog, PublishedTable table) {
        TableDefinition shown = table.shown();
        Map<Integer, Column> columns = new TreeMap<>();
        for (TableColumn published : table.columns()) {
            TableColumn column = table.storedColumn(published.number());
            columns.put(
                    column.number(),
                    new Column(column.name(), column.type(), column.missingValue() != null));
        }
        ReplicaIdentity identity = ReplicaIdentity.of(catalog, shown);
        return new TableDescription(
                shown.oid(),
                List.of(catalog.schema(shown.schemaOid()).name(), shown.name()),
                table.filters(),
                columns,
                table.stored().columns().stream()
                        .map(TableColumn::number)
                        .filter(number -> !columns.containsKey(number))
                        .toList(),
                identity.columns().stream()
                        .map(number -> table.storedColumn(number).number())
                        .filter(columns::containsKey)
                        .toList(),
                identity.isFull(),
                table.stored().indexes().stream()
                        .filter(PublishedTable::isCheckedAtEachRow)
                        .toList());
    }

    boolean hasSameRowsAs(TableDescription later) {
        return shownOid == later.shownOid && filters.equals(later.filters);
    }

    @Nullable String obstacleToTruncation(TableDescription later) {
        return name.equals(later.name) ? null : "renames the table";
    }

    @Nullable String obstacleToInsert(TableDescription later) {
        for (int number : columns.keySet())
            if (!later.columns.containsKey(number)) return lossOf(number);
        return obstacleToRow(later);
    }

    /// A subscriber finds the row as well by more columns, unless it compares them all.
    @Nullable String obstacleToUpdateOrDeletion(TableDescription later) {
        if (!later.identity.containsAll(identity) || (isIdentityFull && !later.isIdentityFull))
            return "changes the table's replica identity";
        if (isIdentityFull)
            for (Map.Entry<Integer, Column> column : later.columns.entrySet())
                if (!columns.containsKey(column.getKey()) && column.getValue().hasMissingValue())
                    return "adds a column with a default to the table's replica identity";
        return obstacleToRow(later);
    }

    /// An update has changed this column.
    @Nullable String obstacleToNewValue(int number, TableDescription later) {
        if (columns.containsKey(number) && !later.columns.containsKey(number))
            return lossOf(number);
        for (IndexDefinition index : unique)
            if (index.uses(number) && later.unique.stream().noneMatch(now -> areAlike(index, now)))
                return "drops index \"" + index.name() + "\", which decides their order";
        return null;
    }

    @Nullable String obstacleToHiddenColumns(TableDescription later) {
        for (Map.Entry<Integer, Column> entry : later.columns.entrySet())
            if (unpublishedColumns.contains(entry.getKey()))
                return "publishes column \"" + entry.getValue().name() + '"';
        return null;
    }

    @Nullable String obstacleToRow(TableDescription later) {
        String hidden = obstacleToHiddenColumns(later);
        if (hidden != null) return hidden;
        for (Map.Entry<Integer, Column> entry : later.columns.entrySet()) {
            Column now = entry.getValue();
            Column old = columns.getOrDefault(entry.getKey(), now);
            if (!old.name().equals(now.name())) return "renames column \"" + old.name() + '"';
            if (!PublishedTable.printAlike(old.type(), now.type()))
                return "alters the type that column \"" + old.name() + "\" has";
        }
        return obstacleToTruncation(later);
    }

    private String lossOf(int number) {
        return "drops column \""
                + Objects.requireNonNull(columns.get(number)).name()
                + "\", or stops publishing it";
    }

    private static boolean areAlike(IndexDefinition old, IndexDefinition now) {
        return old.oid() == now.oid()
                || (!old.isExclusion()
                        && !now.isExclusion()
                        && old.parts().equals(now.parts())
                        && Objects.equals(old.predicate(), now.predicate())
                        && old.nullsDistinct() == now.nullsDistinct());
    }
}
