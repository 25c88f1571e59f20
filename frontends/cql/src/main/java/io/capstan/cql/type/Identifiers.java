package io.capstan.cql.type;

import java.util.regex.Pattern;

/// Which names CQL reserves, and how it writes names and texts.
public final class Identifiers {
    private static final String RESERVED =
            " add allow alter and apply asc authorize batch begin by columnfamily create delete desc describe drop"
                    + " entries execute from full grant if in index infinity insert into is keyspace limit materialized modify nan"
                    + " norecursive not null of on or order primary rename revoke schema select set table to token truncate"
                    + " unlogged update use using view where with ";
    private static final Pattern PLAIN = Pattern.compile("[a-z][a-z0-9_]*");

    private Identifiers() {}

    public static boolean isReserved(String lowerCaseWord) {
        return RESERVED.contains(" " + lowerCaseWord + " ");
    }

    public static String quote(String name) {
        return isReserved(name) ? '"' + name + '"' : quoteUnlessPlain(name);
    }

    public static String quoteUnlessPlain(String name) {
        return PLAIN.matcher(name).matches() ? name : '"' + name.replace("\"", "\"\"") + '"';
    }

    public static String quoteText(String text) {
        return "'" + text.replace("'", "''") + "'";
    }
}
