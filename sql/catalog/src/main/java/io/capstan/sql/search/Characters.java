package io.capstan.sql.search;

import java.util.function.IntPredicate;

/// A document's text, and the classes of its characters. Offsets count UTF-16 units.
record Characters(String text) {
    /// Stands for the end of the text, and for a pattern that does not match.
    static final int NONE = -1;

    int at(int offset) {
        return offset < text.length() ? text.codePointAt(offset) : NONE;
    }

    /// The offset of the first character from `offset` on that is not in the class.
    int skip(int offset, IntPredicate inClass) {
        int end = offset;
        for (int c = at(end); c != NONE && inClass.test(c); c = at(end))
            end += Character.charCount(c);
        return end;
    }

    static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    static boolean isAsciiLetter(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }

    static boolean isAsciiLetterOrDigit(int c) {
        return isAsciiLetter(c) || isDigit(c);
    }

    static boolean isLetter(int c) {
        return c < 128 ? isAsciiLetter(c) : Character.isAlphabetic(c) || Character.isDigit(c);
    }

    static boolean isLetterOrDigit(int c) {
        return isLetter(c) || isDigit(c);
    }

    /// A character without a width of its own. It continues a word, but cannot begin one.
    static boolean isMark(int c) {
        if (c < 0x300) return false;
        int type = Character.getType(c);
        return type == Character.NON_SPACING_MARK
                || type == Character.ENCLOSING_MARK
                || type == Character.COMBINING_SPACING_MARK;
    }

    static boolean continuesWord(int c) {
        return isLetterOrDigit(c) || isMark(c);
    }

    static boolean isSpace(int c) {
        return c == ' ' || (c >= '\t' && c <= '\r') || (c > 127 && Character.isWhitespace(c));
    }

    static boolean isOneOf(int c, String characters) {
        return c != NONE && characters.indexOf(c) >= 0;
    }

    /// Each character on its own, without the rules of a language.
    static String lowerCase(String word) {
        var lower = new StringBuilder(word.length());
        for (int i = 0; i < word.length(); ) {
            int c = word.codePointAt(i);
            lower.appendCodePoint(Character.toLowerCase(c));
            i += Character.charCount(c);
        }
        return lower.toString();
    }
}
