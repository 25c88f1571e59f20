package io.capstan.sql.schema;

import io.capstan.core.shard.PartitionFormat;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;

/// The partitions of a directory table: the values of the first column of its primary key. Any
/// other table has none.
public record TablePartitions(TableDefinition table) {
    public Optional<TableColumn> column() {
        if (!table.storage().isDirectory()) return Optional.empty();
        return table.primaryKey().map(key -> table.column(key.columns().getFirst()));
    }

    /// Empty also if the column's type has none.
    public Optional<PartitionFormat> format() {
        return column().map(TableColumn::type).flatMap(TablePartitions::formatOf);
    }

    private static Optional<PartitionFormat> formatOf(SqlType type) {
        if (type.isInteger()) return Optional.of(PartitionFormat.SQL_INTEGER);
        if (type.is(SqlType.TEXT) || type.is(SqlType.VARCHAR))
            return Optional.of(PartitionFormat.SQL_TEXT);
        return type.is(SqlType.UUID) ? Optional.of(PartitionFormat.SQL_UUID) : Optional.empty();
    }

    /// Empty unless the entries of an index with these parts lie in their rows' partitions.
    public Optional<PartitionFormat> formatOf(List<IndexDefinition.Part> parts) {
        IndexDefinition.Part first = parts.getFirst();
        if (first.operatorClass().method().isInverted()) return Optional.empty();
        return column().filter(column -> column.number() == first.column() && !first.descending())
                .flatMap(_ -> format());
    }

    /// The indexes whose entries do not move with the rows, hidden ones included.
    public List<IndexDefinition> indexesOutside() {
        if (column().isEmpty()) return List.of();
        return table.allIndexes().stream()
                .filter(index -> formatOf(index.parts()).isEmpty())
                .toList();
    }

    /// Tells people about one of the [#indexesOutside].
    public String warning(IndexDefinition index) {
        String subject =
                table.foreignKeys().stream()
                        .filter(key -> index.isHidden() && key.columns().equals(index.columns()))
                        .map(key -> "the hidden index of foreign key \"" + key.name() + "\"")
                        .findFirst()
                        .orElse("index \"" + index.name() + "\"");
        return subject
                + " does not begin with \""
                + column().orElseThrow().name()
                + "\" ascending, so it does not move with the partitions: the indexed values and primary keys of all rows stay within the placement of table \""
                + table.name()
                + "\"";
    }
}
