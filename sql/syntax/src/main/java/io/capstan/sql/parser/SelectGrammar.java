package io.capstan.sql.parser;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SelectItem;
import io.capstan.sql.syntax.Window;
import java.util.List;
import java.util.function.UnaryOperator;

/// One SELECT, from its list to its WINDOW clause.
final class SelectGrammar {
    private SelectGrammar() {}

    static Query.Select select(Tokens in) {
        in.expect("select");
        boolean distinct = !in.accept("all") && in.accept("distinct");
        List<Expr> distinctOn =
                distinct && in.accept("on")
                        ? in.parenthesized(ExpressionGrammar::expressions)
                        : List.of();
        List<SelectItem> items =
                !distinct && endsItem(in.current()) ? List.of() : in.list(SelectGrammar::item);
        UnaryOperator<Query.Select> into =
                in.accept("into") ? TableGrammar.into(in) : UnaryOperator.identity();
        List<FromItem> from = SystemTimeGrammar.after(in, FromGrammar.after(in, "from"));
        Expr where = ExpressionGrammar.after(in, "where");
        List<Expr> groupBy = GroupByGrammar.groupBy(in);
        Expr having = ExpressionGrammar.after(in, "having");
        List<Window.Definition> windows =
                in.accept("window") ? in.list(WindowGrammar::definition) : List.of();
        return into.apply(
                new Query.Select(
                        distinct, distinctOn, items, from, where, groupBy, having, windows));
    }

    static SelectItem item(Tokens in) {
        int position = in.position();
        if (in.accept("*")) {
            return new SelectItem(new Expr.Star(List.of(), position), null, position);
        }
        Expr expr = ExpressionGrammar.expression(in, ExpressionGrammar.Context.SELECT_ITEM);
        String alias = in.accept("as") || in.current().isBareLabel() ? NameGrammar.label(in) : null;
        return new SelectItem(expr, alias, position);
    }

    static boolean endsItem(Token token) {
        return switch (token.syntax()) {
            case ",",
                    ")",
                    ";",
                    "from",
                    "into",
                    "where",
                    "group",
                    "having",
                    "window",
                    "union",
                    "intersect",
                    "except",
                    "order",
                    "limit",
                    "offset",
                    "fetch",
                    "for",
                    "on",
                    "returning",
                    "with" ->
                    true;
            default -> token.kind() == Token.Kind.END;
        };
    }
}
