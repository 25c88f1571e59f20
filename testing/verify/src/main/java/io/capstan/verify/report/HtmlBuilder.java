package io.capstan.verify.report;

import java.util.Locale;

/// Builds HTML. Text is escaped, so that no key, value or message of a run can become markup;
/// markup is added through separate methods.
final class HtmlBuilder {
    private final StringBuilder out = new StringBuilder();

    /// Adds markup without escaping.
    HtmlBuilder raw(String markup) {
        out.append(markup);
        return this;
    }

    /// Adds formatted markup; the arguments must be numbers or safe words.
    HtmlBuilder form(String markup, Object... values) {
        out.append(String.format(Locale.ROOT, markup, values));
        return this;
    }

    /// Adds escaped text.
    HtmlBuilder text(String text) {
        out.append(escape(text));
        return this;
    }

    /// `<tag>text</tag>`.
    HtmlBuilder element(String tag, String text) {
        return raw("<" + tag + ">").text(text).raw("</" + tag.split(" ", 2)[0] + ">");
    }

    /// Escapes text for use in elements and quoted attributes. Control characters that HTML does
    /// not allow become a replacement character.
    static String escape(String text) {
        StringBuilder safe = new StringBuilder(text.length() + 16);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '&' -> safe.append("&amp;");
                case '<' -> safe.append("&lt;");
                case '>' -> safe.append("&gt;");
                case '"' -> safe.append("&quot;");
                case '\'' -> safe.append("&#39;");
                default -> safe.append(isPrintable(c) && isPaired(text, i) ? c : '\uFFFD');
            }
        }
        return safe.toString();
    }

    /// Whether a surrogate has its other half; a single one is not a character, and UTF-8 cannot
    /// encode it.
    private static boolean isPaired(String text, int at) {
        char c = text.charAt(at);
        if (Character.isHighSurrogate(c))
            return at + 1 < text.length() && Character.isLowSurrogate(text.charAt(at + 1));
        return !Character.isLowSurrogate(c)
                || (at > 0 && Character.isHighSurrogate(text.charAt(at - 1)));
    }

    private static boolean isPrintable(char c) {
        return (c >= ' ' && c != 0x7f) || c == '\n' || c == '\t';
    }

    /// The text, shortened with an ellipsis if it is longer than `most`.
    static String shortened(String text, int most) {
        return text.length() <= most ? text : text.substring(0, most - 1) + "…";
    }

    @Override
    public String toString() {
        return out.toString();
    }
}
