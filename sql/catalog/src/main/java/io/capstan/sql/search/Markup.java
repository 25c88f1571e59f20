package io.capstan.sql.search;

import static io.capstan.sql.search.Characters.NONE;
import static io.capstan.sql.search.Characters.isAsciiLetter;
import static io.capstan.sql.search.Characters.isOneOf;

/// Recognizes the tags, comments and entities of XML, and remembers whether the text is inside a
/// script or a style sheet. Methods get the offset of the first character, and return the end.
final class Markup {
    private final Characters in;
    private boolean inScript;

    Markup(Characters in) {
        this.in = in;
    }

    /// Such text is not indexed.
    boolean inScript() {
        return inScript;
    }

    int entity(int from) {
        int first = from + 1;
        int end;
        if (in.at(first) == '#') {
            boolean isHex = isOneOf(in.at(first + 1), "xX");
            first += isHex ? 2 : 1;
            end =
                    in.skip(
                            first,
                            c -> Characters.isDigit(c) || (isHex && isOneOf(c, "abcdefABCDEF")));
        } else {
            end = beginsName(in.at(first)) ? in.skip(first, Markup::continuesName) : first;
        }
        return end > first && in.at(end) == ';' ? end + 1 : NONE;
    }

    int tag(int from) {
        String text = in.text();
        if (text.startsWith("<!--", from)) {
            int close = text.indexOf("-->", from + 4);
            return close < 0 ? NONE : close + 3;
        }
        if (text.startsWith("<?x", from) || text.regionMatches(true, from, "<!d", 0, 3))
            return attributes(from + 3);
        boolean closes = in.at(from + 1) == '/';
        if (closes ? !isAsciiLetter(in.at(from + 2)) : !beginsName(in.at(from + 1))) return NONE;
        int name = from + (closes ? 2 : 1);
        int end = in.skip(name, Markup::continuesName);
        if (text.startsWith("/>", end)) return end + 2;
        if (in.at(end) != '>' && !Characters.isSpace(in.at(end))) return NONE;
        String element = text.substring(name, end);
        if (element.equalsIgnoreCase("script") || element.equalsIgnoreCase("style"))
            inScript = !closes;
        return attributes(end);
    }

    private int attributes(int from) {
        int at = from;
        while (true) {
            at =
                    in.skip(
                            at,
                            c ->
                                    Characters.isAsciiLetterOrDigit(c)
                                            || Characters.isSpace(c)
                                            || isOneOf(c, "=-_#/:.&?%~"));
            int quote = in.at(at);
            if (quote == '>') return at + 1;
            if (quote != '"' && quote != '\'') return NONE;
            for (at++; in.at(at) != quote; at += in.at(at) == '\\' ? 2 : 1) {
                if (in.at(at) == NONE) return NONE;
            }
            at++;
        }
    }

    private static boolean beginsName(int c) {
        return isAsciiLetter(c) || c == ':' || c == '_';
    }

    private static boolean continuesName(int c) {
        return Characters.isLetterOrDigit(c) || isOneOf(c, ":_.-");
    }
}
