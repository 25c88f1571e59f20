package io.capstan.checker.report;

/// Keeps text from a history from becoming markup.
final class Html {
    private static final int REPLACEMENT_CHARACTER = 0xfffd;

    private Html() {}

    /// Safe in elements and quoted attributes. Characters that a page cannot hold are replaced.
    static String escape(String text) {
        StringBuilder out = new StringBuilder();
        text.codePoints()
                .forEach(c -> {
                    boolean invalid =
                            (c < ' ' && c != '\n') || Character.getType(c) == Character.SURROGATE;
                    if ("<>&\"'".indexOf(c) >= 0) out.append("&#").append(c).append(';');
                    else out.appendCodePoint(invalid ? REPLACEMENT_CHARACTER : c);
                });
        return out.toString();
    }

    static String element(String tag, String text) {
        return "<" + tag + ">" + escape(text) + "</" + tag + ">\n";
    }
}
