package io.capstan.sql.parser;

import static io.capstan.sql.parser.ExpressionGrammar.expression;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TypeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The functions that have a syntax of their own, such as `EXTRACT(year FROM x)`.
final class KeywordCallGrammar {
    private KeywordCallGrammar() {}

    /// Such a call, or null if something else comes next.
    static @Nullable Expr optionalCall(Tokens in) {
        return switch (in.syntax()) {
            case "current_time", "current_timestamp", "localtime", "localtimestamp" ->
                    sessionValue(in, true);
            case "current_date",
                    "current_user",
                    "current_role",
                    "session_user",
                    "user",
                    "current_catalog" ->
                    sessionValue(in, false);
            case "current_schema" -> in.at("current_schema", "(") ? null : sessionValue(in, false);
            case "cast" -> cast(in);
            default -> {
                if (in.at("collation", "for")) {
                    int position = in.position();
                    in.expect("collation", "for");
                    Expr operand = in.parenthesized(ExpressionGrammar::expression);
                    yield CallGrammar.builtIn("pg_collation_for", position, List.of(operand));
                }
                yield in.following().syntax().equals("(") ? beforeParenthesis(in) : null;
            }
        };
    }

    private static @Nullable Expr beforeParenthesis(Tokens in) {
        return switch (in.syntax()) {
            case "coalesce", "greatest", "least" -> conditional(in, ExpressionGrammar::expressions);
            case "nullif" -> conditional(in, _ -> List.of(expression(in), required(in, ",")));
            case "extract" -> call(in, KeywordCallGrammar::extractArguments);
            case "position" -> call(in, KeywordCallGrammar::positionArguments);
            case "substring" ->
                    callOfEitherForm(
                            in,
                            ExpressionGrammar.Context.SUBSTRING,
                            KeywordCallGrammar::substringArguments);
            case "overlay" ->
                    callOfEitherForm(
                            in,
                            ExpressionGrammar.Context.GENERAL,
                            KeywordCallGrammar::overlayArguments);
            case "trim" -> trim(in);
            case "xmlparse" -> call(in, KeywordCallGrammar::xmlParseArguments);
            case "xmlserialize" -> xmlSerialize(in);
            case "grouping" -> GroupByGrammar.groupingCall(in);
            case "normalize" ->
                    call(
                            in,
                            _ -> {
                                Expr text = expression(in);
                                return in.accept(",")
                                        ? List.of(text, normalForm(in))
                                        : List.of(text);
                            });
            case "treat",
                    "xmlconcat",
                    "xmlelement",
                    "xmlexists",
                    "xmlforest",
                    "xmlpi",
                    "xmlroot",
                    "xmltable" ->
                    throw in.unsupported(in.syntax().toUpperCase(Locale.ROOT));
            default -> null;
        };
    }

    /// What follows `IS` or `IS NOT` in `text IS NFC NORMALIZED`.
    static Expr isNormalized(Tokens in, Expr text, int position) {
        List<Expr> arguments = in.at("normalized") ? List.of(text) : List.of(text, normalForm(in));
        in.expect("normalized");
        return CallGrammar.builtIn("is_normalized", position, arguments);
    }

    private static List<Expr> xmlArguments(Tokens in) {
        int position = in.position();
        String form = in.expectAny("document", "content").toUpperCase(Locale.ROOT);
        return List.of(expression(in), new Expr.StringLiteral(form, position));
    }

    /// As in PostgreSQL, white space stays in either case.
    private static List<Expr> xmlParseArguments(Tokens in) {
        List<Expr> arguments = xmlArguments(in);
        if (in.acceptAny("preserve", "strip")) in.expect("whitespace");
        return arguments;
    }

    private static Expr xmlSerialize(Tokens in) {
        int position = in.next().position();
        return in.parenthesized(_ -> {
            Expr text = CallGrammar.builtIn("xmlserialize", position, xmlArguments(in));
            in.expect("as");
            TypeName type = TypeGrammar.type(in);
            // A cast would cut a longer text silently.
            if (!type.name().name().matches("text|varchar")
                    || type.array()
                    || !type.modifiers().isEmpty())
                throw in.unsupported(
                        "XMLSERIALIZE to a type other than text, or varchar without a length");
            return type.name().name().equals("text") ? text : new Expr.Cast(text, type, position);
        });
    }

    private static Expr normalForm(Tokens in) {
        int position = in.position();
        return new Expr.StringLiteral(
                in.expectAny("nfc", "nfd", "nfkc", "nfkd").toUpperCase(Locale.ROOT), position);
    }

