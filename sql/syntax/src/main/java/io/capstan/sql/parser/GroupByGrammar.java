package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.syntax.Expr;
import java.util.List;

/// GROUP BY with its grouping sets, and the call `GROUPING(...)`.
final class GroupByGrammar {
    private GroupByGrammar() {}

    static List<Expr> groupBy(Tokens in) {
        if (!in.acceptPhrase("group", "by")) return List.of();
        int position = in.position();
        boolean distinct = !in.accept("all") && in.accept("distinct");
        List<Expr> items = in.list(GroupByGrammar::keys).stream().flatMap(List::stream).toList();
        return distinct && items.stream().anyMatch(Expr.GroupingSet.class::isInstance)
                ? List.of(new Expr.GroupingSet(Expr.GroupingKind.DISTINCT, items, position))
                : items;
    }

    static Expr groupingCall(Tokens in) {
        int position = in.next().position();
        return new Expr.Grouping(in.parenthesized(ExpressionGrammar::expressions), position);
    }

    /// `GROUP BY (a, b)` groups by both columns, not by a row of them.
    private static List<Expr> keys(Tokens in) {
        int parenthesis = in.at("(") ? in.position() : SqlException.NO_POSITION;
        Expr key = item(in);
        return key instanceof Expr.Row row && row.position() == parenthesis
                ? row.fields()
                : List.of(key);
    }

    private static Expr item(Tokens in) {
        int position = in.position();
        if (in.accept("(", ")"))
            return new Expr.GroupingSet(
                    Expr.GroupingKind.SETS, List.of(new Expr.Row(List.of(), position)), position);
        if (in.at("rollup", "(") || in.at("cube", "("))
            return new Expr.GroupingSet(
                    in.expectConstant(Expr.GroupingKind.class),
                    in.parenthesized(ExpressionGrammar::expressions),
                    position);
        if (!in.accept("grouping", "sets")) return ExpressionGrammar.expression(in);
        return in.nesting()
                .below(
                        1,
                        () ->
                                new Expr.GroupingSet(
                                        Expr.GroupingKind.SETS,
                                        in.parenthesizedList(GroupByGrammar::item),
                                        position));
    }
}
