package io.capstan.sql.parser;

import io.capstan.sql.parser.ExpressionGrammar.Context;
import io.capstan.sql.syntax.Expr;
import java.util.ArrayList;
import java.util.List;

/// The tests that are written with keywords after their first operand: IS, BETWEEN, IN, LIKE, ANY.
final class PredicateGrammar {
    private PredicateGrammar() {}

    static Expr is(Tokens in, Expr left, Context context) {
        int position = in.position();
        if (!in.accept("is")) {
            return new Expr.Is(
                    left, Expr.IsKind.NULL, in.next().value().equals("notnull"), position);
        }
        boolean negated = in.accept("not");
        if (in.acceptPhrase("distinct", "from")) {
            return new Expr.IsDistinct(
                    left,
                    ExpressionGrammar.rightOperand(in, Precedence.IS, context),
                    negated,
                    position);
        }
        if (in.accept("document")) {
            Expr test = CallGrammar.builtIn("xml_is_document", position, left);
            return negated ? new Expr.Not(test, position) : test;
        }
        if (in.atAny("normalized", "nfc", "nfd", "nfkc", "nfkd")) {
            Expr test = KeywordCallGrammar.isNormalized(in, left, position);
            return negated ? new Expr.Not(test, position) : test;
        }
        if (context == Context.RESTRICTED) {
            throw in.syntaxError();
        }
        return new Expr.Is(left, in.expectConstant(Expr.IsKind.class), negated, position);
    }

    static Expr predicate(Tokens in, Expr left) {
        int position = in.position();
        boolean negated = in.accept("not");
        return switch (in.next().value()) {
            case "between" -> between(in, left, negated, position);
            case "in" -> membership(in, left, negated, position);
            case "like" -> like(in, negated ? "!~~" : "~~", left, position);
            case "ilike" -> like(in, negated ? "!~~*" : "~~*", left, position);
            default -> similar(in, negated ? "!~" : "~", left, position);
        };
    }

    static boolean atQuantifier(Tokens in) {
        return in.at("any") || in.at("some") || in.at("all");
    }

    static Expr quantified(Tokens in, String operator, Expr left, int position) {
        boolean all = in.next().value().equals("all");
        Expr right =
                in.nesting().below(1, () -> in.parenthesized(OperandGrammar::queryOrExpression));
        return right instanceof Expr.ScalarSubquery subquery
                ? new Expr.SubqueryComparison(operator, left, all, subquery.query(), position)
                : new Expr.ArrayComparison(operator, left, all, right, position);
    }

    static Expr overlaps(Tokens in, Expr.Row left) {
        int position = in.next().position();
        Expr.Row right = OperandGrammar.row(in);
        List<Expr> arguments = new ArrayList<>(period(left, "left"));
        arguments.addAll(period(right, "right"));
        return CallGrammar.builtIn("overlaps", position, arguments);
    }

    private static List<Expr> period(Expr.Row row, String side) {
        if (row.fields().size() != 2) {
            throw Tokens.error(
                    "wrong number of parameters on " + side + " side of OVERLAPS expression",
                    row.position());
        }
        return row.fields();
    }

    private static Expr between(Tokens in, Expr left, boolean negated, int position) {
        boolean symmetric = in.at("symmetric");
        in.acceptAny("symmetric", "asymmetric");
        Expr low = ExpressionGrammar.restricted(in);
        in.expect("and");
        return new Expr.Between(left, low, operand(in), negated, symmetric, position);
    }

    private static Expr membership(Tokens in, Expr left, boolean negated, int position) {
        List<Expr> items = in.nesting().below(1, () -> OperandGrammar.queryOrList(in));
        if (items.size() == 1 && items.getFirst() instanceof Expr.ScalarSubquery subquery) {
            Expr any = new Expr.SubqueryComparison("=", left, false, subquery.query(), position);
            return negated ? new Expr.Not(any, position) : any;
        }
        return new Expr.InList(left, items, negated, position);
    }

    private static Expr like(Tokens in, String operator, Expr left, int position) {
        if (atQuantifier(in)) {
            return quantified(in, operator, left, position);
        }
        Expr pattern = operand(in);
        if (in.accept("escape")) {
            pattern = CallGrammar.builtIn("like_escape", position, pattern, operand(in));
        }
        return new Expr.Binary(operator, left, pattern, position);
    }

    private static Expr similar(Tokens in, String operator, Expr left, int position) {
        in.expect("to");
        Expr pattern = operand(in);
        List<Expr> arguments =
                in.accept("escape") ? List.of(pattern, operand(in)) : List.of(pattern);
        return new Expr.Binary(
                operator,
                left,
                CallGrammar.builtIn("similar_to_escape", position, arguments),
                position);
    }

    private static Expr operand(Tokens in) {
        return ExpressionGrammar.rightOperand(in, Precedence.PREDICATE, Context.GENERAL);
    }
}
