package io.capstan.sql.type.time;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;

/// A piece of the text of a date, a time or an interval, in lower case (PostgreSQL's manual, B.1).
record DateTimeToken(Kind kind, String text) {
    /// What a piece looks like. The parsers decide what it means.
    enum Kind {
        /// `12`, `1.5`.
        NUMBER,
        /// `1/8/1999`, `08-jan-99`, but also `europe/rome` and `040506-08`.
        DATE,
        /// `4:05:06.7`.
        TIME,
        /// `-08:00`, `+3`.
        SIGNED,
        /// `monday`, `-infinity`.
        WORD
    }

    private static final int MAX_TOKENS = 25;

    /// Empty if the text has foreign characters or too many pieces.
    static List<DateTimeToken> split(String text) {
        return new Scanner(text.toLowerCase(Locale.ROOT)).all();
    }

    static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    static boolean isLetter(int c) {
        return c >= 'a' && c <= 'z';
    }

    private static final class Scanner {
        private final String text;
        private int at;

        Scanner(String text) {
            this.text = text;
        }

        List<DateTimeToken> all() {
            var tokens = new ArrayList<DateTimeToken>();
            while (at < text.length()) {
                int start = at;
                char first = text.charAt(at++);
                if (first > '~'
                        || (first < ' ' && !Character.isWhitespace(first))
                        || tokens.size() > MAX_TOKENS) return List.of();
                if (first == '+' || first == '-') {
                    skip(Character::isWhitespace);
                    if (!isDigit(peek()) && !isLetter(peek())) return List.of();
                    tokens.add(signed(first));
                } else if (isDigit(first) || isLetter(first) || first == '.') {
                    Kind kind = isLetter(first) ? word(start) : number(first);
                    tokens.add(new DateTimeToken(kind, text.substring(start, at)));
                }
            }
            return tokens;
        }

        private DateTimeToken signed(char sign) {
            int start = at;
            Kind kind = isDigit(peek()) ? Kind.SIGNED : Kind.WORD;
            skip(
                    kind == Kind.WORD
                            ? DateTimeToken::isLetter
                            : c -> isDigit(c) || c == ':' || c == '.' || c == '-');
            return new DateTimeToken(kind, sign + text.substring(start, at));
        }

        private Kind number(char first) {
            skip(DateTimeToken::isDigit);
            int mark = peek();
            if (first == '.' || "-/.:".indexOf(mark) < 0) return Kind.NUMBER;
            at++;
            if (mark == ':') return through(c -> isDigit(c) || c == ':' || c == '.', Kind.TIME);
            if (!isDigit(peek()))
                return through(c -> isDigit(c) || isLetter(c) || c == mark, Kind.DATE);
            skip(DateTimeToken::isDigit);
            if (peek() == mark) return through(c -> isDigit(c) || c == mark, Kind.DATE);
            return mark == '.' ? Kind.NUMBER : Kind.DATE;
        }

        private Kind word(int start) {
            skip(DateTimeToken::isLetter);
            boolean goesOn =
                    "-/.".indexOf(peek()) >= 0
                            || ((peek() == '+' || isDigit(peek()))
                                    && !CalendarNames.isKeyword(text.substring(start, at)));
            return goesOn
                    ? through(c -> isDigit(c) || isLetter(c) || "+-/_.:".indexOf(c) >= 0, Kind.DATE)
                    : Kind.WORD;
        }

        private Kind through(IntPredicate characters, Kind kind) {
            skip(characters);
            return kind;
        }

        private void skip(IntPredicate characters) {
            while (at < text.length() && characters.test(text.charAt(at))) at++;
        }

        private int peek() {
            return at < text.length() ? text.charAt(at) : 0;
        }
    }
}
