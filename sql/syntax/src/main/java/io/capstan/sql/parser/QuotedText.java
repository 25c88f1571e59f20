package io.capstan.sql.parser;

/// Reads what stands between quotes. `start` is where the token began, including any prefix.
final class QuotedText {
    private QuotedText() {}

    static String string(SourceText source, int start) {
        return singleQuoted(source, start, false);
    }

    /// A string such as `E'a\n'`.
    static String escapeString(SourceText source, int start) {
        int contentPosition = source.position(source.index()) + 1;
        return Escapes.backslash(singleQuoted(source, start, true), contentPosition);
    }

    static String name(SourceText source, int start) {
        var name = new StringBuilder();
        source.skip(1);
        while (!source.atEnd()) {
            char c = source.next();
            if (c == '"' && !source.accept("\"")) {
                if (name.isEmpty()) {
                    throw source.error("zero-length delimited identifier", start);
                }
                return name.toString();
            }
            name.append(c);
        }
        throw source.error("unterminated quoted identifier", start);
    }

    /// The rest of `$tag$...$tag$` after the first tag.
    static String dollarString(SourceText source, int start) {
        String tag = source.since(start);
        int contentStart = source.index();
        while (!source.at(tag)) {
            if (source.atEnd()) {
                throw source.error("unterminated dollar-quoted string", start);
            }
            source.skip(1);
        }
        String content = source.since(contentStart);
        source.skip(tag.length());
        return content;
    }

    private static String singleQuoted(SourceText source, int start, boolean backslashes) {
        var content = new StringBuilder();
        source.skip(1);
        while (!source.atEnd()) {
            char c = source.next();
            if (c == '\\' && backslashes && !source.atEnd()) {
                content.append(c).append(source.next());
            } else if (c != '\'' || source.accept("'")) {
                content.append(c);
            } else if (!acceptContinuation(source)) {
                return content.toString();
            }
        }
        throw source.error("unterminated quoted string", start);
    }

    /// Two strings with a line break between them are one string.
    private static boolean acceptContinuation(SourceText source) {
        int end = source.index();
        source.skipBlanks();
        if (source.accept("'") && source.since(end).lines().count() > 1) {
            return true;
        }
        source.moveTo(end);
        return false;
    }
}
