package io.capstan.sql.binder;

import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.syntax.With;
import io.capstan.sql.type.SqlType;
import java.util.List;

/// Prints the clauses that group, order, limit and lock the rows of a query, for a [QueryPrinter].
final class ClausePrinter {

    private final QueryMeaning meaning;
    private final DefinitionLayout out;
    private final PrintedNames names;
    private final ExpressionPrinter expressions;

    ClausePrinter(QueryPrinter queries) {

        this.meaning = queries.meaning;
        this.out = queries.out;
        this.names = queries.tables;
        this.expressions = queries.expressions;
    }

    /// An item of ORDER BY, GROUP BY or DISTINCT ON. Binding skips those that name an output.
    void key(Expr key, Query.Body body, List<QueryPrinter.Target> targets) {
        if (key instanceof Expr.GroupingSet set) {
            groupingSet(set, body, targets);
        } else if (meaning.values.containsKey(key)
                || !(key instanceof Expr.ColumnRef || key instanceof Expr.IntegerLiteral)) {
            expressions.sortKey(expressions.of(key));
        } else {
            int index =
                    key instanceof Expr.IntegerLiteral number
                            ? (int) number.value() - 1
                            : outputNames(body).indexOf(((Expr.ColumnRef) key).name());
            if (index < 0) throw QueryMeaning.unprintable(key);
            if (targets.isEmpty()
                    || targets.get(index).value().shape() == PrintedExpression.Shape.CONSTANT)
                out.write(Integer.toString(index + 1));
            else expressions.sortKey(targets.get(index).value());
        }
    }

    private void groupingSet(
            Expr.GroupingSet set, Query.Body body, List<QueryPrinter.Target> targets) {
        boolean isSets = set.kind() == Expr.GroupingKind.SETS;
        boolean isEmpty =
                isSets && set.elements().equals(List.of(new Expr.Row(List.of(), set.position())));
        boolean isClause = set.kind() == Expr.GroupingKind.DISTINCT;
        out.write(
                isEmpty
                        ? ""
                        : isClause ? "DISTINCT " : isSets ? "GROUPING SETS (" : set.kind() + "(");
        out.list(
                set.elements(),
                ", ",
                element -> {
                    List<Expr> keys =
                            element instanceof Expr.Row row ? row.fields() : List.of(element);
                    boolean enclosed =
                            keys.size() != 1 || (isSets && !(element instanceof Expr.GroupingSet));
                    out.write(enclosed ? "(" : "").list(keys, ", ", key -> key(key, body, targets));
                    out.write(enclosed ? ")" : "");
                });
        out.write(isEmpty || isClause ? "" : ")");
    }

    private List<String> outputNames(Query.Body body) {
        return body instanceof Query.SetOperation operation
                ? outputNames(operation.left().body())
                : QueryMeaning.require(meaning.outputs, body).stream()
                        .map(NamedValue::name)
                        .toList();
    }

    void finalClauses(Query query, List<QueryPrinter.Target> targets) {
        if (!query.orderBy().isEmpty())
            out.clause(1, " ORDER BY ")
                    .list(
                            query.orderBy(),
                            ", ",
                            key -> {
                                key(key.expr(), query.body(), targets);
                                out.write(direction(key));
                            });
        if (query.offset() != null) {
            out.clause(0, " OFFSET ");
            expressions.typed(query.offset(), SqlType.INT8).write();
        }
        if (query.limit() != null) limit(query.limit(), query.withTies());
        for (Query.Locking locking : query.locking())
            if (query.body() instanceof Query.Select select)
                select.from().forEach(item -> lock(item, locking));
    }

    static String direction(SortKey key) {
        String operator = key.descending() ? " USING ~>~" : " USING ~<~";
        return (key.ignoresCollation() ? operator : key.descending() ? " DESC" : "")
                + (key.nullsFirst() == key.descending()
                        ? ""
                        : key.nullsFirst() ? " NULLS FIRST" : " NULLS LAST");
    }

    private void limit(Expr count, boolean withTies) {
        out.clause(0, withTies ? " FETCH FIRST (" : " LIMIT ");
        if (count instanceof Expr.NullLiteral && !withTies) out.write("ALL");
        else expressions.typed(count, SqlType.INT8).write();
        out.write(withTies ? ") ROWS WITH TIES" : "");
    }

    private void lock(FromItem item, Query.Locking locking) {
        if (item instanceof FromItem.Join join) {
            lock(join.left(), locking);
            lock(join.right(), locking);
            return;
        }
        ScopeTable table = QueryMeaning.require(meaning.tables, item);
        if (table.relation() == null && !(item instanceof FromItem.Subquery)) return;
        if (!locking.tables().isEmpty()
                && locking.tables().stream().noneMatch(name -> name.name().equals(table.name())))
            return;
        out.clause(0, " FOR " + QueryPrinter.words(locking.strength()) + " OF " + names.of(item));
        if (locking.waitPolicy() != Query.WaitPolicy.WAIT)
            out.write(" " + QueryPrinter.words(locking.waitPolicy()));
    }

    void searchAndCycle(With.CommonTable table) {
        With.Search search = table.search();
        With.Cycle cycle = table.cycle();
        if (search != null)
            out.write(
                    " SEARCH "
                            + (search.depthFirst() ? "DEPTH" : "BREADTH")
                            + " FIRST BY "
                            + QueryPrinter.quoted(search.columns())
                            + " SET "
                            + Identifiers.quote(search.sequence()));
        if (cycle == null) return;
        out.write(
                " CYCLE "
                        + QueryPrinter.quoted(cycle.columns())
                        + " SET "
                        + Identifiers.quote(cycle.mark()));
        if (!(cycle.found() instanceof Expr.BooleanLiteral found && found.value())) {
            expressions
                    .enclosed(
                            " TO ",
                            List.of(expressions.typed(cycle.found(), SqlType.TEXT)),
                            " DEFAULT ")
                    .write();
            expressions.typed(cycle.otherwise(), SqlType.TEXT).write();
        }
        out.write(" USING " + Identifiers.quote(cycle.path()));
    }
}
