package io.capstan.sql.function.text;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.Texts;
import io.capstan.sql.type.ValueLimits;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Normal forms, Unicode escapes, and the parts of qualified names.
public final class UnicodeFunctions {
    private static final Pattern ESCAPE =
            Pattern.compile(
                    "\\\\(?:(\\\\)|u?(\\p{XDigit}{4})|\\+(\\p{XDigit}{6})|U(\\p{XDigit}{8})|)");
    private static final Pattern NAME_PART =
            Pattern.compile(
                    "\\s*+(?:\"((?:[^\"]++|\"\")++)\"|([A-Za-z_\\P{ASCII}][\\w$\\P{ASCII}]*+))\\s*+(\\.?)");

    /// The size of a longer text's normal form is measured in parts of this length.
    private static final int MEASURED_PART = 4 << 10;

    /// Sorting the combining marks of one letter takes quadratic time. Unicode's stream-safe format
    /// allows 30; a text with more than this fails with 54000.
    private static final int MAX_MARKS_IN_A_ROW = 1_000;

    private UnicodeFunctions() {}

    public static void register(FunctionRegistry registry) {
        registry.scalar(
                "normalize(text, text?) text", a -> normalize(a.text(0), form(a), a.context()));
        registry.scalar(
                "is_normalized(text, text?) bool",
                a -> Normalizer.isNormalized(withShortMarkRuns(a.text(0)), form(a)));
        registry.scalar("unistr(text) text", a -> unescape(a.text(0)));
        registry.scalar(
                "parse_ident(text, bool?) text[]",
                a -> nameParts(a.text(0), !a.has(1) || a.bool(1)));
    }

    /// One character can become eighteen, so the result is measured before it is built.
    private static String normalize(String text, Normalizer.Form form, FunctionContext context) {
        if (withShortMarkRuns(text).length() > MEASURED_PART) {
            long length = 0;
            for (int at = 0; at < text.length(); at += MEASURED_PART) {
                context.checkInterrupt();
                length +=
                        Normalizer.normalize(
                                        text.substring(
                                                at, Math.min(text.length(), at + MEASURED_PART)),
                                        form)
                                .length();
                ValueLimits.reserveLength(length, context);
            }
        }
        return Normalizer.normalize(text, form);
    }

    private static String withShortMarkRuns(String text) {
        int marks = 0;
        for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
            marks =
                    switch (Character.getType(text.codePointAt(at))) {
                        case Character.NON_SPACING_MARK,
                                Character.COMBINING_SPACING_MARK,
                                Character.MODIFIER_LETTER ->
                                marks + 1;
                        default -> 0;
                    };
            if (marks > MAX_MARKS_IN_A_ROW)
                throw new SqlException(
                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                        "cannot normalize more than "
                                + MAX_MARKS_IN_A_ROW
                                + " combining marks in a row");
        }
        return text;
    }

    private static Normalizer.Form form(Arguments a) {
        String name = Texts.upper(a.textOr(1, "NFC"));
        if (!name.matches("NFK?[CD]")) throw invalid("invalid normalization form: " + a.text(1));
        return Normalizer.Form.valueOf(name);
    }

    private static String unescape(String text) {
        String result =
                ESCAPE.matcher(text)
                        .replaceAll(escape -> Matcher.quoteReplacement(character(escape.group())));
        if (result.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE))
            throw new SqlException(SqlState.SYNTAX_ERROR, "invalid Unicode surrogate pair");
        return result;
    }

    private static String character(String escape) {
        if (escape.length() == 1)
            throw new SqlException(SqlState.SYNTAX_ERROR, "invalid Unicode escape")
                    .withHint(
                            "Unicode escapes must be \\XXXX, \\+XXXXXX, \\uXXXX, or \\UXXXXXXXX.");
        if (escape.length() == 2) return "\\";
        long code = Long.parseLong(escape.replaceAll("\\P{XDigit}", ""), 16);
        if (code == 0 || code > Character.MAX_CODE_POINT)
            throw invalid(String.format(Locale.ROOT, "invalid Unicode code point: %04X", code));
        return Character.toString((int) code);
    }

    private static ArrayValue nameParts(String text, boolean strict) {
        var parts = new ArrayList<String>();
        Matcher part = NAME_PART.matcher(text);
        for (int at = 0; part.region(at, text.length()).lookingAt(); at = part.end()) {
            parts.add(
                    part.group(1) != null
                            ? part.group(1).replace("\"\"", "\"")
                            : asciiLower(part.group(2)));
            ValueLimits.checkElements(parts.size());
            if (!part.group(3).isEmpty()) continue;
            if (!strict || part.end() == text.length()) return ArrayValue.of(parts);
            break;
        }
        throw invalid("string is not a valid identifier: \"" + text + "\"");
    }

    private static String asciiLower(String name) {
        var out = new StringBuilder();
        name.chars().forEach(c -> out.append((char) (c < 0x80 ? Character.toLowerCase(c) : c)));
        return out.toString();
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
