package io.capstan.sql.parser;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.SourceExpr;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Operators, read by precedence climbing. [OperandGrammar] reads what stands between them.
final class ExpressionGrammar {
    /// Where an expression stands, which decides whether a keyword continues or ends it.
    enum Context {
        GENERAL,
        /// An operator's keyword at the very end is the column's label: `SELECT 1 at`.
        SELECT_ITEM,
        /// AND, NOT, IN and their like belong to the surroundings: `DEFAULT 0 NOT NULL`.
        RESTRICTED,
        /// SIMILAR without TO belongs to SUBSTRING.
        SUBSTRING;

        Context ofOperands() {
            return this == RESTRICTED ? RESTRICTED : GENERAL;
        }
    }

    private ExpressionGrammar() {}

    static Expr expression(Tokens in) {
        return expression(in, Context.GENERAL);
    }

    static Expr expression(Tokens in, Context context) {
        return above(in, Precedence.NONE, context);
    }

    static Expr restricted(Tokens in) {
        return expression(in, Context.RESTRICTED);
    }

    static List<Expr> expressions(Tokens in) {
        return in.list(ExpressionGrammar::expression);
    }

    /// The expression of an optional clause such as WHERE.
    static @Nullable Expr after(Tokens in, String keyword) {
        return in.accept(keyword) ? expression(in) : null;
    }

    static SourceExpr withText(Tokens in) {
        return withText(in, ExpressionGrammar::expression);
    }

    static SourceExpr withText(Tokens in, Function<Tokens, Expr> rule) {
        Token first = in.current();
        return new SourceExpr(rule.apply(in), in.textSince(first));
    }

    /// The last operand of an operator of the given precedence.
    static Expr rightOperand(Tokens in, Precedence precedence, Context context) {
        Expr operand = above(in, precedence, context.ofOperands());
        if (!precedence.isAssociative() && Precedence.ahead(in) == precedence) {
            throw in.syntaxError();
        }
        return operand;
    }

    /// Reads an expression up to the first operator that binds no tighter than `floor`.
    private static Expr above(Tokens in, Precedence floor, Context context) {
        return in.nesting().below(1, () -> chain(in, floor, context));
    }

    private static Expr chain(Tokens in, Precedence floor, Context context) {
        Expr left = prefixed(in, context);
        while (true) {
            Precedence precedence = Precedence.ahead(in);
            if (!precedence.exceeds(floor) || endsHere(in, context)) {
                return left;
            }
            in.nesting().addParent();
            left = extend(in, left, precedence, context);
        }
    }

    private static boolean endsHere(Tokens in, Context context) {
        return switch (context) {
            case GENERAL -> false;
            case SELECT_ITEM ->
                    in.current().isBareLabel() && SelectGrammar.endsItem(in.following());
            case RESTRICTED -> in.at(Token.Kind.WORD) && !in.atAny("is", "operator");
            case SUBSTRING -> in.at("similar") && !in.at("similar", "to");
        };
    }

    private static Expr prefixed(Tokens in, Context context) {
        int position = in.position();
        if (in.accept("-")) {
            return LiteralGrammar.negate(rightOperand(in, Precedence.SIGN, context), position);
        }
        if (in.accept("+")) {
            return new Expr.Unary("+", rightOperand(in, Precedence.SIGN, context), position);
        }
        if (in.at(Token.Kind.OPERATOR) || in.at("operator", "(")) {
            return new Expr.Unary(
                    operator(in), rightOperand(in, Precedence.OTHER_OPERATOR, context), position);
        }
        if (context == Context.RESTRICTED) {
            return OperandGrammar.operand(in);
        }
        if (in.accept("not")) {
            return new Expr.Not(rightOperand(in, Precedence.NOT, context), position);
        }
        if (in.accept("default")) {
            return new Expr.Default(position);
        }
        in.refuse("unique", "the UNIQUE predicate");
        Expr operand = OperandGrammar.operand(in);
        return operand instanceof Expr.Row row && in.at("overlaps")
                ? PredicateGrammar.overlaps(in, row)
                : operand;
    }

    private static Expr extend(Tokens in, Expr left, Precedence precedence, Context context) {
        int position = in.position();
        return switch (precedence) {
            case OR ->
                    new Expr.Or(
                            in.listAfter(left, "or", _ -> rightOperand(in, precedence, context)),
                            position);
            case AND ->
                    new Expr.And(
                            in.listAfter(left, "and", _ -> rightOperand(in, precedence, context)),
                            position);
            case IS -> PredicateGrammar.is(in, left, context);
            case PREDICATE -> PredicateGrammar.predicate(in, left);
            case COMPARISON, OTHER_OPERATOR, ADDITION, MULTIPLICATION, EXPONENT ->
                    binary(in, left, precedence, context);
            case TIME_ZONE -> {
                in.expect("at", "time", "zone");
                yield CallGrammar.builtIn(
                        "timezone", position, rightOperand(in, precedence, context), left);
            }
            case COLLATE -> {
                in.next();
                yield new Expr.Collate(left, NameGrammar.qualified(in), position);
            }
            case CAST -> {
                in.next();
                yield new Expr.Cast(left, TypeGrammar.type(in), position);
            }
            case NONE, NOT, SIGN -> throw new IllegalStateException(precedence + " is not infix");
        };
    }

    private static Expr binary(Tokens in, Expr left, Precedence precedence, Context context) {
        int position = in.position();
        String operator = operator(in);
        if (context != Context.RESTRICTED && PredicateGrammar.atQuantifier(in)) {
            return PredicateGrammar.quantified(in, operator, left, position);
        }
        return new Expr.Binary(operator, left, rightOperand(in, precedence, context), position);
    }

    private static String operator(Tokens in) {
        if (!in.acceptPhrase("operator", "(")) {
            return in.next().value();
        }
        String schema = "";
        while (in.current().isName()) {
            schema = in.next().value();
            in.expect(".");
        }
        boolean isOperator =
                !in.at(Token.Kind.WORD) && !in.at("::") && Precedence.ahead(in) != Precedence.NONE;
        String symbol = (schema.isEmpty() ? "" : schema + ".") + in.nextIf(isOperator).value();
        in.expect(")");
        return symbol;
    }
}
