package io.capstan.sql.expression;

import io.capstan.sql.parser.Identifiers;

/// The texts that plans show for computed values. Each closes the quotes that it opens: otherwise
/// [io.capstan.sql.parser.SqlShape] would take the constants after it for names, and keep them.
public final class Labels {
    /// EXPLAIN cuts the text of a computed value at this length.
    private static final int MAX_LENGTH = 200;

    private Labels() {}

    public static String ofName(String name) {
        return name.contains("'") || name.contains("\"") || name.contains("$")
                ? Identifiers.quote(name)
                : name;
    }

    public static String shortened(String sql) {
        if (sql.length() <= MAX_LENGTH) return sql;
        String openQuote = "";
        for (int i = 0; i < MAX_LENGTH; i++) {
            String next = sql.substring(i, i + 1);
            if (next.equals(openQuote)) openQuote = "";
            else if (openQuote.isEmpty() && "'\"".contains(next)) openQuote = next;
        }
        return sql.substring(0, MAX_LENGTH) + "..." + openQuote;
    }
}
