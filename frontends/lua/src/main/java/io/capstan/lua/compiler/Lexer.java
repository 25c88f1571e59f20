package io.capstan.lua.compiler;

import static io.capstan.lua.value.Nil.NIL;

import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Numerals;
import java.util.List;

/// Splits source text into tokens. Lua 5.1 reference manual 2.1.
final class Lexer {
    private static final int END = -1;
    private static final List<String> LONG_SYMBOLS = List.of("...", "..", "==", "~=", "<=", ">=");

    private final String source;
    private final String chunkName;
    private final Budget budget;
    private int at;
    private int start;
    private int line = 1;

    Lexer(String source, String chunkName, Budget budget) {
        this.source = source;
        this.chunkName = chunkName;
        this.budget = budget;
    }

    Token next() {
        skipSpaceAndComments();
        start = at;
        int c = peek(0);
        if (c == END) return new Token(Token.Kind.SYMBOL, Token.END, NIL, line);
        if (isDigit(c) || (c == '.' && isDigit(peek(1)))) return number();
        if (isLetter(c)) return word();
        if (c == '"' || c == '\'') return token(Token.Kind.STRING, quoted(c));
        if (c == '[' && bracketLevel('[') >= 0)
            return token(Token.Kind.STRING, bracketed("string"));
        if (c == '[' && peek(1) == '=') throw error("invalid long string delimiter", "[=");
        return symbol();
    }

    LuaError error(String message, int errorLine) {
        return LuaError.of(chunkName + ":" + errorLine + ": " + message);
    }

    private LuaError error(String message, String near) {
        return error(message + " near '" + near + "'", line);
    }

    private void skipSpaceAndComments() {
        while (true) {
            if (isNewline(peek(0))) newline();
            else if (Numerals.isSpace(peek(0))) at++;
            else if (peek(0) == '-' && peek(1) == '-') comment();
            else return;
        }
    }

    private void comment() {
        at += 2;
        if (bracketLevel('[') >= 0) bracketed("comment");
        else while (peek(0) != END && !isNewline(peek(0))) at++;
    }

    private Token symbol() {
        for (String symbol : LONG_SYMBOLS) {
            if (source.startsWith(symbol, at)) {
                at += symbol.length();
                return token(Token.Kind.SYMBOL, NIL);
            }
        }
        int c = source.charAt(at++);
        if (c < ' ' || c == 127) return new Token(Token.Kind.SYMBOL, "char(" + c + ")", NIL, line);
        return token(Token.Kind.SYMBOL, NIL);
    }

    private Token word() {
        while (isLetter(peek(0)) || isDigit(peek(0))) at++;
        String word = source.substring(start, at);
        return new Token(isKeyword(word) ? Token.Kind.SYMBOL : Token.Kind.NAME, word, NIL, line);
    }

    private static boolean isKeyword(String word) {
        return switch (word) {
            case "and", "break", "do", "else", "elseif", "end", "false", "for", "function", "if" ->
                    true;
            case "in", "local", "nil", "not", "or", "repeat", "return", "then", "true" -> true;
            case "until", "while" -> true;
            default -> false;
        };
    }

    private Token number() {
        while (isDigit(peek(0)) || peek(0) == '.') at++;
        if ((peek(0) == 'e' || peek(0) == 'E') && (peek(1) == '+' || peek(1) == '-')) at += 2;
        while (isLetter(peek(0)) || isDigit(peek(0))) at++;
        String text = source.substring(start, at);
        Double value = Numerals.parse(text, budget);
        if (value == null) throw error("malformed number", text);
        return token(Token.Kind.NUMBER, value);
    }

    private String quoted(int quote) {
        var text = new StringBuilder();
        at++;
        while (peek(0) != quote) {
            int c = peek(0);
            if (c == END) throw error("unfinished string", Token.END);
            if (isNewline(c)) throw error("unfinished string", source.substring(start, at));
            at++;
            text.append(c == '\\' ? escape() : (char) c);
        }
        at++;
        return text.toString();
    }

    private char escape() {
        int c = peek(0);
        if (c == END) throw error("unfinished string", Token.END);
        if (isNewline(c)) return newline();
        if (isDigit(c)) return decimalEscape();
        at++;
        int known = "abfnrtv".indexOf(c);
        return known < 0 ? (char) c : "\007\b\f\n\r\t\013".charAt(known);
    }

    private char decimalEscape() {
        int backslash = at - 1;
        int value = 0;
        for (int i = 0; i < 3 && isDigit(peek(0)); i++) {
            value = 10 * value + source.charAt(at++) - '0';
        }
        if (value > 255)
            throw error("escape sequence too large", source.substring(start, backslash));
        return (char) value;
    }

    /// The number of `=` in the long bracket that begins here, or -1 if none does.
    private int bracketLevel(char bracket) {
        if (peek(0) != bracket) return -1;
        int level = 0;
        while (peek(level + 1) == '=') level++;
        return peek(level + 1) == bracket ? level : -1;
    }

    private String bracketed(String what) {
        int level = bracketLevel('[');
        at += level + 2;
        if (isNewline(peek(0))) newline();
        var text = new StringBuilder();
        while (bracketLevel(']') != level) {
            if (peek(0) == END) throw error("unfinished long " + what, Token.END);
            text.append(isNewline(peek(0)) ? newline() : source.charAt(at++));
        }
        at += level + 2;
        return text.toString();
    }

    /// Consumes LF, CR, or both in either order.
    private char newline() {
        int first = source.charAt(at++);
        if (isNewline(peek(0)) && peek(0) != first) at++;
        line++;
        return '\n';
    }

    private Token token(Token.Kind kind, Object value) {
        return new Token(kind, source.substring(start, at), value, line);
    }

    private int peek(int offset) {
        return at + offset < source.length() ? source.charAt(at + offset) : END;
    }

    private static boolean isNewline(int c) {
        return c == '\n' || c == '\r';
    }

    private static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isLetter(int c) {
        return c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }
}
