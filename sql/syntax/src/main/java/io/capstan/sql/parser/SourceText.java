package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;

/// The text being split into tokens, and how far that has got.
final class SourceText {
    private final String text;
    private int index;
    private int countedIndex;
    private int countedCodePoints;

    SourceText(String text) {
        this.text = text;
    }

    int index() {
        return index;
    }

    boolean atEnd() {
        return index >= text.length();
    }

    /// The character that lies `distance` ahead, or NUL beyond the end.
    char peek(int distance) {
        return index + distance < text.length() ? text.charAt(index + distance) : '\0';
    }

    char next() {
        return text.charAt(index++);
    }

    void moveTo(int newIndex) {
        index = newIndex;
    }

    void skip(int count) {
        index += count;
    }

    boolean at(String prefix) {
        return text.startsWith(prefix, index);
    }

    boolean accept(String prefix) {
        boolean found = at(prefix);
        if (found) {
            index += prefix.length();
        }
        return found;
    }

    /// Skips blanks and `--` comments.
    void skipBlanks() {
        while (true) {
            switch (peek(0)) {
                case ' ', '\t', '\n', '\r', '\f' -> index++;
                default -> {
                    if (!at("--")) {
                        return;
                    }
                    while (!atEnd() && peek(0) != '\n' && peek(0) != '\r') {
                        index++;
                    }
                }
            }
        }
    }

    void skipWord() {
        int end = index;
        for (; end < text.length(); end++) {
            char c = text.charAt(end);
            if (!isLetter(c) && !isDigit(c) && c != '$') break;
        }
        index = end;
    }

    String since(int start) {
        return text.substring(start, index);
    }

    /// The position of an index. Counting resumes at the last index asked for, to stay linear.
    int position(int at) {
        countedCodePoints +=
                at >= countedIndex
                        ? text.codePointCount(countedIndex, at)
                        : -text.codePointCount(at, countedIndex);
        countedIndex = at;
        return countedCodePoints + 1;
    }

    /// An error about the text from `start` to the current index.
    SqlException error(String problem, int start) {
        return new SqlException(
                        SqlState.SYNTAX_ERROR, problem + " at or near \"" + since(start) + '"')
                .at(position(start));
    }

    static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    static boolean isLetter(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c >= 0x80;
    }
}
