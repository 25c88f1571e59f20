package io.capstan.transfer.row;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds rows of a tab-separated input that mean one thing if quotes are text, and another if
/// quotes enclose fields. Both are common: spreadsheets enclose, most databases do not.
public final class QuoteCheck {
    /// The most lines that one field is assumed to go over.
    private static final int MAX_FIELD_LINES = 20;

    private enum Meaning {
        /// The quotes can only be text.
        TEXT,
        /// A quote opens a field that the line does not close.
        OPEN,
        /// The row is valid both ways.
        EITHER
    }

    private String open = "";
    private int openLines;

    /// Whether the row, or the ones before it with this one, could also be read with enclosing
    /// quotes.
    public boolean isAmbiguous(List<@Nullable String> fields) {
        if (open.isEmpty() && fields.stream().noneMatch(QuoteCheck::beginsWithQuote)) return false;
        String line = String.join("\t", fields);
        String text = open.isEmpty() ? line : open + "\n" + line;
        Meaning meaning = meaning(text);
        openLines = meaning == Meaning.OPEN ? openLines + 1 : 0;
        open = openLines > 0 && openLines < MAX_FIELD_LINES ? text : "";
        return meaning == Meaning.EITHER;
    }

    private static boolean beginsWithQuote(@Nullable String field) {
        return field != null && field.startsWith("\"");
    }

    private static Meaning meaning(String text) {
        int fields = 1;
        boolean enclosed = false;
        for (int at = 0; at < text.length(); at++) {
            if (text.charAt(at) == '"') {
                enclosed = true;
                at = closing(text, at);
                if (at < 0) return Meaning.OPEN;
                at++;
                if (at < text.length() && text.charAt(at) != '\t') return Meaning.TEXT;
            } else {
                int tab = text.indexOf('\t', at);
                at = tab < 0 ? text.length() : tab;
            }
            if (at < text.length()) fields++;
        }
        return enclosed && fields > 1 ? Meaning.EITHER : Meaning.TEXT;
    }

    /// Where the quote at `opening` is closed, or -1; two quotes in a row are one that is text.
    private static int closing(String text, int opening) {
        int quote = text.indexOf('"', opening + 1);
        while (quote >= 0 && quote + 1 < text.length() && text.charAt(quote + 1) == '"')
            quote = text.indexOf('"', quote + 2);
        return quote;
    }
}
