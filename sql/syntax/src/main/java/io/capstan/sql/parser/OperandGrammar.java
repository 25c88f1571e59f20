package io.capstan.sql.parser;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Query;
import java.util.ArrayList;
import java.util.List;

/// Expressions without an operator at the top: literals, columns, calls, CASE and parentheses.
final class OperandGrammar {
    private OperandGrammar() {}

    static Expr operand(Tokens in) {
        return switch (in.current().kind()) {
            case INTEGER, DECIMAL -> LiteralGrammar.numberLiteral(in);
            case STRING -> LiteralGrammar.stringLiteral(in);
            case PARAMETER -> selections(in, LiteralGrammar.parameter(in));
            case QUOTED_NAME -> named(in);
            case WORD ->
                    in.current().keyword() == null
                            ? named(in)
                            : in.nesting().below(NestingLimit.CALL_LEVELS, () -> afterKeyword(in));
            case SYMBOL -> parenthesized(in);
            case BIT_STRING -> TypeGrammar.bitLiteral(in);
            case OPERATOR, INVALID, END -> throw in.syntaxError();
        };
    }

    /// Parentheses around a list, or around a query, which comes back as one scalar subquery.
    static List<Expr> queryOrList(Tokens in) {
        in.expect("(");
        List<Expr> items = in.listAfter(queryOrExpression(in), ",", ExpressionGrammar::expression);
        in.expect(")");
        return items;
    }

    /// What follows an opening parenthesis. `((SELECT 1) + 2)` and `((SELECT 1) UNION ...)` begin
    /// alike, so this reads an expression and turns it into a query if it goes on like one.
    static Expr queryOrExpression(Tokens in) {
        int position = in.position();
        Query query;
        if (QueryGrammar.atKeyword(in)) {
            query = QueryGrammar.query(in);
        } else {
            Expr expr = ExpressionGrammar.expression(in);
            if (!(expr instanceof Expr.ScalarSubquery first) || in.at(",")) {
                return expr;
            }
            query = QueryGrammar.continueAfter(in, first.query());
        }
        if (!in.at(")")) {
            throw in.syntaxError();
        }
        return new Expr.ScalarSubquery(query, position);
    }

    static Expr.Row row(Tokens in) {
        int position = in.position();
        boolean explicit = in.accept("row");
        in.expect("(");
        List<Expr> fields = explicit && in.at(")") ? List.of() : ExpressionGrammar.expressions(in);
        in.nextIf(in.at(")") && (explicit || fields.size() > 1));
        return new Expr.Row(fields, position);
    }

    private static Expr parenthesized(Tokens in) {
        int position = in.position();
        List<Expr> items = queryOrList(in);
        if (items.size() > 1) {
            return new Expr.Row(items, position);
        }
        Expr inner = items.getFirst();
        return selections(
                in,
                inner instanceof Expr.ScalarSubquery subquery
                        ? new Expr.ScalarSubquery(subquery.query(), position)
                        : inner);
    }

    private static Expr afterKeyword(Tokens in) {
        int position = in.position();
        if (in.accept("null")) {
            return new Expr.NullLiteral(position);
        }
        if (in.atAny("true", "false")) {
            return new Expr.BooleanLiteral(in.next().value().equals("true"), position);
        }
        if (in.accept("case")) {
            return caseExpression(in, position);
        }
        if (in.accept("array")) {
            return in.at("(")
                    ? new Expr.ArraySubquery(in.parenthesized(QueryGrammar::query), position)
                    : array(in, position);
        }
        if (in.at("exists", "(")) {
            in.next();
            return new Expr.Exists(in.parenthesized(QueryGrammar::query), position);
        }
        if (in.at("row", "(")) {
            return row(in);
        }
        if (TypeGrammar.atKeywordLiteral(in)) {
            return TypeGrammar.keywordLiteral(in);
        }
        Expr call = KeywordCallGrammar.optionalCall(in);
        return call != null ? call : named(in);
    }

