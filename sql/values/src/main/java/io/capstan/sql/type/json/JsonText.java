package io.capstan.sql.type.json;

import java.math.BigDecimal;
import java.util.Collection;
import java.util.HexFormat;
import java.util.function.Consumer;

/// Prints JSON with the spacing of `jsonb`.
public final class JsonText {
    static final String ESCAPED = "\"\\\b\f\n\r\t";
    static final String ESCAPE_LETTERS = "\"\\bfnrt";
    private static final int INDENT = 4;

    private final StringBuilder out = new StringBuilder();
    private final boolean pretty;

    private JsonText(boolean pretty) {
        this.pretty = pretty;
    }

    public static String format(Json json) {
        return new JsonText(false).value(json, 0).toString();
    }

    public static String pretty(Json json) {
        return new JsonText(true).value(json, 0).toString();
    }

    public static String quote(String text) {
        return new JsonText(false).string(text).toString();
    }

    private StringBuilder value(Json json, int depth) {
        JsonSize.check(depth, out.length());
        return switch (json) {
            case Json.Null _ -> out.append("null");
            case Json.Bool(boolean value) -> out.append(value);
            case Json.Numeric(BigDecimal value) -> out.append(value.toPlainString());
            case Json.Text(String value) -> string(value);
            case JsonArray array ->
                    list('[', ']', depth, array.items(), item -> value(item, depth + 1));
            case JsonObject object ->
                    list(
                            '{',
                            '}',
                            depth,
                            object.members().entrySet(),
                            member -> {
                                string(member.getKey()).append(": ");
                                value(member.getValue(), depth + 1);
                            });
        };
    }

    private <T> StringBuilder list(
            char open, char close, int depth, Collection<T> items, Consumer<T> printer) {
        int start = out.append(open).length();
        for (T item : items) {
            if (out.length() > start) out.append(pretty ? "," : ", ");
            newLine(depth + 1);
            printer.accept(item);
        }
        newLine(depth);
        return out.append(close);
    }

    private void newLine(int depth) {
        if (pretty) out.append('\n').repeat(' ', depth * INDENT);
    }

    private StringBuilder string(String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= ' ' && c != '"' && c != '\\') out.append(c);
            else if (ESCAPED.indexOf(c) >= 0)
                out.append('\\').append(ESCAPE_LETTERS.charAt(ESCAPED.indexOf(c)));
            else
                JsonSize.check(0, out.append("\\u").append(HexFormat.of().toHexDigits(c)).length());
        }
        return out.append('"');
    }
}
