package io.capstan.sql.table.write;

import io.capstan.sql.error.FailingRow;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The errors for rows of one table that violate a constraint. Drivers parse their texts and
/// fields, so both are PostgreSQL's.
public record ConstraintErrors(StoredTable table, TypeContext context) {
    /// A failing row shows this many characters of each value.
    private static final int MAX_SHOWN_CHARACTERS = 64;

    SqlException nullValue(TableColumn column, @Nullable Object[] row) {
        return error(
                        SqlState.NOT_NULL_VIOLATION,
                        "null value in column \"%s\" of relation \"%s\" violates not-null"
                                + " constraint",
                        column.name(),
                        table.name())
                .withRow(failingRow(row))
                .withColumn(column.name());
    }

    SqlException existingNull(TableColumn column) {
        return error(
                        SqlState.NOT_NULL_VIOLATION,
                        "column \"%s\" of relation \"%s\" contains null values",
                        column.name(),
                        table.name())
                .withColumn(column.name());
    }

    SqlException failedCheck(CheckConstraint check, @Nullable Object[] row) {
        return error(
                        SqlState.CHECK_VIOLATION,
                        "new row for relation \"%s\" violates check constraint \"%s\"",
                        table.name(),
                        check.name())
                .withRow(failingRow(row))
                .withConstraint(check.name());
    }

    SqlException outsidePartition(@Nullable Object[] row) {
        return error(
                        SqlState.CHECK_VIOLATION,
                        "new row for relation \"%s\" violates partition constraint",
                        table.name())
                .withRow(failingRow(row));
    }

    SqlException existingRowFails(CheckConstraint check) {
        return error(
                        SqlState.CHECK_VIOLATION,
                        "check constraint \"%s\" of relation \"%s\" is violated by some row",
                        check.name(),
                        table.name())
                .withConstraint(check.name());
    }

    SqlException duplicate(IndexDefinition index, String key) {
        return error(
                        SqlState.UNIQUE_VIOLATION,
                        "duplicate key value violates unique constraint \"%s\"",
                        index.name())
                .withDetail("Key " + key + " already exists.")
                .withConstraint(index.name());
    }

    SqlException existingDuplicate(IndexDefinition index, String key) {
        return error(
                        SqlState.UNIQUE_VIOLATION,
                        "could not create unique index \"%s\"",
                        index.name())
                .withDetail("Key " + key + " is duplicated.")
                .withConstraint(index.name());
    }

    SqlException missingParent(TableLink link, @Nullable Object[] key) {
        String detail =
                TableLink.hasNull(key)
                        ? "MATCH FULL does not allow mixing of null and nonnull key values."
                        : SqlErrors.format(
                                "Key %s is not present in table \"%s\".",
                                describeValues(link.key().columns(), key), link.parent().name());
        return error(
                        SqlState.FOREIGN_KEY_VIOLATION,
                        "insert or update on table \"%s\" violates foreign key constraint \"%s\"",
                        table.name(),
                        link.key().name())
                .withDetail(detail)
                .withDetailWithoutValues(
                        TableLink.hasNull(key)
                                ? detail
                                : SqlErrors.format(
                                        "Key is not present in table \"%s\".",
                                        link.parent().name()))
                .withConstraint(link.key().name());
    }

    /// For the child table; `parentKey` is described with the parent's columns.
    SqlException stillReferenced(TableLink link, String parentKey) {
        return error(
                        SqlState.FOREIGN_KEY_VIOLATION,
                        "update or delete on table \"%s\" violates foreign key constraint \"%s\" on"
                                + " table \"%s\"",
                        link.holder().name(),
                        link.key().name(),
                        table.name())
                .withDetail(
                        SqlErrors.format(
                                "Key %s is still referenced from table \"%s\".",
                                parentKey, table.name()))
                .withDetailWithoutValues(
                        SqlErrors.format(
                                "Key is still referenced from table \"%s\".", table.name()))
                .withConstraint(link.key().name());
    }

    String describe(List<Integer> columns, @Nullable Object[] row) {
        return describeValues(columns, TableLink.valuesOf(table.definition(), columns, row));
    }

    String describe(
            List<IndexDefinition.Part> parts, List<SqlType> types, @Nullable Object[] values) {
        List<String> names = new ArrayList<>();
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            StoredExpression expression = parts.get(i).expression();
            names.add(
                    expression != null
                            ? expression.sql()
                            : Identifiers.quote(
                                    table.definition().column(parts.get(i).column()).name()));
            texts.add(text(types.get(i), values[i]));
        }
        return "(" + String.join(", ", names) + ")=(" + String.join(", ", texts) + ")";
    }

    String describeValues(List<Integer> columns, @Nullable Object[] values) {
        List<SqlType> types =
                columns.stream().map(number -> table.definition().column(number).type()).toList();
        return describe(
                columns.stream().map(IndexDefinition.Part::ascending).toList(), types, values);
    }

    private FailingRow failingRow(@Nullable Object[] row) {
        return failingRow(table, row, context);
    }

    public static FailingRow failingRow(
            Relation relation, @Nullable Object[] row, TypeContext context) {
        List<FailingRow.Value> texts = new ArrayList<>();
        for (Column column : relation.columns()) {
            if (column.hidden() && !column.isAddedLater()) continue;
            Object value = LargeValue.load(row[texts.size()]);
            String text = value == null ? "null" : TextFormat.format(column.type(), value, context);
            boolean fits = text.codePointCount(0, text.length()) <= MAX_SHOWN_CHARACTERS;
            texts.add(
                    new FailingRow.Value(
                            column.number(),
                            column.name(),
                            fits
                                    ? text
                                    : text.substring(
                                                    0,
                                                    text.offsetByCodePoints(
                                                            0, MAX_SHOWN_CHARACTERS))
                                            + "..."));
        }
        return new FailingRow(relation.oid(), texts, true);
    }

    private String text(SqlType type, @Nullable Object value) {
        return value == null ? "null" : TextFormat.format(type, value, context);
    }

    private SqlException error(SqlState state, String template, Object... values) {
        return SqlErrors.of(state, template, values).withTable(table.schema(), table.name());
    }
}
