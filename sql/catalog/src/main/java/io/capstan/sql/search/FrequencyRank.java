package io.capstan.sql.search;

import io.capstan.core.Bytes;
import io.capstan.sql.type.search.Positions;
import io.capstan.sql.type.search.TsQuery;
import io.capstan.sql.type.search.TsQuery.Term;
import io.capstan.sql.type.search.TsVector;
import io.capstan.sql.type.search.TsVector.Lexeme;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/// `ts_rank`: rates a document by how often the terms of a query occur, or by how close they are if
/// all must occur. It rounds to `float` wherever PostgreSQL does, so that the digits are the same.
public final class FrequencyRank {
    /// The sum of 1/n² over all n.
    private static final double SERIES_LIMIT = 1.64493406685;

    private static final int[] UNKNOWN_PLACE = {Positions.MAX_POSITION};

    private final float[] weights;
    private final TsVector vector;
    private final Runnable checkInterrupt;

    /// `weights` are those of D, C, B and A.
    public FrequencyRank(float[] weights, TsVector vector, Runnable checkInterrupt) {
        this.weights = weights;
        this.vector = vector;
        this.checkInterrupt = checkInterrupt;
    }

    public float rank(TsQuery query, int normalization) {
        if (vector.lexemes().isEmpty() || query.root() == null) return 0;
        var terms = new TreeMap<Bytes, Term>();
        for (Term term : query.terms()) terms.putIfAbsent(term.word(), term);
        boolean needsAll =
                query.root() instanceof TsQuery.Pair pair && pair.operator() != TsQuery.Operator.OR;
        float rank =
                needsAll && terms.size() > 1
                        ? byDistance(terms.values())
                        : byFrequency(terms.values());
        if (rank < 0) rank = 1e-20f;
        int distinct = vector.lexemes().size();
        if ((normalization & 1) != 0)
            rank = (float) (rank / (Math.log(length(vector) + 1) / Math.log(2)));
        if ((normalization & 2) != 0) rank /= (float) length(vector);
        if ((normalization & 8) != 0) rank /= (float) distinct;
        if ((normalization & 16) != 0)
            rank = (float) (rank / (Math.log(distinct + 1) / Math.log(2)));
        return (normalization & 32) != 0 ? rank / (rank + 1) : rank;
    }

    /// The number of words in the document.
    static int length(TsVector vector) {
        return vector.lexemes().stream().mapToInt(lexeme -> places(lexeme).length).sum();
    }

    private float byFrequency(Collection<Term> terms) {
        float rank = 0;
        for (Term term : terms) {
            for (Lexeme lexeme : vector.find(term))
                rank = (float) (rank + occurrences(places(lexeme)) / SERIES_LIMIT);
        }
        return rank / terms.size();
    }

    /// The nth occurrence counts 1/n², except that the heaviest counts in full.
    private float occurrences(int[] places) {
        float sum = 0;
        int heaviest = 0;
        for (int i = 0; i < places.length; i++) {
            sum += weight(places[i]) / ((i + 1) * (i + 1));
            if (weight(places[i]) > weight(places[heaviest])) heaviest = i;
        }
        float most = weight(places[heaviest]);
        return most + sum - most / ((heaviest + 1) * (heaviest + 1));
    }

    private float byDistance(Collection<Term> terms) {
        float rank = -1;
        var earlier = new ArrayList<Lexeme>();
        for (Term term : terms) {
            List<Lexeme> found = vector.find(term);
            for (Lexeme lexeme : found) {
                checkInterrupt.run();
                for (Lexeme other : earlier) rank = addPairs(rank, lexeme, other);
            }
            if (!found.isEmpty()) earlier.add(found.getLast());
        }
        return rank;
    }

    private float addPairs(float before, Lexeme one, Lexeme other) {
        float rank = before;
        boolean stripped = one.places().length == 0 || other.places().length == 0;
        for (int a : places(one)) {
            for (int b : places(other)) {
                int distance = Math.abs(Positions.position(a) - Positions.position(b));
                if (distance == 0 && !stripped) continue;
                float closeness =
                        distance == 0 || distance > 100
                                ? 1e-30f
                                : (float) (1 / (1.005 + 0.05 * Math.exp(distance / 1.5 - 2)));
                float pair = (float) Math.sqrt(weight(a) * weight(b) * closeness);
                rank = rank < 0 ? pair : (float) (1.0 - (1.0 - rank) * (1.0 - pair));
            }
        }
        return rank;
    }

    private float weight(int place) {
        return weights[Positions.weight(place)];
    }

    private static int[] places(Lexeme lexeme) {
        return lexeme.places().length == 0 ? UNKNOWN_PLACE : lexeme.places();
    }
}
