package io.capstan.sql.search;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Splits text into groups of three characters, as the extension `pg_trgm` does. Only words of
/// letters and digits count, in lower case, with two spaces before each and one after it.
public final class Trigrams {
    /// Three characters, and whether they are the first or the last of their word.
    public record Trigram(String text, boolean beginsWord, boolean endsWord) {}

    private Trigrams() {}

    /// In the order of the text, with repetitions.
    public static List<Trigram> of(String text) {
        var trigrams = new ArrayList<Trigram>();
        var in = new Characters(text);
        for (int at = 0, end; at < text.length(); at = end) {
            int start = in.skip(at, c -> !Characters.isLetterOrDigit(c));
            end = in.skip(start, Characters::isLetterOrDigit);
            if (end > start) add("  " + text.substring(start, end) + " ", trigrams);
        }
        return trigrams;
    }

    /// Those that every text has which matches the pattern. A word next to a wildcard may go on.
    public static List<Trigram> ofLikePattern(String pattern) {
        var trigrams = new ArrayList<Trigram>();
        var word = new StringBuilder("  ");
        boolean escaped = false;
        for (int c : (Iterable<Integer>) pattern.codePoints()::iterator) {
            boolean isWildcard = !escaped && (c == '%' || c == '_');
            escaped = !escaped && c == '\\';
            if (escaped) continue;
            if (Characters.isLetterOrDigit(c)) {
                word.appendCodePoint(c);
                continue;
            }
            add(isWildcard ? word.toString() : word + " ", trigrams);
            word = new StringBuilder(isWildcard ? "" : "  ");
        }
        add(word + " ", trigrams);
        return trigrams;
    }

    private static void add(String padded, List<Trigram> trigrams) {
        if (padded.isBlank()) return;
        int[] word = Characters.lowerCase(padded).codePoints().toArray();
        for (int i = 0; i + 3 <= word.length; i++)
            trigrams.add(new Trigram(new String(word, i, 3), i == 0, i + 3 == word.length));
    }

    public static Set<String> distinct(List<Trigram> trigrams) {
        return new LinkedHashSet<>(trigrams.stream().map(Trigram::text).toList());
    }
}
