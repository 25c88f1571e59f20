package io.capstan.cli.common;

import java.util.Locale;

/// Quotes text for JSON output.
public final class JsonText {
    private static final char FIRST_PRINTABLE = 0x20;

    private JsonText() {}

    /// The text as a JSON string, with its quotes.
    public static String quoted(String text) {
        StringBuilder out = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') out.append('\\').append(c);
            else if (c == '\n') out.append("\\n");
            else if (c == '\t') out.append("\\t");
            else if (c < FIRST_PRINTABLE)
                out.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            else out.append(c);
        }
        return out.append('"').toString();
    }
}