    /// A column, a call or a literal such as `date '2000-01-01'`.
    private static Expr named(Tokens in) {
        Token first = in.nextIf(in.current().isNonReserved() && !SortGrammar.atNullsOrder(in));
        List<String> parts = new ArrayList<>(2);
        parts.add(first.value());
        while (first.isName() && in.accept(".")) {
            if (in.accept("*")) {
                return new Expr.Star(List.copyOf(parts), first.position());
            }
            in.add(parts, NameGrammar.label(in));
        }
        boolean callable = parts.size() > 1 || first.isTypeOrFunctionName();
        if (callable && (in.at("(") || in.at(Token.Kind.STRING))) {
            QualifiedName name = NameGrammar.fromParts(parts, first.position());
            return in.nesting().below(NestingLimit.CALL_LEVELS, () -> callOrLiteral(in, name));
        }
        if (!first.isName()) {
            throw in.syntaxError();
        }
        String column = parts.removeLast();
        return selections(in, new Expr.ColumnRef(List.copyOf(parts), column, first.position()));
    }

    private static Expr callOrLiteral(Tokens in, QualifiedName name) {
        if (!in.at("(")) {
            return TypeGrammar.literal(in, TypeGrammar.withModifiers(name, List.of()));
        }
        Expr.FunctionCall call = CallGrammar.call(in, name);
        if (in.at(Token.Kind.STRING)
                && !call.arguments().isEmpty()
                && !call.distinct()
                && call.orderBy().isEmpty()) {
            return TypeGrammar.literal(in, TypeGrammar.withModifiers(name, call.arguments()));
        }
        return CallGrammar.withFilterAndWindow(in, call);
    }

    /// Any number of `.field` and `[index]`.
    private static Expr selections(Tokens in, Expr base) {
        Expr result = base;
        boolean afterParenthesis = Exprs.isSubscript(base);
        while (in.at(".") || in.at("[")) {
            in.nesting().addParent();
            if (in.accept(".", "*")) {
                return new Expr.FieldAccess(result, null, base.position());
            }
            result =
                    in.accept(".")
                            ? new Expr.FieldAccess(result, NameGrammar.label(in), base.position())
                            : subscript(in, result, afterParenthesis);
            afterParenthesis = false;
        }
        return result;
    }

    private static Expr subscript(Tokens in, Expr container, boolean afterParenthesis) {
        in.expect("[");
        Expr lower = in.at(":") ? null : ExpressionGrammar.expression(in);
        if (lower != null && in.accept("]")) {
            return new Expr.Subscript(container, lower, afterParenthesis, container.position());
        }
        in.expect(":");
        Expr upper = in.at("]") ? null : ExpressionGrammar.expression(in);
        in.expect("]");
        return new Expr.Slice(container, lower, upper, afterParenthesis, container.position());
    }

    private static Expr array(Tokens in, int position) {
        in.expect("[");
        List<Expr> elements =
                switch (in.syntax()) {
                    case "]" -> List.of();
                    case "[" -> in.nesting().below(2, () -> in.list(_ -> array(in, in.position())));
                    default -> ExpressionGrammar.expressions(in);
                };
        in.expect("]");
        return new Expr.ArrayConstructor(elements, position);
    }

    private static Expr caseExpression(Tokens in, int position) {
        Expr operand = in.at("when") ? null : ExpressionGrammar.expression(in);
        List<Expr.When> branches = new ArrayList<>();
        do {
            int whenPosition = in.position();
            in.expect("when");
            Expr condition = ExpressionGrammar.expression(in);
            in.expect("then");
            in.add(
                    branches,
                    new Expr.When(condition, ExpressionGrammar.expression(in), whenPosition));
        } while (in.at("when"));
        Expr otherwise = ExpressionGrammar.after(in, "else");
        in.expect("end");
        return new Expr.Case(operand, List.copyOf(branches), otherwise, position);
    }
}
