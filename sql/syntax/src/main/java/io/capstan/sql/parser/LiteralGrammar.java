package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Token.Kind;
import io.capstan.sql.syntax.Expr;
import org.jspecify.annotations.Nullable;

/// Numbers, strings and parameters.
final class LiteralGrammar {
    /// The protocol counts parameters in 16 bits, so a higher number fails with 42P02.
    private static final int MAX_PARAMETERS = 65_535;

    private LiteralGrammar() {}

    static String string(Tokens in) {
        return in.nextIf(in.at(Kind.STRING)).value();
    }

    static Expr stringLiteral(Tokens in) {
        int position = in.position();
        return new Expr.StringLiteral(string(in), position);
    }

    static Expr numberLiteral(Tokens in) {
        Token token = in.nextIf(in.current().isNumber());
        return number(token.value(), token.position());
    }

    /// Folds a minus into a number, so that -2147483648 is an `integer`.
    static Expr negate(Expr operand, int position) {
        String text =
                switch (operand) {
                    case Expr.IntegerLiteral integer -> Long.toString(integer.value());
                    case Expr.DecimalLiteral decimal -> decimal.text();
                    default -> null;
                };
        if (text == null) {
            return new Expr.Unary("-", operand, position);
        }
        return number(text.startsWith("-") ? text.substring(1) : "-" + text, position);
    }

    static Expr parameter(Tokens in) {
        Token token = in.next();
        Long number = toLong(token.value());
        if (number == null || number > MAX_PARAMETERS) {
            throw new SqlException(
                            SqlState.UNDEFINED_PARAMETER, "there is no parameter $" + token.value())
                    .at(token.position());
        }
        return new Expr.Parameter(number.intValue(), token.position());
    }

    static int unsignedInt(Tokens in) {
        Long value = in.at(Kind.INTEGER) ? toLong(in.current().value()) : null;
        if (value == null || value > Integer.MAX_VALUE) {
            throw in.syntaxError();
        }
        in.next();
        return value.intValue();
    }

    static boolean atSignedNumber(Tokens in) {
        return in.current().isNumber() || in.atAny("+", "-");
    }

    static String signedNumber(Tokens in) {
        String sign = in.at("-") ? "-" : "";
        in.acceptAny("+", "-");
        return sign + in.nextIf(in.current().isNumber()).value();
    }

    static long signedLong(Tokens in) {
        String text = signedNumber(in);
        Long value = toLong(text);
        if (value != null) {
            return value;
        }
        throw isWhole(text)
                ? new SqlException(
                        SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
                        "value \"" + text + "\" is out of range for type bigint")
                : new SqlException(
                        SqlState.INVALID_TEXT_REPRESENTATION,
                        "invalid input syntax for type bigint: \"" + text + '"');
    }

    /// The value of a setting or option: a number, a string or a word.
    static String settingValue(Tokens in) {
        if (atSignedNumber(in)) {
            return signedNumber(in);
        }
        return in.nextIf(
                        in.at(Kind.STRING)
                                || in.current().isNonReserved()
                                || in.atAny("true", "false", "on"))
                .value();
    }

    static Expr number(String text, int position) {
        Long value = toLong(text);
        return value == null
                ? new Expr.DecimalLiteral(text, position)
                : new Expr.IntegerLiteral(value, position);
    }

    private static @Nullable Long toLong(String number) {
        try {
            return isWhole(number) ? Long.valueOf(number) : null;
        } catch (NumberFormatException _) {
            return null;
        }
    }

    private static boolean isWhole(String number) {
        return number.indexOf('.') < 0 && number.indexOf('e') < 0 && number.indexOf('E') < 0;
    }
}
