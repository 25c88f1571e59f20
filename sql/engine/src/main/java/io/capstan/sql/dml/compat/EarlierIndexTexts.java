package io.capstan.sql.dml.compat;

import java.util.regex.Pattern;

/// The expressions of indexes as earlier releases stored them.
public final class EarlierIndexTexts {
    private static final Pattern JSON_SUBSCRIPT =
            Pattern.compile(
                    " #> ARRAY\\[(?:\\((\\d++|'-\\d++'::integer)\\)::text|('-?\\d++'::text))]\\)");

    private EarlierIndexTexts() {}

    /// Earlier releases stored an index on `j[0]` as one on `j -> 0`.
    public static String withArrows(String sql) {
        return JSON_SUBSCRIPT.matcher(sql).replaceAll(" -> $1$2)");
    }
}
