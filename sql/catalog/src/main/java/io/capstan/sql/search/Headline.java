package io.capstan.sql.search;

import io.capstan.sql.search.MarkedDocument.Stretch;
import io.capstan.sql.type.ValueLimits;
import io.capstan.sql.type.search.TsQuery;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;

/// `ts_headline`: chooses the part of a document that shows best why it matches a query, or several
/// fragments, and marks the matching words.
public final class Headline {
    /// A stretch with its counts of words and of highlighted words.
    private record Excerpt(int first, int last, int words, int hits) {}

    private final MarkedDocument document;
    private final HeadlineOptions options;
    private final BitSet shown = new BitSet();

    private Headline(MarkedDocument document, HeadlineOptions options) {
        this.document = document;
        this.options = options;
    }

    public static String of(
            Analyzer analyzer, String text, TsQuery query, HeadlineOptions options) {
        var headline = new Headline(new MarkedDocument(analyzer, text, query, options), options);
        if (options.maxFragments() != 0) headline.showFragments();
        else if (options.highlightsAll()) headline.show(0, headline.document.size() - 1);
        else headline.showBestExcerpt();
        return headline.print();
    }

    private void show(int first, int last) {
        for (int i = first; i <= last; i++) shown.set(i, !document.get(i).repeats());
    }

    /// It prefers a whole cover, then more hits, then a good end.
    private void showBestExcerpt() {
        Stretch best = document.beginning();
        long bestScore = -1;
        for (Stretch cover : document.covers()) {
            Excerpt excerpt = around(cover);
            boolean isWhole = excerpt.first() <= cover.first() && excerpt.last() >= cover.last();
            long score =
                    (isWhole ? 1L << 40 : 0)
                            + 2L * excerpt.hits()
                            + (document.isPoorEnd(excerpt.last()) ? 0 : 1);
            if (score <= bestScore) continue;
            best = new Stretch(excerpt.first(), excerpt.last());
            bestScore = score;
        }
        show(best.first(), best.last());
    }

    private Excerpt around(Stretch cover) {
        Excerpt start = atMostMaxWords(cover.first(), cover.last());
        return start.words() < options.maxWords() ? lengthen(start) : shorten(start, cover);
    }

    private Excerpt atMostMaxWords(int first, int limit) {
        int words = 0;
        int hits = 0;
        int next = first;
        for (; next <= limit && words < options.maxWords(); next++) {
            words += document.words(next);
            hits += document.hits(next);
        }
        return new Excerpt(first, next - 1, words, hits);
    }

    /// Adds words at the end, and if the document has too few, at the beginning.
    private Excerpt lengthen(Excerpt cover) {
        int words = cover.words();
        int hits = cover.hits();
        int last = cover.last();
        while (last + 1 < document.size() && !isLongEnough(words, last)) {
            last++;
            words += document.words(last);
            hits += document.hits(last);
        }
        int first = cover.first();
        for (boolean done = words >= options.minWords();
                first > 0 && !done;
                done = isLongEnough(words, first)) {
            first--;
            words += document.words(first);
            hits += document.hits(first);
        }
        return new Excerpt(first, last, words, hits);
    }

    private boolean isLongEnough(int words, int edge) {
        return words >= options.maxWords()
                || (words >= options.minWords() && !document.isPoorEnd(edge));
    }

    private Excerpt shorten(Excerpt excerpt, Stretch cover) {
        int words = excerpt.words();
        int last = excerpt.last();
        for (int i = Math.min(last + 1, cover.last());
                words > options.minWords() && document.isPoorEnd(i);
                i--) {
            words -= document.words(i);
            last = i - 1;
        }
        return new Excerpt(excerpt.first(), last, words, excerpt.hits());
    }

    /// It prefers more hits, then fewer words. Fragments do not overlap.
    private void showFragments() {
        var candidates = new ArrayList<Excerpt>();
        for (Stretch cover : document.covers()) {
            for (int from = cover.first();
                    from <= cover.last();
                    from = candidates.getLast().last() + 1)
                candidates.add(fragment(from, cover.last()));
        }
        candidates.sort(
                Comparator.comparingInt(Excerpt::hits).reversed().thenComparingInt(Excerpt::words));
        var chosen = new ArrayList<Stretch>();
        for (Excerpt candidate : candidates) {
            if (chosen.size() >= options.maxFragments()) break;
            if (chosen.stream()
                    .anyMatch(other ->
                            other.first() <= candidate.last() && candidate.first() <= other.last()))
                continue;
            chosen.add(widen(candidate));
            show(chosen.getLast().first(), chosen.getLast().last());
        }
        if (chosen.isEmpty()) show(0, document.beginning().last());
    }

    /// The next piece of a cover that begins and ends with a hit.
    private Excerpt fragment(int from, int limit) {
        int first = from;
        while (first < limit && document.hits(first) == 0) first++;
        Excerpt piece = atMostMaxWords(first, limit);
        int last = piece.last() + 1;
        if (last >= limit) return new Excerpt(first, limit, piece.words(), piece.hits());
        int words = piece.words();
        for (; last > first && document.hits(last) == 0; last--) words -= document.words(last);
        return new Excerpt(first, last, words, piece.hits());
    }

    /// Adds words on both sides, up to another fragment.
    private Stretch widen(Excerpt fragment) {
        int words = fragment.words();
        int first = fragment.first();
        int last = fragment.last();
        if (words >= options.maxWords()) return new Stretch(first, last);
        int half = words + (options.maxWords() - words) / 2;
        while (first > 0 && words < half && !shown.get(first - 1)) words += document.words(--first);
        while (first < fragment.first() && document.isPoorEnd(first))
            words -= document.words(first++);
        while (last + 1 < document.size() && words < options.maxWords() && !shown.get(last + 1))
            words += document.words(++last);
        while (last > fragment.last() && document.isPoorEnd(last)) last--;
        return new Stretch(first, last);
    }

    private String print() {
        var out = new StringBuilder();
        boolean inFragment = false;
        int fragments = 0;
        for (int i = 0; i < document.size(); i++) {
            MarkedDocument.Entry entry = document.get(i);
            if (entry.repeats()) continue;
            if (shown.get(i) && !inFragment && fragments++ > 0)
                out.append(options.fragmentDelimiter());
            inFragment = shown.get(i);
            TokenKind kind = entry.token().kind();
            if (!inFragment || kind.isCompound()) continue;
            if (kind == TokenKind.TAG && !options.highlightsAll()) out.append(' ');
            else if (entry.term() == null) out.append(entry.token().text());
            else
                out.append(options.startSelection())
                        .append(entry.token().text())
                        .append(options.stopSelection());
            ValueLimits.checkLength(out.length());
        }
        return out.toString();
    }
}
