package io.capstan.sql.parser;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/// The rules for names: case, length and quotes.
public final class Identifiers {
    /// A longer name is cut to this length in UTF-8, with a notice.
    public static final int MAX_BYTES = 63;

    private static final Pattern PLAIN = Pattern.compile("[a-z_][a-z0-9_]*");

    private Identifiers() {}

    /// Adds quotes if the parser would otherwise read the name differently.
    public static String quote(String name) {
        Keyword keyword = Keywords.find(name);
        boolean free = keyword == null || keyword.category() == Keyword.Category.UNRESERVED;
        return free && PLAIN.matcher(name).matches()
                ? name
                : '"' + name.replace("\"", "\"\"") + '"';
    }

    /// The text as a string constant.
    public static String quoteLiteral(String text) {
        String quoted = "'" + text.replace("'", "''") + "'";
        return text.contains("\\") ? "E" + quoted.replace("\\", "\\\\") : quoted;
    }

    /// Cuts a name to [#MAX_BYTES], between two characters.
    public static String truncate(String name) {
        if (name.length() * 3L <= MAX_BYTES) {
            return name;
        }
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        if (bytes.length <= MAX_BYTES) {
            return name;
        }
        int length = MAX_BYTES;
        while ((bytes[length] & 0xC0) == 0x80) {
            length--;
        }
        return new String(bytes, 0, length, StandardCharsets.UTF_8);
    }

    /// Lowers only the letters A to Z, as PostgreSQL does in UTF-8.
    public static String fold(String word) {
        char[] letters = null;
        for (int i = 0; i < word.length(); i++) {
            char c = word.charAt(i);
            if (c <= 'Z' && c >= 'A') {
                if (letters == null) {
                    letters = word.toCharArray();
                }
                letters[i] = Character.toLowerCase(c);
            }
        }
        return letters == null ? word : new String(letters);
    }
}
