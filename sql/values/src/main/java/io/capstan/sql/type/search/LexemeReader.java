package io.capstan.sql.type.search;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;

/// A position in the text of a `tsvector` or `tsquery`. Both quote their words alike.
final class LexemeReader {
    static final int END = -1;

    final String text;
    int at;
    private final String typeName;

    LexemeReader(String text, String typeName) {
        this.text = text;
        this.typeName = typeName;
    }

    int peek() {
        return at < text.length() ? text.charAt(at) : END;
    }

    boolean accept(char expected) {
        if (peek() != expected) return false;
        at++;
        return true;
    }

    /// Skips white space, and tells whether anything follows.
    boolean hasMore() {
        while (isSpace(peek())) at++;
        return at < text.length();
    }

    boolean atDigit() {
        return peek() >= '0' && peek() <= '9';
    }

    int number() {
        long value = 0;
        while (atDigit()) value = Math.min(value * 10 + text.charAt(at++) - '0', Integer.MAX_VALUE);
        return (int) value;
    }

    /// Reads a word in quotes, or one that ends before a space or one of the `delimiters`.
    String word(String delimiters) {
        var word = new StringBuilder();
        if (accept('\'')) {
            while (!accept('\'') || peek() == '\'') word.append(character());
        } else {
            do word.append(character());
            while (!endsWord(delimiters));
        }
        if (word.isEmpty()) throw syntaxError();
        return word.toString();
    }

    boolean endsWord(String delimiters) {
        return peek() == END || isSpace(peek()) || delimiters.indexOf(peek()) >= 0;
    }

    private char character() {
        if (peek() == END) throw syntaxError();
        if (accept('\\') && peek() == END) throw error("there is no escaped character");
        return text.charAt(at++);
    }

    SqlException syntaxError() {
        return error("syntax error in " + typeName);
    }

    SqlException error(String problem) {
        return new SqlException(SqlState.SYNTAX_ERROR, problem + ": \"" + text + '"');
    }

    static boolean isSpace(int c) {
        return c == ' ' || (c >= '\t' && c <= '\r') || (c > 127 && Character.isWhitespace(c));
    }

    static StringBuilder quote(StringBuilder out, Bytes word) {
        return out.append('\'')
                .append(word.utf8().replace("\\", "\\\\").replace("'", "''"))
                .append('\'');
    }
}
