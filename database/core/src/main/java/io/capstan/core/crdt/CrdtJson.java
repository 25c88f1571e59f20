package io.capstan.core.crdt;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Prints and parses a [CrdtValue] as JSON. Equal values have equal text.
final class CrdtJson {
    /// The only field of the object that stands for a [CrdtValue.Mixed].
    static final String MIXED = "$mixed";

    private static final String ESCAPED = "\"\\\n\r\t\b\f/";
    private static final String ESCAPES = "\"\\nrtbf/";

    private final String text;
    private int at;

    private CrdtJson(String text) {
        this.text = text;
    }

    static String print(CrdtValue value) {
        return switch (value) {
            case CrdtValue.Counter counter -> Long.toString(counter.value());
            case CrdtValue.Register register -> quote(register.text());
            case CrdtValue.Set set ->
                    set.elements().stream()
                            .map(CrdtJson::quote)
                            .collect(Collectors.joining(",", "[", "]"));
            case CrdtValue.Map map ->
                    map.fields().entrySet().stream()
                            .map(field -> quote(field.getKey()) + ":" + print(field.getValue()))
                            .collect(Collectors.joining(",", "{", "}"));
            case CrdtValue.Mixed mixed ->
                    mixed.values().stream()
                            .map(CrdtJson::print)
                            .collect(Collectors.joining(",", "{" + quote(MIXED) + ":[", "]}"));
        };
    }

    static String quote(String text) {
        StringBuilder out = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            int escape = each == '/' ? -1 : ESCAPED.indexOf(each);
            if (escape >= 0) out.append('\\').append(ESCAPES.charAt(escape));
            else if (each < ' ') out.append("\\u").append(HexFormat.of().toHexDigits(each));
            else out.append(each);
        }
        return out.append('"').toString();
    }

    static CrdtValue parse(String text) {
        CrdtJson json = new CrdtJson(text);
        CrdtValue value = json.value(0, true);
        json.skipBlanks();
        if (json.at < text.length()) throw json.expected("the end");
        return value;
    }

    private CrdtValue value(int depth, boolean mayBeMixed) {
        if (take('[')) return set();
        if (take('{')) return object(depth, mayBeMixed);
        return text.startsWith("\"", at) ? new CrdtValue.Register(string()) : counter();
    }

    private CrdtValue counter() {
        int from = at;
        while (at < text.length() && "-0123456789".indexOf(text.charAt(at)) >= 0) at++;
        try {
            return new CrdtValue.Counter(Long.parseLong(text, from, at, 10));
        } catch (NumberFormatException e) {
            at = from;
            throw expected("an integer of 64 bits, a string, an array or an object");
        }
    }

    private CrdtValue set() {
        TreeSet<String> elements = new TreeSet<>();
        do {
            elements.add(string());
        } while (take(','));
        require(']');
        return new CrdtValue.Set(elements);
    }

    private CrdtValue object(int depth, boolean mayBeMixed) {
        Map<String, CrdtValue> fields = new TreeMap<>();
        do {
            String name = string();
            require(':');
            if (name.equals(MIXED) && fields.isEmpty() && mayBeMixed) return mixed(depth);
            if (depth == CrdtLimits.MAX_DEPTH)
                throw expected("at most " + CrdtLimits.MAX_DEPTH + " maps within each other");
            if (name.equals(MIXED) || fields.put(name, value(depth + 1, true)) != null)
                throw expected("another field than " + quote(name));
        } while (take(','));
        require('}');
        return new CrdtValue.Map(new TreeMap<>(fields));
    }

    private CrdtValue mixed(int depth) {
        List<CrdtValue> values = new ArrayList<>();
        require('[');
        do {
            values.add(value(depth, false));
        } while (take(','));
        require(']');
        require('}');
        return new CrdtValue.Mixed(values);
    }

    private String string() {
        if (!take('"')) throw expected("a string");
        StringBuilder out = new StringBuilder();
        for (char each = next(); each != '"'; each = next())
            out.append(each == '\\' ? escaped() : each);
        return out.toString();
    }

    private char escaped() {
        char kind = next();
        if (ESCAPES.indexOf(kind) >= 0) return ESCAPED.charAt(ESCAPES.indexOf(kind));
        String digits = text.substring(at, Math.min(at + 4, text.length()));
        if (kind != 'u' || !digits.matches("[0-9a-fA-F]{4}")) throw expected("an escape of JSON");
        at += 4;
        return (char) HexFormat.fromHexDigits(digits);
    }

    private char next() {
        if (at == text.length()) throw expected("the end of the string");
        return text.charAt(at++);
    }

    private void require(char wanted) {
        if (!take(wanted)) throw expected("'" + wanted + "'");
    }

    private boolean take(char wanted) {
        skipBlanks();
        if (at == text.length() || text.charAt(at) != wanted) return false;
        at++;
        return true;
    }

    private void skipBlanks() {
        while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) at++;
    }

    private IllegalArgumentException expected(String what) {
        return new IllegalArgumentException("expected " + what + " at character " + (at + 1));
    }
}
