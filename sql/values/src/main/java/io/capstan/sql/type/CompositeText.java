package io.capstan.sql.type;

import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Prints arrays and records.
public final class CompositeText {
    private CompositeText() {}

    static String array(SqlType element, ArrayValue array, TypeContext context) {
        String body =
                nest(
                        array,
                        '{',
                        element.kind().delimiter(),
                        '}',
                        value ->
                                value == null
                                        ? "NULL"
                                        : quoteElement(
                                                TextFormat.format(element, value, context),
                                                element.kind().delimiter()));
        return array.dimensions().stream().allMatch(dimension -> dimension.lower() == 1)
                ? body
                : bounds(array) + "=" + body;
    }

    /// The subscripts of all dimensions, such as `[1:2][0:4]`.
    public static String bounds(ArrayValue array) {
        return array.dimensions().stream()
                .map(dimension -> "[" + dimension.lower() + ":" + dimension.upper() + "]")
                .collect(Collectors.joining());
    }

    /// Lists the elements with commas between them and one level of brackets for each dimension.
    public static String nest(
            ArrayValue array, char open, char close, Function<@Nullable Object, String> printer) {
        return nest(array, open, ',', close, printer);
    }

    private static String nest(
            ArrayValue array,
            char open,
            char delimiter,
            char close,
            Function<@Nullable Object, String> printer) {
        int depth = Math.max(1, array.dimensions().size());
        var out = new StringBuilder().repeat(open, depth);
        for (int i = 0; i < array.size(); i++) {
            if (i > 0) {
                int ended = dimensionsEndingBefore(array, i);
                out.repeat(close, ended).append(delimiter).repeat(open, ended);
            }
            ValueLimits.checkLength(out.append(printer.apply(array.elements().get(i))).length());
        }
        return out.repeat(close, depth).toString();
    }

    static String vector(ArrayValue vector) {
        var out = new StringJoiner(" ");
        for (Object element : vector.elements()) out.add(String.valueOf(element));
        return out.toString();
    }

    static String record(RecordValue row, TypeContext context) {
        var out = new StringJoiner(",", "(", ")");
        for (int i = 0; i < row.fields().size(); i++) {
            Object value = row.values().get(i);
            out.add(
                    value == null
                            ? ""
                            : quoteField(
                                    TextFormat.format(row.fields().get(i).type(), value, context)));
            ValueLimits.checkLength(out.length());
        }
        return out.toString();
    }

    private static int dimensionsEndingBefore(ArrayValue array, int index) {
        int ended = 0;
        int stride = 1;
        for (ArrayValue.Dimension dimension : array.dimensions().reversed()) {
            stride *= dimension.length();
            if (index % stride == 0) ended++;
        }
        return ended;
    }

    private static String quoteElement(String text, char delimiter) {
        if (!needsQuotes(text, "{}\"\\" + delimiter) && !text.equalsIgnoreCase("null")) return text;
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private static String quoteField(String text) {
        if (!needsQuotes(text, "(),\"\\")) return text;
        return '"' + text.replace("\\", "\\\\").replace("\"", "\"\"") + '"';
    }

    private static boolean needsQuotes(String text, String special) {
        return text.isEmpty()
                || text.chars().anyMatch(c -> Texts.isSpace(c) || special.indexOf(c) >= 0);
    }
}
