package io.capstan.sql.search;

import static io.capstan.sql.search.Characters.NONE;

import org.jspecify.annotations.Nullable;

/// Recognizes the longest file name that continues at an offset, and returns its end.
final class FileNames {
    /// What has just been read.
    private enum After {
        SLASH,
        TILDE,
        LEADING_DOT,
        SLASH_AND_DOT,
        TWO_DOTS,
        NAME,
        NAME_AND_DOT
    }

    private FileNames() {}

    /// A token that begins with `/`, `~` or `.`.
    static int atStart(Characters in, int offset) {
        return switch (in.at(offset)) {
            case '/' -> scan(in, offset + 1, After.SLASH);
            case '~' -> scan(in, offset + 1, After.TILDE);
            default -> scan(in, offset + 1, After.LEADING_DOT);
        };
    }

    /// A word that a `/` or `.` follows at the offset.
    static int afterWord(Characters in, int offset) {
        int c = in.at(offset);
        if (c != '/' && c != '.') return NONE;
        return scan(in, offset + 1, c == '/' ? After.SLASH : After.NAME_AND_DOT);
    }

    private static int scan(Characters in, int from, After first) {
        int end = NONE;
        After state = first;
        for (int at = from; state != null; at++) {
            int c = in.at(at);
            if (state == After.NAME
                    || (state == After.TWO_DOTS
                            && (c == NONE || c == '/' || Characters.isSpace(c)))) end = at;
            state = next(state, c);
        }
        return end;
    }

    private static @Nullable After next(After state, int c) {
        if (Characters.isAsciiLetterOrDigit(c) || c == '_')
            return state == After.LEADING_DOT || state == After.TWO_DOTS ? null : After.NAME;
        return switch (c) {
            case '/' -> state == After.SLASH || state == After.NAME_AND_DOT ? null : After.SLASH;
            case '-' -> state == After.NAME ? After.NAME : null;
            case '~' -> state == After.SLASH ? After.TILDE : null;
            case '.' ->
                    switch (state) {
                        case SLASH -> After.SLASH_AND_DOT;
                        case LEADING_DOT, SLASH_AND_DOT -> After.TWO_DOTS;
                        case NAME -> After.NAME_AND_DOT;
                        case TILDE, TWO_DOTS, NAME_AND_DOT -> null;
                    };
            default -> null;
        };
    }
}
