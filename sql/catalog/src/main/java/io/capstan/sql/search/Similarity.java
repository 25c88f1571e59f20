package io.capstan.sql.search;

import io.capstan.sql.search.Trigrams.Trigram;
import io.capstan.sql.type.TypeContext;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The measures of `pg_trgm`: the share of [Trigrams] that two texts have in common.
public enum Similarity {
    /// Of both texts as a whole.
    WHOLE("similarity"),
    /// Of the first text and the best stretch of the second.
    WORD("word_similarity"),
    /// The same, but the stretch consists of whole words.
    STRICT_WORD("strict_word_similarity");

    public final String function;

    Similarity(String function) {
        this.function = function;
    }

    /// The measure behind `%`, `<%`, `%>`, `<<%` or `%>>`.
    public static Similarity ofOperator(String operator) {
        return values()[operator.length() - 1];
    }

    public String setting() {
        return "pg_trgm." + function + "_threshold";
    }

    public double threshold(SearchSession session) {
        return Double.parseDouble(session.setting(setting()).orElseThrow());
    }

    public float of(String first, String second, TypeContext context) {
        context.reserveValue(100L * (first.length() + second.length()));
        Set<String> wanted = Trigrams.distinct(Trigrams.of(first));
        List<Trigram> trigrams = Trigrams.of(second);
        return this == WHOLE ? share(wanted, trigrams) : bestStretch(wanted, trigrams, context);
    }

    private static float share(Set<String> wanted, List<Trigram> trigrams) {
        Set<String> present = Trigrams.distinct(trigrams);
        int common = (int) present.stream().filter(wanted::contains).count();
        return common == 0 ? 0 : (float) common / (wanted.size() + present.size() - common);
    }

    /// Moves the end forward, and the start too whenever that improves the share. The start never
    /// moves back, so the result is PostgreSQL's and not always the best.
    private float bestStretch(Set<String> wanted, List<Trigram> trigrams, TypeContext context) {
        boolean strict = this == STRICT_WORD;
        float best = 0;
        int start = strict ? 0 : -1;
        for (int end = 0; end < trigrams.size(); end++) {
            if (strict ? !trigrams.get(end).endsWord() : !wanted.contains(trigrams.get(end).text()))
                continue;
            context.checkInterrupt();
            var present = new LinkedHashSet<String>();
            int common = 0;
            float bestHere = -1;
            for (int from = end, limit = start < 0 ? end : start; from >= limit; from--) {
                Trigram trigram = trigrams.get(from);
                if (present.add(trigram.text()) && wanted.contains(trigram.text())) common++;
                float share = (float) common / (wanted.size() + present.size() - common);
                if (share < bestHere || (strict && !trigram.beginsWord())) continue;
                bestHere = share;
                start = from;
            }
            best = Math.max(best, bestHere);
        }
        return best;
    }
}
