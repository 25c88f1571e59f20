package io.capstan.sql.type;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads and prints ranges, `[1,5)`, and multiranges, `{[1,2),[4,5)}`.
final class RangeText {
    private static final String SPACES = " \t\n\r\f\013";

    private final SqlType type;
    private final String text;
    private final TypeContext context;
    private int at;

    RangeText(SqlType type, String text, TypeContext context) {
        this.type = type;
        this.text = text;
        this.context = context;
    }

    static String format(SqlType element, Range range, TypeContext context) {
        return (range.lower().isInclusive() ? "[" : "(")
                + format(element, range.lower(), context)
                + ","
                + format(element, range.upper(), context)
                + (range.upper().isInclusive() ? "]" : ")");
    }

    private static String format(SqlType element, RangeBound bound, TypeContext context) {
        if (bound.value() == null) return "";
        String text = TextFormat.format(element, bound.value(), context);
        boolean plain =
                !text.isEmpty()
                        && text.chars().noneMatch(c -> (SPACES + "\"\\()[],").indexOf(c) >= 0);
        return plain ? text : '"' + text.replace("\\", "\\\\").replace("\"", "\"\"") + '"';
    }

    RangeSet wholeRange() {
        Supplier<RangeSet> range = range("Missing left parenthesis or bracket.");
        requireEnd("Junk after right parenthesis or bracket.");
        return range.get();
    }

    RangeSet wholeMultirange() {
        require(accept("{"), "Missing left brace.");
        var ranges = new ArrayList<Range>();
        if (!accept("}")) {
            do {
                context.checkInterrupt();
                ranges.addAll(range("Expected range start.").get().ranges());
            } while (accept(","));
            require(accept("}"), "Expected comma or end of multirange.");
        }
        requireEnd("Junk after closing right brace.");
        return RangeSet.of(RangeTypes.elementOf(type), ranges);
    }

    /// Mistakes in the syntax come before those in the bounds.
    private Supplier<RangeSet> range(String ifMissing) {
        if (accept("empty")) return () -> new RangeSet(RangeTypes.elementOf(type), List.of());
        boolean includesLower = accept("[");
        require(includesLower || accept("("), ifMissing);
        String lower = boundText();
        require(next() == ',', "Missing comma after lower bound.");
        String upper = boundText();
        char closing = next();
        require(closing != ',', "Too many commas.");
        return () ->
                RangeTypes.range(
                        type,
                        new RangeBound(value(lower), includesLower, true),
                        new RangeBound(value(upper), closing == ']', false));
    }

    private @Nullable Object value(@Nullable String bound) {
        return bound == null ? null : TextFormat.parse(RangeTypes.elementOf(type), bound, context);
    }

    private @Nullable String boundText() {
        if (atEndOfBound()) return null;
        var out = new StringBuilder();
        boolean quoted = false;
        while (quoted || !atEndOfBound()) {
            char c = next();
            if (c == '\\' || (c == '"' && quoted && text.startsWith("\"", at))) out.append(next());
            else if (c == '"') quoted = !quoted;
            else out.append(c);
        }
        return out.toString();
    }

    private boolean atEndOfBound() {
        return at < text.length() && ",)]".indexOf(text.charAt(at)) >= 0;
    }

    private char next() {
        require(at < text.length(), "Unexpected end of input.");
        return text.charAt(at++);
    }

    private boolean accept(String token) {
        while (at < text.length() && SPACES.indexOf(text.charAt(at)) >= 0) at++;
        if (!text.regionMatches(true, at, token, 0, token.length())) return false;
        at += token.length();
        return true;
    }

    private void requireEnd(String detail) {
        require(accept("") && at == text.length(), detail);
    }

    private void require(boolean holds, String detail) {
        if (!holds)
            throw new SqlException(
                            SqlState.INVALID_TEXT_REPRESENTATION,
                            "malformed "
                                    + (RangeTypes.isMultirange(type) ? "multirange" : "range")
                                    + " literal: \""
                                    + text
                                    + "\"")
                    .withDetail(detail);
    }
}
