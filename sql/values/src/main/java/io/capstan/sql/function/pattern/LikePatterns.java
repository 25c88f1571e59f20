package io.capstan.sql.function.pattern;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.Texts;
import io.capstan.sql.type.TypeContext;

/// Matches `LIKE` patterns, and rewrites the `ESCAPE` clause and `SIMILAR TO` patterns.
final class LikePatterns {
    private static final int STEPS_BETWEEN_INTERRUPT_CHECKS = 1 << 14;

    private LikePatterns() {}

    /// After a mismatch only the last `%` needs to take one more character, so there is no
    /// recursion.
    static boolean matches(String text, String pattern, TypeContext context) {
        int inText = 0;
        int inPattern = 0;
        int retryText = 0;
        int retryPattern = -1;
        for (int step = 1; inText < text.length(); step++) {
            if (step % STEPS_BETWEEN_INTERRUPT_CHECKS == 0) context.checkInterrupt();
            int next = inPattern < pattern.length() ? pattern.charAt(inPattern++) : -1;
            if (next == '%') {
                if (inPattern == pattern.length()) return true;
                retryText = inText;
                retryPattern = inPattern;
            } else if (next == '_') {
                inText += Character.charCount(text.codePointAt(inText));
            } else if (text.charAt(inText)
                    == (next == '\\' ? escaped(pattern, inPattern++) : next)) {
                inText++;
            } else if (retryPattern < 0) {
                return false;
            } else {
                retryText += Character.charCount(text.codePointAt(retryText));
                inText = retryText;
                inPattern = retryPattern;
            }
        }
        while (pattern.startsWith("%", inPattern)) inPattern++;
        return inPattern == pattern.length();
    }

    /// The same pattern with the backslash as its escape character.
    static String withBackslashes(String pattern, String escape) {
        if (Texts.length(escape) > 1)
            throw new SqlException(SqlState.INVALID_ESCAPE_SEQUENCE, "invalid escape string");
        var out = new StringBuilder();
        for (var characters = pattern.codePoints().iterator(); characters.hasNext(); ) {
            int c = characters.nextInt();
            boolean isEscape = escape.indexOf(c) >= 0;
            if (isEscape || c == '\\') out.append('\\');
            if (!isEscape) out.appendCodePoint(c);
            else if (characters.hasNext()) out.appendCodePoint(characters.nextInt());
        }
        return out.toString();
    }

    static String similarToRegex(String pattern, String escape) {
        var out = new StringBuilder("^(?:");
        boolean inBrackets = false;
        int separators = 0;
        for (var characters = withBackslashes(pattern, escape).codePoints().iterator();
                characters.hasNext(); ) {
            int c = characters.nextInt();
            if (c != '\\') out.append(inBrackets ? Character.toString(c) : similarToRegex(c));
            else if (characters.hasNext()) {
                int escaped = characters.nextInt();
                out.append(
                        escaped == '"' && !inBrackets
                                ? separator(separators++)
                                : "\\" + Character.toString(escaped));
            }
            inBrackets = inBrackets ? c != ']' : c == '[';
        }
        return out.append(")$").toString();
    }

    private static String similarToRegex(int c) {
        return switch (c) {
            case '%' -> ".*";
            case '_' -> ".";
            case '(' -> "(?:";
            case '.', '^', '$' -> "\\" + (char) c;
            default -> Character.toString(c);
        };
    }

    /// `SUBSTRING` gives the part between two separators. What comes before it is as short as can
    /// be.
    private static String separator(int earlier) {
        if (earlier > 1)
            throw new SqlException(
                    SqlState.INVALID_USE_OF_ESCAPE_CHARACTER,
                    "SQL regular expression may not contain more than two escape-double-quote separators");
        return earlier == 0 ? "){1,1}?(" : "){1,1}(?:";
    }

    private static char escaped(String pattern, int at) {
        if (at == pattern.length())
            throw new SqlException(
                    SqlState.INVALID_ESCAPE_SEQUENCE,
                    "LIKE pattern must not end with escape character");
        return pattern.charAt(at);
    }
}
