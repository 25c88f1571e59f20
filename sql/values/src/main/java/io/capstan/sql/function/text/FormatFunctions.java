package io.capstan.sql.function.text;

import static java.util.Objects.requireNonNull;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.type.Cast;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.Lookup3;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.Texts;
import io.capstan.sql.type.ValueLimits;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Builds text from values of any type.
public final class FormatFunctions {
    private static final Pattern SPECIFIER =
            Pattern.compile(
                    "%(?:(?<position>\\d{1,9})\\$)?(?<left>-*+)(?<width>\\d{1,9}|\\*(?:(?<widthPosition>\\d{1,9})\\$)?)?(?<type>.?)");

    private FormatFunctions() {}

    public static void register(FunctionRegistry registry) {
        registry.scalar("||(text, text) text", a -> a.text(0) + a.text(1));
        registry.stable()
                .forTypes("text, anynonarray", "anynonarray, text")
                .scalar("||(T) text", a -> castToText(a, 0) + castToText(a, 1));
        registry.scalar("hashtext(text) int4", a -> TextHash.of(a.text(0)));
        registry.scalar(
                "hashtextextended(text, int8) int8",
                a -> Lookup3.hash(Bytes.utf8(a.text(0)).toArray(), a.int8(1)));
        registry.scalar("quote_ident(text) text", a -> Identifiers.quote(a.text(0)));
        registry.stable()
                .scalar("quote_literal(any) text", a -> Identifiers.quoteLiteral(castToText(a, 0)));
        FunctionRegistry withNulls = registry.stable().acceptingNulls();
        withNulls.scalar(
                "quote_nullable(any) text",
                a -> a.isNull(0) ? "NULL" : Identifiers.quoteLiteral(castToText(a, 0)));
        withNulls.scalar("concat(any...) text", a -> join(a, 0, ""));
        withNulls.scalar(
                "concat_ws(text, any...) text", a -> a.isNull(0) ? null : join(a, 1, a.text(0)));
        withNulls.scalar("format(text, any...?) text", a -> a.isNull(0) ? null : format(a));
    }

    private static String castToText(Arguments a, int index) {
        Cast cast = Casts.find(a.type(index), SqlType.TEXT, CastContext.EXPLICIT).orElseThrow();
        return (String) requireNonNull(cast.apply(a.value(index), a.context()));
    }

    private static String join(Arguments a, int first, String separator) {
        var out = new StringJoiner(separator);
        for (int i = first; i < a.count(); i++) {
            if (!a.isNull(i))
                ValueLimits.reserveLength(out.add(a.formatted(i)).length(), a.context());
        }
        return out.toString();
    }

    private static String format(Arguments a) {
        var out = new StringBuilder();
        Matcher specifier = SPECIFIER.matcher(a.text(0));
        int next = 1;
        while (specifier.find()) {
            specifier.appendReplacement(out, "");
            if (specifier.group().equals("%%")) out.append('%');
            else next = appendArgument(out, specifier, a, next) + 1;
            ValueLimits.reserveLength(out.length(), a.context());
        }
        return specifier.appendTail(out).toString();
    }

    /// Returns the index of the argument that it printed.
    private static int appendArgument(StringBuilder out, Matcher specifier, Arguments a, int next) {
        int index = next;
        String digits = Objects.requireNonNullElse(specifier.group("width"), "0");
        if (specifier.group("widthPosition") != null)
            index = Integer.parseInt(specifier.group("widthPosition"));
        if (digits.startsWith("*")) digits = argument(a, index++).orElse("0");
        long width = (Long) TextFormat.parse(SqlType.INT4, digits, a.context());
        if (specifier.group("position") != null)
            index = Integer.parseInt(specifier.group("position"));
        String text = convert(specifier.group("type"), a, index);
        String padding =
                TextFunctions.repeat(" ", Math.max(0, Math.abs(width) - Texts.length(text)));
        out.append(
                width < 0 || !specifier.group("left").isEmpty() ? text + padding : padding + text);
        return index;
    }

    private static String convert(String type, Arguments a, int index) {
        return switch (type) {
            case "s" -> argument(a, index).orElse("");
            case "L" -> argument(a, index).map(Identifiers::quoteLiteral).orElse("NULL");
            case "I" ->
                    Identifiers.quote(
                            argument(a, index).orElseThrow(FormatFunctions::nullIdentifier));
            default ->
                    throw new SqlException(
                            SqlState.INVALID_PARAMETER_VALUE,
                            "unrecognized format() type specifier \"" + type + "\"");
        };
    }

    private static Optional<String> argument(Arguments a, int index) {
        if (index < 1 || index >= a.count())
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "too few arguments for format()");
        return a.isNull(index) ? Optional.empty() : Optional.of(a.formatted(index));
    }

    private static SqlException nullIdentifier() {
        return new SqlException(
                SqlState.NULL_VALUE_NOT_ALLOWED,
                "null values cannot be formatted as an SQL identifier");
    }
}
