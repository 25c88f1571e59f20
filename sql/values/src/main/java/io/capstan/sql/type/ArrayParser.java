package io.capstan.sql.type;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Splits an array literal such as `[0:1]={{a,"b c"},{NULL,d}}` into an array of strings.
final class ArrayParser {
    private static final Pattern BOUNDS =
            Pattern.compile("\\s*+\\[(?:([+-]?\\d{1,10}):)?([+-]?\\d{1,10})]");

    private final String text;
    private final char delimiter;
    private final List<@Nullable Object> elements = new ArrayList<>();
    private int at;

    private ArrayParser(String text, char delimiter) {
        this.delimiter = delimiter;
        this.text = text;
    }

    static ArrayValue parse(String text, char delimiter) {
        return new ArrayParser(text, delimiter).array();
    }

    private ArrayValue array() {
        List<ArrayValue.Dimension> declared = declaredBounds();
        require(accept('{'));
        List<Integer> lengths = restOfList(1);
        skipSpaces();
        require(at == text.length());
        if (declared.isEmpty())
            return new ArrayValue(
                    lengths.stream().map(length -> new ArrayValue.Dimension(1, length)).toList(),
                    elements);
        require(declared.stream().map(ArrayValue.Dimension::length).toList().equals(lengths));
        return new ArrayValue(declared, elements);
    }

    private List<ArrayValue.Dimension> declaredBounds() {
        var dimensions = new ArrayList<ArrayValue.Dimension>();
        Matcher bounds = BOUNDS.matcher(text);
        while (bounds.region(at, text.length()).lookingAt()) {
            long lower = bounds.group(1) == null ? 1 : Long.parseLong(bounds.group(1));
            long length = Long.parseLong(bounds.group(2)) - lower + 1;
            require(lower == (int) lower && length == (int) length);
            if (length < 1)
                throw new SqlException(
                        SqlState.ARRAY_SUBSCRIPT_ERROR,
                        "upper bound cannot be less than lower bound");
            dimensions.add(new ArrayValue.Dimension((int) lower, (int) length));
            ValueLimits.checkDimensions(dimensions.size());
            at = bounds.end();
        }
        require(dimensions.isEmpty() || accept('='));
        return dimensions;
    }

    /// Reads up to the closing brace and returns the lengths of the list's dimensions.
    private List<Integer> restOfList(int depth) {
        ValueLimits.checkDimensions(depth);
        if (depth == 1 && accept('}')) return List.of(0);
        var lengths = new ArrayList<>(item(depth));
        int count = 1;
        while (accept(delimiter)) {
            require(item(depth).equals(lengths));
            count++;
        }
        require(accept('}'));
        lengths.addFirst(count);
        return lengths;
    }

    private List<Integer> item(int depth) {
        if (accept('{')) return restOfList(depth + 1);
        elements.add(accept('"') ? quoted() : unquoted());
        ValueLimits.checkElements(elements.size());
        return List.of();
    }

    private String quoted() {
        var out = new StringBuilder();
        for (char c = next(); c != '"'; c = next()) out.append(c == '\\' ? next() : c);
        return out.toString();
    }

    private @Nullable String unquoted() {
        int start = at;
        var out = new StringBuilder();
        int length = 0;
        for (char c = next(); c != delimiter && c != '}'; c = next()) {
            require(c != '{' && c != '"');
            out.append(c == '\\' ? next() : c);
            if (!Texts.isSpace(c)) length = out.length();
        }
        at--;
        require(length > 0);
        return length == 4 && text.regionMatches(true, start, "null", 0, 4)
                ? null
                : out.substring(0, length);
    }

    private char next() {
        require(at < text.length());
        return text.charAt(at++);
    }

    private boolean accept(char expected) {
        skipSpaces();
        if (at == text.length() || text.charAt(at) != expected) return false;
        at++;
        return true;
    }

    private void skipSpaces() {
        while (at < text.length() && Texts.isSpace(text.charAt(at))) at++;
    }

    private void require(boolean wellFormed) {
        if (!wellFormed)
            throw new SqlException(
                    SqlState.INVALID_TEXT_REPRESENTATION,
                    "malformed array literal: \"" + text + "\"");
    }
}