    private static Expr sessionValue(Tokens in, boolean hasPrecision) {
        int position = in.position();
        Expr.SessionValueKind kind = in.expectConstant(Expr.SessionValueKind.class);
        Integer precision =
                hasPrecision && in.at("(") ? in.parenthesized(LiteralGrammar::unsignedInt) : null;
        return new Expr.SessionValue(kind, precision, position);
    }

    private static Expr cast(Tokens in) {
        int position = in.next().position();
        Expr operand = required(in, "(");
        in.expect("as");
        TypeName type = TypeGrammar.type(in);
        in.expect(")");
        return new Expr.Cast(operand, type, position);
    }

    private static Expr conditional(Tokens in, Function<Tokens, List<Expr>> arguments) {
        int position = in.position();
        return new Expr.Conditional(
                in.expectConstant(Expr.ConditionalKind.class),
                in.parenthesized(arguments),
                position);
    }

    private static Expr call(Tokens in, Function<Tokens, List<Expr>> arguments) {
        Token name = in.next();
        return CallGrammar.builtIn(name.value(), name.position(), in.parenthesized(arguments));
    }

    /// With commas between its arguments it is an ordinary call, which may mean a user's function.
    private static Expr callOfEitherForm(
            Tokens in,
            ExpressionGrammar.Context context,
            BiFunction<Tokens, Expr, List<Expr>> keywordArguments) {
        Token name = in.next();
        QualifiedName plain = QualifiedName.of(name.value(), name.position());
        return in.parenthesized(_ -> {
            if (in.at(")")) return Expr.FunctionCall.of(plain, List.of());
            Expr first = expression(in, context);
            return in.atAny(",", ")")
                    ? Expr.FunctionCall.of(
                            plain, in.listAfter(first, ",", ExpressionGrammar::expression))
                    : CallGrammar.builtIn(
                            name.value(), name.position(), keywordArguments.apply(in, first));
        });
    }

    private static List<Expr> extractArguments(Tokens in) {
        boolean identifier = in.current().isLabel() && in.current().keyword() == null;
        Token field =
                in.nextIf(
                        identifier
                                || in.at(Token.Kind.STRING)
                                || in.atAny("year", "month", "day", "hour", "minute", "second"));
        return List.of(
                new Expr.StringLiteral(field.value(), field.position()), required(in, "from"));
    }

    private static List<Expr> positionArguments(Tokens in) {
        Expr part = ExpressionGrammar.restricted(in);
        in.expect("in");
        return List.of(ExpressionGrammar.restricted(in), part);
    }

    private static List<Expr> substringArguments(Tokens in, Expr text) {
        if (in.accept("similar")) {
            return List.of(text, expression(in), required(in, "escape"));
        }
        if (in.accept("from")) {
            Expr start = expression(in);
            return in.accept("for") ? List.of(text, start, expression(in)) : List.of(text, start);
        }
        int position = in.position();
        in.expect("for");
        Expr length = expression(in);
        if (in.accept("from")) {
            return List.of(text, expression(in), length);
        }
        var integer = new TypeName(QualifiedName.builtIn("int4", position), List.of(), false, null);
        return List.of(
                text,
                new Expr.IntegerLiteral(1, position),
                new Expr.Cast(length, integer, length.position()));
    }

    private static List<Expr> overlayArguments(Tokens in, Expr text) {
        in.expect("placing");
        Expr replacement = expression(in);
        Expr start = required(in, "from");
        return in.accept("for")
                ? List.of(text, replacement, start, expression(in))
                : List.of(text, replacement, start);
    }

    private static Expr trim(Tokens in) {
        int position = in.position();
        in.expect("trim", "(");
        String function =
                switch (in.syntax()) {
                    case "leading" -> "ltrim";
                    case "trailing" -> "rtrim";
                    default -> "btrim";
                };
        in.acceptAny("leading", "trailing", "both");
        boolean afterFrom = in.accept("from");
        List<Expr> arguments = new ArrayList<>(ExpressionGrammar.expressions(in));
        if (!afterFrom && arguments.size() == 1 && in.accept("from")) {
            arguments.addAll(0, ExpressionGrammar.expressions(in));
        }
        in.expect(")");
        return CallGrammar.builtIn(function, position, arguments);
    }

    private static Expr required(Tokens in, String introduction) {
        in.expect(introduction);
        return expression(in);
    }
}
