package io.capstan.sql.type.vector;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads `[1,0,2]`, or for a sparse vector `{1:1,3:2}/3`. Numbers have the forms of C's `strtof`
/// and `strtol`, and white space may stand around them.
public final class VectorParser {
    private record Entry(int index, float value) {}

    private static final Pattern NUMBER =
            Pattern.compile(
                    """
                    [+-]?(?:
                        0x(?<hex>\\p{XDigit}++\\.?\\p{XDigit}*+|\\.\\p{XDigit}++)(?<power>p[+-]?\\d++)?
                      | (?<decimal>\\d++\\.?\\d*+|\\.\\d++)(?:e[+-]?\\d++)?
                      | (?<infinity>inf)
                      | nan)
                    """,
                    Pattern.CASE_INSENSITIVE | Pattern.COMMENTS);

    private static final String WHITE_SPACE = " \t\n\r\f\013";

    private final VectorKind kind;
    private final String text;
    private final Matcher number;
    private int position;

    private VectorParser(VectorKind kind, String text) {
        this.kind = kind;
        this.text = text;
        number = NUMBER.matcher(text);
    }

    public static Vector parse(VectorKind kind, String text) {
        var parser = new VectorParser(kind, text);
        return kind == VectorKind.SPARSEVEC ? parser.sparse() : parser.dense();
    }

    private DenseVector dense() {
        open('[');
        if (take(']')) kind.checkDimensions(0);
        float[] elements = new float[Math.min(countCommas() + 1, kind.maxDimensions())];
        int count = 0;
        do {
            kind.checkDimensions(count + 1L);
            elements[count++] = element();
        } while (take(','));
        expect(']');
        requireEnd("Junk after closing right brace.");
        return DenseVector.of(kind, Arrays.copyOf(elements, count));
    }

    private SparseVector sparse() {
        SparseVector.checkEntries(countCommas() + 1);
        open('{');
        List<Entry> entries = take('}') ? List.of() : entries();
        if (!take('/')) throw malformed().withDetail("Unexpected end of input.");
        int dimensions = integer();
        requireEnd("Junk after closing.");
        float[] values = new float[entries.size()];
        for (int i = 0; i < values.length; i++) values[i] = entries.get(i).value();
        return SparseVector.of(
                dimensions, entries.stream().mapToInt(Entry::index).toArray(), values);
    }

    private List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        do {
            int index = integer() - 1;
            expect(':');
            float value = element();
            if (value != 0) entries.add(new Entry(index, value));
        } while (take(','));
        expect('}');
        entries.sort(Comparator.comparingInt(Entry::index));
        return entries;
    }

    private float element() {
        skipWhiteSpace();
        if (!number.region(position, text.length()).lookingAt()) throw malformed();
        position = number.end();
        boolean isHex = number.start("hex") >= 0;
        if (!isHex && number.start("decimal") < 0)
            return kind.element(number.start("infinity") < 0 ? Float.NaN : Float.POSITIVE_INFINITY);
        String written = number.group();
        float value =
                kind.round(
                        Float.parseFloat(
                                isHex && number.start("power") < 0 ? written + "p0" : written));
        // An entry that became zero would silently vanish.
        boolean isLost =
                value == 0
                        && kind == VectorKind.SPARSEVEC
                        && number.group(isHex ? "hex" : "decimal").chars().anyMatch(c -> c > '0');
        if (isLost || Float.isInfinite(value)) throw kind.outOfRange(written);
        return value;
    }

    /// One beyond the range of `int` becomes its end, which is no valid index or size either.
    private int integer() {
        int sign = take('-') ? -1 : 1;
        if (sign > 0 && text.startsWith("+", position)) position++;
        int start = position;
        long size = 0;
        for (; position < text.length() && isDigit(text.charAt(position)); position++)
            size = Math.min(10 * size + (text.charAt(position) - '0'), Integer.MAX_VALUE);
        if (position == start) throw malformed();
        return sign * (int) size;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private int countCommas() {
        int count = 0;
        for (int at = text.indexOf(','); at >= 0; at = text.indexOf(',', at + 1)) count++;
        return count;
    }

    private void open(char bracket) {
        if (!take(bracket))
            throw malformed().withDetail("Vector contents must start with \"" + bracket + "\".");
    }

    private void expect(char wanted) {
        if (!take(wanted)) throw malformed();
    }

    private boolean take(char wanted) {
        skipWhiteSpace();
        if (position == text.length() || text.charAt(position) != wanted) return false;
        position++;
        return true;
    }

    private void requireEnd(String detail) {
        skipWhiteSpace();
        if (position < text.length()) throw malformed().withDetail(detail);
    }

    private void skipWhiteSpace() {
        while (position < text.length() && WHITE_SPACE.indexOf(text.charAt(position)) >= 0)
            position++;
    }

    private SqlException malformed() {
        return SqlErrors.of(
                SqlState.INVALID_TEXT_REPRESENTATION,
                "invalid input syntax for type %s: \"%s\"",
                kind.sqlName(),
                text);
    }
}
