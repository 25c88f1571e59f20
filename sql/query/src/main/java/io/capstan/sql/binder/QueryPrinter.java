package io.capstan.sql.binder;

import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SelectItem;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.With;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Prints a bound query as `pg_get_viewdef` does: every column with its table, every table under a
/// name that no enclosing query uses, and `*` and NATURAL written out.
final class QueryPrinter {
    /// An item of a select list.
    ///
    /// @param ownName the name that it has without AS, if it is a column
    record Target(PrintedExpression value, @Nullable String ownName) {}

    final QueryMeaning meaning;
    final DefinitionLayout out;
    final boolean pretty;
    final Namespace names;
    final String source;
    final PrintedNames tables;
    final ExpressionPrinter expressions;

    /// The table whose columns need no prefix outside subqueries.
    private @Nullable FromItem impliedTable;

    /// `names` has bound the query.
    QueryPrinter(
            QueryMeaning meaning,
            String source,
            Namespace names,
            PrintedNames.Reader reader,
            boolean pretty,
            DefinitionLayout out) {
        this.meaning = meaning;
        this.source = source;
        this.names = names;
        this.pretty = pretty;
        this.out = out;
        this.tables = new PrintedNames(meaning, reader);
        this.expressions = new ExpressionPrinter(this);
    }

    void view(Query query, List<String> columns) {
        tables.reserve("old");
        tables.reserve("new");
        query(query, columns, true, List.of());
    }

    void statement(Statement statement, boolean namesMatter) {
        switch (statement) {
            case Query query -> query(query, List.of(), namesMatter, List.of());
            case Dml dml -> nested(() -> new DmlPrinter(this).print(dml, namesMatter));
            default -> throw QueryMeaning.unprintable(statement);
        }
    }

    /// An expression in which the columns of `table` have no prefix.
    void over(@Nullable FromItem table, Supplier<PrintedExpression> expression) {
        impliedTable = table;
        expression.get().write();
        impliedTable = null;
    }

    String column(QueryMeaning.ColumnUse use) {
        return impliedTable != null
                        && impliedTable.equals(use.item())
                        && use.index() != QueryMeaning.WHOLE_ROW
                ? Identifiers.quote(tables.ownName(use))
                : tables.column(use);
    }

    private void nested(Runnable statement) {
        int indent = out.indent;
        FromItem implied = impliedTable;
        impliedTable = null;
        tables.inScope(statement);
        impliedTable = implied;
        out.indent = indent;
    }

    /// A query inside an expression.
    void subquery(Query query) {
        query(query, List.of(), false, List.of());
    }

    /// @param columns the names that the outputs must get; empty for their own
    /// @param types those of the set operation above, for literals
    void query(Query query, List<String> columns, boolean namesMatter, List<SqlType> types) {
        nested(() -> {
            if (query.body() instanceof Query.Select select) select.from().forEach(tables::name);
            else tables.reserve("*SELECT*");
            if (query.with() != null) with(query.with());
            List<Target> targets = List.of();
            switch (query.body()) {
                case Query.Select select -> targets = select(select, columns, namesMatter, types);
                case Query.Values values -> values(values);
                case Query.SetOperation operation -> setOperation(operation, columns, namesMatter);
            }
            new ClausePrinter(this).finalClauses(query, targets);
        });
    }

    void with(With with) {
        with.tables().forEach(table -> tables.addCommonTable(table.name()));
        out.open(with.recursive() ? "WITH RECURSIVE " : "WITH ");
        out.list(
                with.tables(),
                ", ",
                table -> {
                    out.write(
                            Identifiers.quote(table.name())
                                    + (table.columns().isEmpty() ? "" : nameList(table.columns()))
                                    + " AS ");
                    if (table.materialized() != null)
                        out.write(table.materialized() ? "MATERIALIZED " : "NOT MATERIALIZED ");
                    out.write("(").line();
                    statement(table.statement(), true);
                    out.line().write(")");
                    new ClausePrinter(this).searchAndCycle(table);
                });
        out.indent -= DefinitionLayout.STEP;
        out.gap();
    }

    static String quoted(List<String> names) {
        return names.stream().map(Identifiers::quote).collect(Collectors.joining(", "));
    }

    static String nameList(List<String> names) {
        return "(" + quoted(names) + ")";
    }

    private void values(Query.Values values) {
        List<NamedValue> columns = QueryMeaning.require(meaning.outputs, values);
        out.open("VALUES ");
        out.list(
                values.rows(),
                ", ",
                row -> {
                    out.write("(");
                    out.list(
                            IntStream.range(0, row.size()).boxed().toList(),
                            ",",
                            i -> expressions.typed(row.get(i), columns.get(i).type()).write());
                    out.write(")");
                });
    }

    /// The types of a query's columns. A literal in an operand of UNION has none yet.
    List<SqlType> types(Query.Body body) {
        if (!(body instanceof Query.SetOperation operation))
            return QueryMeaning.require(meaning.outputs, body).stream()
                    .map(NamedValue::type)
                    .toList();
        List<SqlType> left = types(operation.left().body());
        List<SqlType> right = types(operation.right().body());
        return IntStream.range(0, left.size())
                .mapToObj(i -> ExpressionPrinter.commonType(List.of(left.get(i), right.get(i))))
                .toList();
    }

