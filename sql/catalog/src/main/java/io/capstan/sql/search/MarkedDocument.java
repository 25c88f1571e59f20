package io.capstan.sql.search;

import io.capstan.core.Bytes;
import io.capstan.sql.search.DocumentParser.Token;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.search.Positions;
import io.capstan.sql.type.search.TsMatch;
import io.capstan.sql.type.search.TsQuery;
import io.capstan.sql.type.search.TsQuery.Term;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tokens of a document, each with the term of a query that it matches. A token that matches
/// several terms is there once for each, because PostgreSQL counts its words so.
final class MarkedDocument {
    /// A token. `repeats` says that the previous entry is the same token.
    record Entry(Token token, int position, @Nullable Term term, boolean repeats) {}

    /// The entries from `first` to `last`, both included.
    record Stretch(int first, int last) {}

    private final List<Entry> entries = new ArrayList<>();
    private final TsQuery query;
    private final HeadlineOptions options;
    private final TypeContext context;

    MarkedDocument(Analyzer analyzer, String text, TsQuery query, HeadlineOptions options) {
        this.query = query;
        this.options = options;
        this.context = analyzer.context();
        List<Term> terms = query.terms();
        int position = 0;
        for (var parser = analyzer.parser(text); parser.hasNext(); ) {
            Token token = parser.next();
            if (analyzer.isTooLong(token)) continue;
            String lexeme = analyzer.lexize(token);
            if (lexeme != null && position < Positions.MAX_POSITION) position++;
            int before = entries.size();
            if (lexeme != null && !lexeme.isEmpty()) {
                Bytes word = Bytes.utf8(lexeme);
                for (Term term : terms) {
                    if (term.matches(word))
                        entries.add(new Entry(token, position, term, entries.size() > before));
                }
            }
            if (entries.size() == before) entries.add(new Entry(token, position, null, false));
            else if (entries.size() > before + 1) context.reserveValue(32L * entries.size());
        }
    }

    int size() {
        return entries.size();
    }

    Entry get(int index) {
        return entries.get(index);
    }

    /// 1 if the entry counts as a word of the headline, else 0.
    int words(int index) {
        TokenKind kind = get(index).token().kind();
        return kind == TokenKind.BLANK || kind == TokenKind.TAG || kind.isCompound() ? 0 : 1;
    }

    /// 1 if the entry will be highlighted, else 0.
    int hits(int index) {
        return get(index).term() != null && !get(index).repeats() ? 1 : 0;
    }

    /// Whether a headline should not begin or end here.
    boolean isPoorEnd(int index) {
        if (hits(index) > 0) return false;
        TokenKind kind = get(index).token().kind();
        return kind.isMarkupOrSpace()
                || kind.isCompound()
                || kind.isNumber()
                || Bytes.utf8(get(index).token().text()).length() <= options.shortWord();
    }

    /// For each matching token, the shortest stretch from it that satisfies the query, if any.
    List<Stretch> covers() {
        long longest =
                Math.max(options.maxWords() * 10L, 100) * Math.max(options.maxFragments(), 1);
        var matching = new ArrayList<Integer>();
        for (int i = 0; i < size(); i++) {
            if (get(i).term() != null) matching.add(i);
        }
        var covers = new ArrayList<Stretch>();
        for (int from = 0; from < matching.size(); from++) {
            for (int to = from;
                    to < matching.size() && matching.get(to) - matching.get(from) < longest;
                    to++) {
                if (!satisfiesQuery(matching.subList(from, to + 1))) continue;
                covers.add(new Stretch(matching.get(from), matching.get(to)));
                break;
            }
        }
        return covers;
    }

    /// What is shown if the query does not match.
    Stretch beginning() {
        int last = -1;
        for (int words = 0; last + 1 < size() && words < options.minWords(); words += words(last))
            last++;
        return new Stretch(0, last);
    }

    @SuppressWarnings("ReferenceEquality") // Two equal terms of a query have separate entries.
    private boolean satisfiesQuery(List<Integer> indexes) {
        context.checkInterrupt();
        return TsMatch.matches(
                term ->
                        indexes.stream()
                                .map(this::get)
                                .filter(entry -> entry.term() == term)
                                .mapToInt(Entry::position)
                                .distinct()
                                .toArray(),
                query);
    }
}
