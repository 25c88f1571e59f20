package io.capstan.sql.type.jsonpath;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Splits the text of a JSON path into tokens, one at a time.
final class PathLexer {
    /// The sorts of tokens.
    enum Kind {
        SYMBOL,
        WORD,
        STRING,
        VARIABLE,
        NUMBER,
        END
    }

    private static final String SPECIAL = "?%$.[]{}()|&!=<>@#,*:-+/";
    private static final String BLANKS = " \t\n\r\f";
    private static final List<String> PAIRS =
            List.of("&&", "||", "**", "<=", ">=", "==", "!=", "<>");
    private static final Pattern NUMBER =
            Pattern.compile("(?:(?:0|[1-9]\\d*+)(?:\\.\\d*+)?|\\.\\d++)(?:[eE][+-]?\\d++)?");
    private static final Pattern CODE =
            Pattern.compile("x(\\p{XDigit}{2})|u(\\p{XDigit}{4})|u\\{(\\p{XDigit}{1,6})}");

    private final String text;
    private int at;
    private int start;
    Kind kind = Kind.END;
    String value = "";

    PathLexer(String text) {
        this.text = text;
        advance();
    }

    /// Returns the value of the present token, and reads the next.
    String advance() {
        String passed = value;
        skipBlanks();
        start = at;
        Matcher number = NUMBER.matcher(text).region(at, text.length());
        if (at == text.length()) set(Kind.END, "");
        else if (number.lookingAt()) readNumber(number);
        else if (accept("\"")) set(Kind.STRING, restOfString());
        else if (accept("$\"")) set(Kind.VARIABLE, restOfString());
        else if (text.charAt(at) == '$' && isWordPart(at + 1)) set(Kind.VARIABLE, word(at + 1));
        else if (SPECIAL.indexOf(text.charAt(at)) < 0) set(Kind.WORD, word(at));
        else set(Kind.SYMBOL, symbol());
        return passed;
    }

    SqlException error(String problem) {
        return new SqlException(
                SqlState.SYNTAX_ERROR,
                problem
                        + (start == at
                                ? " at end"
                                : " at or near \"" + text.substring(start, at) + "\"")
                        + " of jsonpath input");
    }

    private void set(Kind newKind, String newValue) {
        kind = newKind;
        value = newValue;
    }

    private String symbol() {
        for (String pair : PAIRS) {
            if (accept(pair)) return pair.equals("<>") ? "!=" : pair;
        }
        return String.valueOf(text.charAt(at++));
    }

    private void readNumber(Matcher number) {
        at = number.end();
        if (isWordPart(at)) {
            at++;
            throw error("trailing junk after numeric literal");
        }
        set(Kind.NUMBER, number.group());
    }

    private boolean isWordPart(int index) {
        return index < text.length() && (SPECIAL + BLANKS + "\\\"").indexOf(text.charAt(index)) < 0;
    }

    private String word(int from) {
        at = from;
        var out = new StringBuilder();
        while (isWordPart(at) || text.startsWith("\\", at)) readCharacter(out);
        return wellFormed(out);
    }

    private String restOfString() {
        var out = new StringBuilder();
        while (!accept("\"")) {
            if (at == text.length()) throw errorAtEnd("unexpected end of quoted string");
            readCharacter(out);
        }
        return wellFormed(out);
    }

    private void readCharacter(StringBuilder out) {
        if (!accept("\\")) {
            out.append(text.charAt(at++));
            return;
        }
        if (at == text.length()) throw errorAtEnd("unexpected end after backslash");
        char letter = text.charAt(at);
        if (letter == 'u' || letter == 'x') {
            out.appendCodePoint(code(letter));
            return;
        }
        int simple = "bfnrtv".indexOf(letter);
        out.append(simple < 0 ? letter : "\b\f\n\r\t\013".charAt(simple));
        at++;
    }

    private int code(char letter) {
        Matcher escape = CODE.matcher(text).region(at, text.length());
        if (!escape.lookingAt())
            throw error(
                    letter == 'u' ? "invalid unicode sequence" : "invalid hex character sequence");
        at = escape.end();
        int code = Integer.parseInt(escape.group().replaceAll("[ux{}]", ""), 16);
        if (code == 0)
            throw new SqlException(
                            SqlState.UNTRANSLATABLE_CHARACTER,
                            "unsupported Unicode escape sequence")
                    .withDetail("\\u0000 cannot be converted to text.");
        if (code > Character.MAX_CODE_POINT)
            throw new SqlException(SqlState.SYNTAX_ERROR, "invalid Unicode code point");
        return code;
    }

    private static String wellFormed(StringBuilder out) {
        if (out.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE))
            throw new SqlException(
                            SqlState.INVALID_TEXT_REPRESENTATION,
                            "invalid input syntax for type jsonpath")
                    .withDetail("Unicode low surrogate must follow a high surrogate.");
        return out.toString();
    }

    private void skipBlanks() {
        while (at < text.length()) {
            if (BLANKS.indexOf(text.charAt(at)) >= 0) at++;
            else if (!accept("/*")) return;
            else if (text.indexOf("*/", at) < 0) throw errorAtEnd("unexpected end of comment");
            else at = text.indexOf("*/", at) + 2;
        }
    }

    private SqlException errorAtEnd(String problem) {
        start = at;
        return error(problem);
    }

    private boolean accept(String token) {
        if (!text.startsWith(token, at)) return false;
        at += token.length();
        return true;
    }
}
