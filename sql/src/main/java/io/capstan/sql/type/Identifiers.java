package io.capstan.sql.type;

/// Quotes names and literals so that they can be put into SQL text.
public final class Identifiers {
    private Identifiers() {}

    public static String quote(String name) {
        return io.capstan.sql.parser.Identifiers.quote(name);
    }

    public static String quoteLiteral(String text) {
        String quoted = "'" + text.replace("'", "''") + "'";
        return text.contains("\\") ? "E" + quoted.replace("\\", "\\\\") : quoted;
    }
}
