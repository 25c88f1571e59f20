package io.capstan.sql.parser;

import java.util.List;

/// Breaks the lines of each CASE in a stored expression, as PostgreSQL shows it.
public final class CaseLayout {
    private static final int INDENT = 4;

    private CaseLayout() {}

    /// A text with a subquery is laid out already.
    public static String of(String stored) {
        if (!stored.contains("CASE") || PolicyText.hasSubquery(stored)) return stored;
        var result = new StringBuilder();
        int copied = 0;
        int depth = 0;
        for (var in = new Tokens(stored, _ -> {});
                !in.at(Token.Kind.END) && !in.at(Token.Kind.INVALID); ) {
            Token token = in.next();
            // Stored text has capitals only in keywords and between quotes.
            String word = stored.substring(token.start(), token.end());
            if (!List.of("CASE", "WHEN", "ELSE", "END").contains(word)) continue;
            if (word.equals("END")) depth = Math.max(0, depth - 1);
            result.append(stored.substring(copied, token.start()).stripTrailing())
                    .append('\n')
                    .repeat(' ', depth * INDENT);
            copied = token.start();
            if (word.equals("CASE")) depth++;
        }
        return result.append(stored, copied, stored.length()).toString();
    }
}
