package io.capstan.sql.type.search;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// A `tsvector`: the distinct lexemes of a document in the order of their UTF-8 bytes, each with
/// its [places][Positions] in ascending order, or with none.
public record TsVector(List<Lexeme> lexemes) {
    /// A longer lexeme is an error in a literal, and is left out of a parsed document.
    public static final int MAX_LEXEME_BYTES = 2046;

    /// For all lexemes and places of a value. More is an error.
    public static final int MAX_BYTES = (1 << 20) - 1;

    public static final TsVector EMPTY = new TsVector(List.of());

    /// A word and its places, which nobody changes.
    @SuppressWarnings("ArrayRecordComponent")
    public record Lexeme(Bytes word, int[] places) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Lexeme that
                    && word.equals(that.word)
                    && Arrays.equals(places, that.places);
        }

        @Override
        public int hashCode() {
            return word.hashCode() * 31 + Arrays.hashCode(places);
        }
    }

    /// Sorts the lexemes and merges equal ones.
    public static TsVector of(List<Lexeme> unordered) {
        var sorted = new ArrayList<>(unordered);
        sorted.sort(Comparator.comparing(Lexeme::word));
        var merged = new ArrayList<Lexeme>();
        for (int from = 0, until = 0; from < sorted.size(); from = until) {
            Bytes word = sorted.get(from).word();
            while (until < sorted.size() && sorted.get(until).word().equals(word)) until++;
            merged.add(
                    new Lexeme(word, Positions.normalize(placesOf(sorted.subList(from, until)))));
        }
        var vector = new TsVector(List.copyOf(merged));
        if (vector.dataBytes() > MAX_BYTES)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "string is too long for tsvector (%s bytes, max %s bytes)",
                    vector.dataBytes(),
                    MAX_BYTES);
        return vector;
    }

    public static Bytes checkWord(Bytes word) {
        if (word.length() <= MAX_LEXEME_BYTES) return word;
        throw SqlErrors.of(
                SqlState.PROGRAM_LIMIT_EXCEEDED,
                "word is too long (%s bytes, max %s bytes)",
                word.length(),
                MAX_LEXEME_BYTES);
    }

    private static int[] placesOf(List<Lexeme> lexemes) {
        if (lexemes.size() == 1) return lexemes.getFirst().places();
        return lexemes.stream().flatMapToInt(lexeme -> Arrays.stream(lexeme.places())).toArray();
    }

    /// The lexeme that equals the term, or all that begin with it if it is a prefix.
    public List<Lexeme> find(TsQuery.Term term) {
        int from = 0;
        for (int high = lexemes.size(); from < high; ) {
            int middle = (from + high) >>> 1;
            if (lexemes.get(middle).word().compareTo(term.word()) < 0) from = middle + 1;
            else high = middle;
        }
        int until = from;
        while (until < lexemes.size() && term.matches(lexemes.get(until).word())) until++;
        return lexemes.subList(from, until);
    }

    /// The places of `other` follow the last one of this vector.
    public TsVector concat(TsVector other) {
        int last = 0;
        for (Lexeme lexeme : lexemes) {
            for (int place : lexeme.places()) last = Math.max(last, Positions.position(place));
        }
        var all = new ArrayList<>(lexemes);
        for (Lexeme lexeme : other.lexemes) {
            int[] moved = lexeme.places().clone();
            for (int i = 0; i < moved.length; i++)
                moved[i] =
                        Positions.of(
                                Positions.position(moved[i]) + last, Positions.weight(moved[i]));
            all.add(new Lexeme(lexeme.word(), moved));
        }
        return of(all);
    }

    /// What PostgreSQL would need for the words and places. Its limit and its order depend on it.
    public int dataBytes() {
        int size = 0;
        for (Lexeme lexeme : lexemes) {
            size += lexeme.word().length();
            if (lexeme.places().length > 0) size += size % 2 + 2 + 2 * lexeme.places().length;
        }
        return size;
    }
}
