package io.capstan.sql.ddl;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.StatisticsObject;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.SourceExpr;
import io.capstan.sql.syntax.TuningDdl;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// Creates and changes [StatisticsObject]s.
record StatisticsObjects(SchemaEdit edit) {
    /// As in PostgreSQL. More fail with 54011.
    private static final int MAX_KEYS = 8;

    void create(TuningDdl.CreateStatistics create) {
        TableDefinition table = table(create.from());
        edit.requireRightToChange(table);
        int schemaOid = edit.schemaFor(create.name());
        String name = create.name().name();
        if (edit.catalog().objects(StatisticsObject.class).stream()
                .anyMatch(other -> other.schemaOid() == schemaOid && other.name().equals(name))) {
            edit.failUnless(
                    create.ifNotExists(),
                    SqlErrors.of(
                            SqlState.DUPLICATE_OBJECT,
                            "statistics object \"%s\" already exists",
                            name));
            return;
        }
        if (create.keys().size() > MAX_KEYS)
            throw SqlErrors.of(
                    SqlState.TOO_MANY_COLUMNS,
                    "cannot have more than %s columns in statistics",
                    MAX_KEYS);
        var binder = new TableExpressions(edit, table);
        List<Integer> columns = new ArrayList<>();
        List<StoredExpression> expressions = new ArrayList<>();
        for (SourceExpr key : create.keys()) {
            RowExpression value = binder.scope().value(key.expr(), Clause.STATISTICS_EXPRESSION);
            if (key.expr() instanceof Expr.ColumnRef column)
                columns.add(SchemaEdit.requireColumn(table, column.name()).number());
            else expressions.add(binder.store(value));
            if (create.keys().size() > 1) requireOrdered(key.expr(), value.type());
        }
        String kinds = kinds(create, !expressions.isEmpty());
        requireDistinct(columns, "column name");
        requireDistinct(expressions, "expression");
        edit.put(
                new StatisticsObject(
                        edit.newId(),
                        schemaOid,
                        name,
                        table.oid(),
                        columns.stream().sorted().toList(),
                        List.copyOf(expressions),
                        kinds,
                        -1));
    }

    private TableDefinition table(List<FromItem> from) {
        if (from.size() != 1 || !(from.getFirst() instanceof FromItem.Table named))
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "only a single relation is allowed in CREATE STATISTICS");
        boolean isIndex = edit.context().names().findIndex(named.name()).isPresent();
        RelationDefinition found =
                isIndex ? null : edit.relation(named.name(), false).orElseThrow();
        if (found instanceof TableDefinition table) {
            if (table.storage().isTemporary())
                throw SqlException.unsupported("CREATE STATISTICS on a temporary table");
            return table;
        }
        throw SqlErrors.of(
                        SqlState.WRONG_OBJECT_TYPE,
                        "cannot define statistics for relation \"%s\"",
                        named.name().name())
                .withDetail(
                        "This operation is not supported for "
                                + (found == null ? "indexes." : found.kindName() + "s."));
    }

    private static void requireOrdered(Expr key, SqlType type) {
        if (type.isComparable()) return;
        throw SqlErrors.of(
                SqlState.FEATURE_NOT_SUPPORTED,
                "%s statistics because its type %s has no default btree operator class",
                key instanceof Expr.ColumnRef column
                        ? "column \"" + column.name() + "\" cannot be used in"
                        : "expression cannot be used in multivariate",
                type.displayName());
    }

    private static String kinds(TuningDdl.CreateStatistics create, boolean hasExpressions) {
        List<String> known = StatisticsObject.KIND_NAMES;
        if (create.keys().size() == 1 && hasExpressions) {
            if (create.kinds().isEmpty()) return "e";
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "when building statistics on a single expression, statistics kinds may not be specified");
        }
        for (String kind : create.kinds())
            if (!known.contains(kind))
                throw SqlErrors.of(
                        SqlState.SYNTAX_ERROR, "unrecognized statistics kind \"%s\"", kind);
        if (create.keys().size() == 1)
            throw new SqlException(
                    SqlState.INVALID_OBJECT_DEFINITION,
                    "extended statistics require at least 2 columns");
        var letters = new StringBuilder();
        for (int i = 0; i < known.size(); i++)
            if (create.kinds().isEmpty() || create.kinds().contains(known.get(i)))
                letters.append(StatisticsObject.KIND_LETTERS.charAt(i));
        return letters + (hasExpressions ? "e" : "");
    }

    private static void requireDistinct(List<?> keys, String what) {
        if (keys.stream().distinct().count() < keys.size())
            throw SqlErrors.of(
                    SqlState.DUPLICATE_COLUMN, "duplicate %s in statistics definition", what);
    }

    void setTarget(TuningDdl.SetStatisticsTarget set) {
        String target = new Tuning(edit).statisticsTarget(set.target());
        edit.put(
                ((StatisticsObject) new ObjectLookup(edit).require(set.name()))
                        .withTarget(target == null ? -1 : Integer.parseInt(target)));
    }

    void rewrite(int tableOid, UnaryOperator<StoredExpression> change) {
        for (StatisticsObject each : edit.catalog().objects(StatisticsObject.class))
            if (each.tableOid() == tableOid && !each.expressions().isEmpty())
                edit.put(each.mapExpressions(change));
    }
}
