package io.capstan.sql.ddl;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.ColumnDefinition;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Gives a new table the columns of its parents, and merges those of the same name.
record InheritedColumns(SchemaEdit edit, int tableOid) {
    private TableDefinition table() {
        return edit.table(tableOid);
    }

    /// Returns the names of the columns to which parents give different defaults.
    Set<String> addFrom(List<TableDefinition> parents) {
        Set<String> conflicts = new TreeSet<>();
        for (TableDefinition parent : parents) {
            var copy = new TableCopy(edit, parent, tableOid);
            for (TableColumn column : parent.columns()) {
                TableColumn own = table().column(column.name()).orElse(null);
                if (own != null) {
                    edit.notice(
                            Notice.of(
                                    "merging multiple inherited definitions of column \""
                                            + column.name()
                                            + "\""));
                    merge(own, column.type(), column.notNull(), "inherited column");
                    if ((own.defaultValue() instanceof ColumnDefault.Generated)
                            != (column.defaultValue() instanceof ColumnDefault.Generated))
                        throw Parents.mismatch(
                                "inherited column \"%s\" has a generation conflict", own.name());
                    continue;
                }
                int number = copy.addColumn(column).number();
                edit.put(table().with(table().traits().withLocal(number, false)));
                copy.copyTuning(column, "storage");
            }
            for (TableColumn column : parent.columns())
                if (!copyDefault(copy, column)) conflicts.add(column.name());
        }
        return conflicts;
    }

    /// An identity is not inherited. Returns false if another parent has given another default.
    private boolean copyDefault(TableCopy copy, TableColumn column) {
        if (textOf(column).isEmpty()) return true;
        String earlier = textOf(table().column(column.name()).orElseThrow());
        if (earlier.isEmpty()) copy.copyDefault(column);
        return earlier.isEmpty() || earlier.equals(textOf(column));
    }

    private static String textOf(TableColumn column) {
        return switch (column.defaultValue()) {
            case ColumnDefault.None _, ColumnDefault.Identity _ -> "";
            case ColumnDefault.Value value -> value.expression().sql();
            case ColumnDefault.Generated generated -> "generated " + generated.expression().sql();
        };
    }

    boolean isInherited(String name) {
        return table().column(name)
                .filter(column -> !table().traits().isLocal(column.number()))
                .isPresent();
    }

    /// The table itself also defines an inherited column.
    void mergeLocal(String name, SqlType type, boolean notNull, int place) {
        TableColumn own = table().column(name).orElseThrow();
        edit.notice(
                own.number() == place
                        ? Notice.of("merging column \"" + name + "\" with inherited definition")
                        : Notice.of(
                                        "moving and merging column \""
                                                + name
                                                + "\" with inherited definition")
                                .withDetail(
                                        "User-specified column moved to the position of the inherited column."));
        merge(own, type, notNull, "column");
        edit.put(table().with(table().traits().withLocal(own.number(), true)));
    }

    private void merge(TableColumn own, SqlType type, boolean notNull, String role) {
        if (!own.type().equals(type))
            throw Parents.mismatch("%s \"%s\" has a type conflict", role, own.name())
                    .withDetail(own.type().format() + " versus " + type.format());
        if (notNull) edit.put(table().with(own.withNotNull(true)));
    }

    /// What is written after an inherited column takes the place of the parent's default.
    void applyClauses(ColumnDefinition written) {
        TableColumn own =
                table().column(written.name())
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.UNDEFINED_COLUMN,
                                        "column \"%s\" does not exist",
                                        written.name()));
        boolean hasDefault =
                written.defaultValue() != null
                        || written.identity() != null
                        || written.generated() != null;
        if (table().isPartition() && (written.identity() != null || written.generated() != null))
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    (written.identity() != null ? "identity" : "generated")
                            + " columns are not supported on partitions");
        if (hasDefault && own.defaultValue() instanceof ColumnDefault.Generated)
            throw SqlErrors.of(
                    SqlState.INVALID_COLUMN_DEFINITION,
                    written.generated() != null
                            ? "child column \"%s\" specifies generation expression"
                            : "column \"%s\" inherits from generated column but specifies "
                                    + (written.identity() != null ? "identity" : "default"),
                    own.name());
        if (written.notNull()) edit.put(table().with(own.withNotNull(true)));
        new NewColumns(edit, tableOid).addDefault(written);
    }
}
