package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Conditional;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.UserTypes;
import io.capstan.sql.relation.View;
import io.capstan.sql.relation.VirtualTable;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.type.CompositeType;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An item of FROM, under the name by which the query refers to it.
///
/// @param rowFields those of the whole row. For a table or view they have its own names, not
///   aliases, and include columns that are younger than the view that reads it.
/// @param presence null exactly where an outer join found no row; without it, a row of nulls counts
///   as none
record ScopeTable(
        String name,
        @Nullable Relation relation,
        List<NamedValue> columns,
        List<NamedValue> rowFields,
        WholeRow wholeRow,
        @Nullable Expression presence,
        Supplier<List<NamedValue>> systemColumns) {
    ScopeTable(
            String name,
            @Nullable Relation relation,
            List<NamedValue> columns,
            List<NamedValue> rowFields,
            WholeRow wholeRow,
            @Nullable Expression presence) {
        this(name, relation, columns, rowFields, wholeRow, presence, List::of);
    }

    /// `values` has one for each column of the table, the hidden ones included.
    ScopeTable withSystemColumns(BaseTable table, List<? extends Expression> values) {
        return new ScopeTable(
                name,
                relation,
                columns,
                rowFields,
                wholeRow,
                presence,
                () -> SystemColumns.of(table, values));
    }

    ScopeTable withNamedRecord() {
        return new ScopeTable(
                name, relation, columns, rowFields, WholeRow.NAMED_RECORD, presence, systemColumns);
    }

    /// What the name alone means in an expression.
    enum WholeRow {
        RECORD,
        /// A record that is printed as `t.*`, for the text of a definition.
        NAMED_RECORD,
        /// A record, or NULL where an outer join found no row.
        RECORD_OR_NULL,
        /// The only column, for a function that does not return records.
        SCALAR
    }

    /// The visible columns, where `values` has one for each of `columns`.
    static List<NamedValue> visible(
            List<Column> columns, List<? extends Expression> values, int tableOid) {
        List<NamedValue> visible = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            Column column = columns.get(i);
            if (!column.hidden()) {
                visible.add(
                        new NamedValue(
                                column.name(),
                                values.get(i),
                                SqlException.NO_POSITION,
                                tableOid,
                                tableOid == 0 ? 0 : column.number()));
            }
        }
        return visible;
    }

    boolean isNamedBy(List<String> qualifier) {
        return name.equals(qualifier.getLast())
                && (qualifier.size() == 1
                        || qualifier.get(qualifier.size() - 2).equals(schema())
                        || hasAlias(qualifier));
    }

    /// A key-value table also goes by its name in `public`.
    boolean hasAlias(List<String> qualifier) {
        return qualifier.size() > 1
                && qualifier.get(qualifier.size() - 2).equals(SchemaDefinition.PUBLIC.name())
                && SchemaDefinition.namesKeyValue(schema());
    }

    /// Tables of different schemas may have the same name.
    boolean conflictsWith(ScopeTable other) {
        return name.equals(other.name)
                && (schema() == null
                        || other.schema() == null
                        || Objects.equals(schema(), other.schema()));
    }

    private @Nullable String schema() {
        return relation != null && relation.name().equals(name) ? relation.schema() : null;
    }

    /// `tableoid`, `ctid` or `xmin`. A system table has only the first, as a constant.
    Optional<NamedValue> systemColumn(Expr.ColumnRef reference) {
        if (!Column.isSystemName(reference.name())) return Optional.empty();
        if (reference.name().equals(SystemColumns.XMIN)
                && relation instanceof BaseTable table
                && !(table instanceof VirtualTable)) table.requireVersions();
        for (NamedValue column : systemColumns.get())
            if (column.name().equals(reference.name()))
                return Optional.of(column.at(reference.position()));
        if (!reference.name().equals("tableoid") || relation == null || relation instanceof View) {
            return Optional.empty();
        }
        Expression oid = new Constant((long) relation.oid(), SqlType.OID);
        if (wholeRow == WholeRow.RECORD_OR_NULL)
            oid =
                    new Conditional.Case(
                            List.of(
                                    new LogicalExpression.Is(
                                            wholeRowAt(reference.position()), null, false)),
                            List.of(new Constant(null, SqlType.OID)),
                            oid,
                            SqlType.OID);
        return Optional.of(new NamedValue(reference.name(), oid, reference.position()));
    }

    private SqlType rowType() {
        List<SqlType.Field> fields =
                rowFields.stream()
                        .map(field -> new SqlType.Field(field.name(), field.type()))
                        .toList();
        if (relation == null) return SqlType.record(fields);
        return UserTypes.rowOf(relation).definition() instanceof CompositeType named
                        && named.numbers().size() == fields.size()
                ? SqlType.composite(named, relation.oid(), fields)
                : SqlType.rowOf(relation.oid(), fields);
    }

    /// A key that is a record of nulls IS NULL, but a row that contains it is not.
    private static Expression inRowIfRecord(Expression key) {
        return key.type().is(SqlType.RECORD)
                ? new Composite.NewRow(
                        List.of(key), SqlType.record(List.of(new SqlType.Field("key", key.type()))))
                : key;
    }

    Expression wholeRowAt(int position) {
        List<Expression> values =
                rowFields.stream().map(field -> field.at(position).value()).toList();
        SqlType type = rowType();
        String storedText =
                wholeRow == WholeRow.NAMED_RECORD ? Identifiers.quote(name) + ".*" : null;
        var row = new Composite.NewRow(values, type, true, storedText);
        return switch (wholeRow) {
            case RECORD, NAMED_RECORD -> row;
            case RECORD_OR_NULL ->
                    new Conditional.Case(
                            List.of(
                                    new LogicalExpression.Is(
                                            presence == null ? row : inRowIfRecord(presence),
                                            null,
                                            false)),
                            List.of(new Constant(null, type)),
                            row,
                            type);
            case SCALAR -> values.getFirst();
        };
    }
}