    private void setOperation(
            Query.SetOperation operation, List<String> columns, boolean namesMatter) {
        List<SqlType> types = types(operation);
        boolean nestedLeft =
                bare(operation.left()) instanceof Query.SetOperation left
                        && (left.operator() != operation.operator()
                                || left.all() != operation.all());
        if (nestedLeft) indentAfter("(");
        operand(operation.left(), columns, namesMatter, types);
        if (nestedLeft) out.indent -= DefinitionLayout.STEP;
        out.gap()
                .write(
                        (nestedLeft ? ") " : "")
                                + operation.operator()
                                + (operation.all() ? " ALL " : " "));
        boolean nestedRight = bare(operation.right()) instanceof Query.SetOperation;
        if (nestedRight) indentAfter("(");
        else out.line();
        operand(operation.right(), columns, false, types);
        if (!nestedRight) return;
        out.indent -= DefinitionLayout.STEP;
        out.line().write(")");
    }

    private void indentAfter(String text) {
        out.indent += DefinitionLayout.STEP;
        out.write(text).line();
    }

    /// The body of a query that has no other clause.
    private static Query.@Nullable Body bare(Query query) {
        return query.equals(Query.of(query.body())) ? query.body() : null;
    }

    private void operand(
            Query query, List<String> columns, boolean namesMatter, List<SqlType> types) {
        boolean enclosed = bare(query) == null;
        out.write(enclosed ? "(" : "");
        query(query, columns, namesMatter, types);
        out.write(enclosed ? ")" : "");
    }

    private List<Target> select(
            Query.Select select, List<String> columns, boolean namesMatter, List<SqlType> types) {
        List<Target> targets = targets(select, types);
        out.open(select.distinct() ? "SELECT DISTINCT" : "SELECT");
        if (!select.distinctOn().isEmpty()) {
            out.write(" ON (")
                    .list(
                            select.distinctOn(),
                            ", ",
                            key -> new ClausePrinter(this).key(key, select, targets));
            out.write(")");
        }
        targetList(targets, columns.isEmpty() ? outputNames(select) : columns, namesMatter);
        from(" FROM ", select.from());
        condition(1, " WHERE ", select.where());
        if (!select.groupBy().isEmpty())
            out.clause(1, " GROUP BY ")
                    .list(
                            select.groupBy(),
                            ", ",
                            key -> new ClausePrinter(this).key(key, select, targets));
        condition(0, " HAVING ", select.having());
        if (!select.windows().isEmpty())
            out.clause(1, " WINDOW ")
                    .list(
                            select.windows(),
                            ", ",
                            window -> {
                                out.write(Identifiers.quote(window.name()) + " AS ");
                                new CallPrinter(this, expressions).window(window.specification());
                            });
        return targets;
    }

    /// The items of a select list that stands for RETURNING.
    void returning(Query.Select list, boolean namesMatter) {
        out.clause(1, " RETURNING");
        targetList(targets(list, List.of()), outputNames(list), namesMatter);
    }

    void from(String keyword, List<FromItem> items) {
        if (!items.isEmpty())
            out.clause(2, keyword)
                    .wrappedList(items, item -> new FromPrinter(this).from(item, items));
    }

    private List<String> outputNames(Query.Select select) {
        return QueryMeaning.require(meaning.outputs, select).stream()
                .map(NamedValue::name)
                .toList();
    }

    private void targetList(List<Target> targets, List<String> columns, boolean namesMatter) {
        out.write(targets.isEmpty() ? "" : " ");
        out.wrappedList(
                IntStream.range(0, targets.size()).boxed().toList(),
                i -> target(targets.get(i), columns.get(i), namesMatter));
    }

    private List<Target> targets(Query.Select select, List<SqlType> types) {
        List<NamedValue> outputs = QueryMeaning.require(meaning.outputs, select);
        List<Target> targets = new ArrayList<>();
        for (SelectItem item : select.items())
            addTargets(
                    item.expr(),
                    targets.size() < types.size() ? types.get(targets.size()) : SqlType.TEXT,
                    targets);
        if (targets.size() != outputs.size()) throw QueryMeaning.unprintable(select);
        return targets;
    }

    private void addTargets(Expr expr, SqlType literalType, List<Target> targets) {
        if (expr instanceof Expr.Cast cast
                && cast.operand() instanceof Expr.Star row
                && expressions.type(row).is(expressions.type(cast))) {
            addTargets(row, literalType, targets);
            return;
        }
        List<QueryMeaning.ColumnUse> uses = meaning.columns.get(expr);
        if (uses == null) {
            expressions
                    .expanded(expr, literalType)
                    .forEach(value -> targets.add(new Target(value, null)));
            return;
        }
        for (QueryMeaning.ColumnUse use : uses) {
            // Without the cast, `t.*` would stand for the single columns here.
            boolean isRow = use.index() == QueryMeaning.WHOLE_ROW;
            String text = column(use) + (isRow ? "::" + tables.rowType(use) : "");
            targets.add(
                    new Target(
                            expressions.text(PrintedExpression.Shape.COLUMN, text),
                            isRow ? null : tables.ownName(use)));
        }
    }

    private void target(Target target, String name, boolean namesMatter) {
        target.value().write();
        String implied =
                target.ownName() != null || namesMatter || tables.needsEveryAlias()
                        ? target.ownName()
                        : "?column?";
        if (!name.equals(implied)) out.write(" AS " + Identifiers.quote(name));
    }

    void condition(int offset, String keyword, @Nullable Expr condition) {
        if (condition == null) return;
        out.clause(offset, keyword);
        expressions.typed(condition, SqlType.BOOL).write();
    }

    static String words(Enum<?> constant) {
        return constant.name().replace('_', ' ');
    }
}
