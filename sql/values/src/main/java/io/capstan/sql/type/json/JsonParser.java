package io.capstan.sql.type.json;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.number.Numerics;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads JSON text (RFC 8259).
public final class JsonParser {
    private static final Pattern NUMBER =
            Pattern.compile("-?(?:0|[1-9]\\d*+)(?:\\.\\d++)?(?:[eE][+-]?\\d++)?");

    private final String text;
    private final @Nullable List<Map.Entry<String, String>> children;
    private int at;
    private long bytes;

    /// Keys are decoded for `json` too.
    private boolean inKey;

    private JsonParser(String text, @Nullable List<Map.Entry<String, String>> children) {
        this.text = text;
        this.children = children;
    }

    public static Json parse(String text) {
        return new JsonParser(text, null).document();
    }

    /// The type `json` keeps its text, so it also takes escapes and numbers that `jsonb` cannot
    /// hold.
    public static String validate(String text) {
        children(text);
        return text;
    }

    /// The members of an object, or the items of an array with empty keys, exactly as they are
    /// written. The type `json` keeps spacing, order and duplicates.
    public static List<Map.Entry<String, String>> children(String text) {
        var children = new ArrayList<Map.Entry<String, String>>();
        new JsonParser(text, children).document();
        return children;
    }

    private Json document() {
        Json json = value(0);
        skipSpaces();
        require(at == text.length(), "the end of the input");
        return json;
    }

    private Json value(int depth) {
        JsonSize.check(depth, bytes);
        Json json = accept("{") ? object(depth + 1) : accept("[") ? array(depth + 1) : scalar();
        bytes += json.isScalar() ? json.sizeBytes() : Json.NODE_BYTES;
        return json;
    }

    private Json scalar() {
        if (accept("\"")) return new Json.Text(restOfString());
        if (accept("true")) return new Json.Bool(true);
        if (accept("false")) return new Json.Bool(false);
        if (accept("null")) return new Json.Null();
        Matcher number = NUMBER.matcher(text).region(at, text.length());
        require(number.lookingAt(), "a JSON value");
        at = number.end();
        return new Json.Numeric(
                children == null ? Numerics.parseDecimal(number.group()) : BigDecimal.ZERO);
    }

    private Json object(int depth) {
        var members = new LinkedHashMap<String, Json>();
        while (!accept("}")) {
            require(members.isEmpty() || accept(","), "\",\" or \"}\"");
            require(accept("\""), "a string");
            inKey = true;
            String key = restOfString();
            inKey = false;
            require(accept(":"), "\":\"");
            members.put(key, child(key, depth));
        }
        return new JsonObject(members);
    }

    private Json array(int depth) {
        var items = new ArrayList<Json>();
        while (!accept("]")) {
            require(items.isEmpty() || accept(","), "\",\" or \"]\"");
            items.add(child("", depth));
        }
        return new JsonArray(items);
    }

    private Json child(String key, int depth) {
        skipSpaces();
        int start = at;
        Json json = value(depth);
        if (children != null && depth == 1) children.add(Map.entry(key, text.substring(start, at)));
        return json;
    }

    private String restOfString() {
        var out = new StringBuilder();
        for (char c = next(); c != '"'; c = next()) {
            require(c >= ' ', "an escape instead of a control character");
            if (c == '\\') out.appendCodePoint(escape());
            else out.append(c);
        }
        return out.toString();
    }

    private int escape() {
        char letter = next();
        if (letter == '/') return letter;
        if (letter == 'u') return unicodeEscape();
        int index = JsonText.ESCAPE_LETTERS.indexOf(letter);
        require(index >= 0, "an escape sequence");
        return JsonText.ESCAPED.charAt(index);
    }

    private int unicodeEscape() {
        char first = codeUnit();
        if (children != null && !inKey) return first;
        if (first == 0)
            throw new SqlException(
                            SqlState.UNTRANSLATABLE_CHARACTER,
                            "unsupported Unicode escape sequence")
                    .withDetail("Text cannot contain the character with code zero.");
        if (!Character.isSurrogate(first)) return first;
        require(next() == '\\' && next() == 'u', "a surrogate pair");
        char second = codeUnit();
        require(Character.isSurrogatePair(first, second), "a surrogate pair");
        return Character.toCodePoint(first, second);
    }

    private char codeUnit() {
        for (int i = 0; i < 4; i++)
            require(HexFormat.isHexDigit(next()), "four hexadecimal digits");
        return (char) HexFormat.fromHexDigits(text, at - 4, at);
    }

    private char next() {
        require(at < text.length(), "the rest of the string");
        return text.charAt(at++);
    }

    private boolean accept(String token) {
        skipSpaces();
        if (!text.startsWith(token, at)) return false;
        at += token.length();
        return true;
    }

    private void skipSpaces() {
        while (at < text.length() && " \t\n\r".indexOf(text.charAt(at)) >= 0) at++;
    }

    private void require(boolean found, String expected) {
        if (!found)
            throw new SqlException(
                            SqlState.INVALID_TEXT_REPRESENTATION,
                            "invalid input syntax for type json")
                    .withDetail("Expected " + expected + " near character " + (at + 1) + ".");
    }
}
