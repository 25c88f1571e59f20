package io.capstan.lua.codec;

import static io.capstan.lua.value.Nil.NIL;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Numerals;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.TextBuffer;
import io.capstan.lua.value.Userdata;

/// Reads one JSON text. Null becomes `cjson.null`, and the bytes of strings pass unchecked.
final class JsonDecoder {
    /// The names are those of the error messages.
    private enum Kind {
        T_OBJ_BEGIN,
        T_OBJ_END,
        T_ARR_BEGIN,
        T_ARR_END,
        T_COLON,
        T_COMMA,
        T_STRING,
        T_NUMBER,
        T_BOOLEAN,
        T_NULL,
        T_END,
        /// The value says what is wrong.
        INVALID
    }

    private final String text;
    private final JsonSettings settings;
    private final Budget budget;
    private int at;

    // The current token.
    private Kind kind = Kind.T_END;
    private Object value = NIL;
    private int start;

    JsonDecoder(String text, JsonSettings settings, Budget budget) {
        this.text = text;
        this.settings = settings;
        this.budget = budget;
    }

    Object decode() {
        budget.steps(text.length() / 4);
        if (text.length() >= 2 && (text.charAt(0) == 0 || text.charAt(1) == 0)) {
            throw LuaError.library("JSON parser does not support UTF-16 or UTF-32");
        }
        advance();
        Object result = value(1);
        if (advance() != Kind.T_END) throw expected("the end");
        return result;
    }

    private Object value(int depth) {
        return switch (kind) {
            case T_STRING, T_NUMBER, T_BOOLEAN, T_NULL -> value;
            case T_OBJ_BEGIN -> object(depth);
            case T_ARR_BEGIN -> array(depth);
            case T_OBJ_END, T_ARR_END, T_COLON, T_COMMA, T_END, INVALID -> throw expected("value");
        };
    }

    private Table object(int depth) {
        Table table = open(depth);
        if (advance() == Kind.T_OBJ_END) return table;
        while (true) {
            if (kind != Kind.T_STRING) throw expected("object key string");
            Object key = value;
            if (advance() != Kind.T_COLON) throw expected("colon");
            advance();
            table.set(key, value(depth + 1), budget);
            if (advance() == Kind.T_OBJ_END) return table;
            if (kind != Kind.T_COMMA) throw expected("comma or object end");
            advance();
        }
    }

    private Table array(int depth) {
        Table table = open(depth);
        if (advance() == Kind.T_ARR_END) return table;
        for (int index = 1; ; index++) {
            table.setAt(index, value(depth + 1), budget);
            if (advance() == Kind.T_ARR_END) return table;
            if (kind != Kind.T_COMMA) throw expected("comma or array end");
            advance();
        }
    }

    private Table open(int depth) {
        if (depth > settings.decodeDepth) {
            throw LuaError.library(
                    "Found too many nested data structures (" + depth + ") at character " + at);
        }
        return new Table(budget);
    }

    private LuaError expected(String what) {
        Object found = kind == Kind.INVALID ? value : kind;
        return LuaError.library(
                "Expected " + what + " but found " + found + " at character " + (start + 1));
    }

    private Kind advance() {
        budget.steps(2);
        while (peek(0) == ' ' || peek(0) == '\t' || peek(0) == '\n' || peek(0) == '\r') at++;
        start = at;
        kind =
                switch (peek(0)) {
                    case 0 -> Kind.T_END;
                    case '{' -> token(Kind.T_OBJ_BEGIN, NIL, 1);
                    case '}' -> token(Kind.T_OBJ_END, NIL, 1);
                    case '[' -> token(Kind.T_ARR_BEGIN, NIL, 1);
                    case ']' -> token(Kind.T_ARR_END, NIL, 1);
                    case ':' -> token(Kind.T_COLON, NIL, 1);
                    case ',' -> token(Kind.T_COMMA, NIL, 1);
                    case '"' -> string();
                    default -> word();
                };
        return kind;
    }

    private Kind word() {
        if (text.startsWith("true", at)) return token(Kind.T_BOOLEAN, true, 4);
        if (text.startsWith("false", at)) return token(Kind.T_BOOLEAN, false, 5);
        if (text.startsWith("null", at)) return token(Kind.T_NULL, Userdata.NULL, 4);
        boolean numeric = peek(0) == '-' || Numerals.digit(peek(0), 10) >= 0;
        int end = peek(0) == '.' ? at : Numerals.end(text, at);
        Double number = Numerals.parse(text.substring(at, end), budget);
        if (number == null || !(settings.decodesInvalidNumbers || isStandardNumber())) {
            return invalid(numeric ? "invalid number" : "invalid token");
        }
        return token(Kind.T_NUMBER, number, end - at);
    }

    /// JSON has no plus sign, leading zeros, hexadecimal numbers, infinity or NaN.
    private boolean isStandardNumber() {
        int first = peek(0) == '-' ? 1 : 0;
        if (peek(first) != '0') return Numerals.digit(peek(first), 10) >= 0;
        char second = peek(first + 1);
        return second != 'x' && second != 'X' && Numerals.digit(second, 10) < 0;
    }

    private Kind string() {
        var out = new TextBuffer(budget);
        int copied = ++at;
        while (peek(0) != '"') {
            if (peek(0) == 0) return invalid("unexpected end of string");
            if (peek(0) != '\\') {
                at++;
                continue;
            }
            budget.steps(4);
            out.append(text, copied, at);
            int known = "\"\\/bfnrt".indexOf(peek(1));
            if (known >= 0) {
                out.append("\"\\/\b\f\n\r\t".charAt(known));
                at += 2;
            } else if (peek(1) != 'u') {
                return invalid("invalid escape code");
            } else if (!unicodeEscape(out)) {
                return invalid("invalid unicode escape code");
            }
            copied = at;
        }
        return token(Kind.T_STRING, out.append(text, copied, at).toString(), 1);
    }

    /// Appends the UTF-8 of one escape, or of two that are a surrogate pair.
    private boolean unicodeEscape(TextBuffer out) {
        int codePoint = codeUnit(0);
        if (codePoint < 0 || Character.isLowSurrogate((char) codePoint)) return false;
        if (Character.isHighSurrogate((char) codePoint)) {
            int low = codeUnit(6);
            if (low < 0 || !Character.isLowSurrogate((char) low)) return false;
            codePoint = Character.toCodePoint((char) codePoint, (char) low);
        }
        at += 6 * Character.charCount(codePoint);
        for (byte b : Character.toString(codePoint).getBytes(UTF_8)) {
            out.append((char) (b & 0xFF));
        }
        return true;
    }

    private int codeUnit(int offset) {
        if (peek(offset) != '\\' || peek(offset + 1) != 'u') return -1;
        int unit = 0;
        for (int i = 2; i < 6; i++) {
            int digit = Numerals.digit(peek(offset + i), 16);
            if (digit < 0) return -1;
            unit = 16 * unit + digit;
        }
        return unit;
    }

    private Kind token(Kind found, Object content, int length) {
        value = content;
        at += length;
        return found;
    }

    private Kind invalid(String problem) {
        start = at;
        return token(Kind.INVALID, problem, 0);
    }

    private char peek(int offset) {
        return at + offset < text.length() ? text.charAt(at + offset) : '\0';
    }
}
