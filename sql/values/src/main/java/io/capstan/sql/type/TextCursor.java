package io.capstan.sql.type;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.function.IntPredicate;

/// A place in the text of a value that is being read.
final class TextCursor {
    private final String type;
    private final String text;
    private int offset;

    TextCursor(String type, String text) {
        this.type = type;
        this.text = text;
    }

    boolean atEnd() {
        return offset == text.length();
    }

    boolean at(IntPredicate test) {
        return !atEnd() && test.test(text.codePointAt(offset));
    }

    int next() {
        if (atEnd()) throw error();
        int next = text.codePointAt(offset);
        offset += Character.charCount(next);
        return next;
    }

    boolean accept(String expected) {
        if (!text.startsWith(expected, offset)) return false;
        offset += expected.length();
        return true;
    }

    void expect(String expected) {
        if (!accept(expected)) throw error();
    }

    void expectEnd() {
        if (!atEnd()) throw error();
    }

    String takeWhile(IntPredicate test) {
        int start = offset;
        while (at(test)) next();
        return text.substring(start, offset);
    }

    TextCursor skipSpaces() {
        while (at(Texts::isSpace)) next();
        return this;
    }

    SqlException error() {
        return new SqlException(
                SqlState.SYNTAX_ERROR,
                type
                        + " syntax error at "
                        + (atEnd()
                                ? "the end"
                                : "character " + (text.codePointCount(0, offset) + 1)));
    }
}
