package io.capstan.sql.search;

import io.capstan.core.Bytes;
import io.capstan.sql.type.search.Positions;
import io.capstan.sql.type.search.TsMatch;
import io.capstan.sql.type.search.TsQuery;
import io.capstan.sql.type.search.TsQuery.Term;
import io.capstan.sql.type.search.TsVector;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/// `ts_rank_cd`: rates a document by its covers, the shortest stretches that match the query.
///
/// Clarke, Cormack and Tudhope, "Relevance ranking for one to three term queries" (2000).
public final class CoverDensityRank {
    /// A place of a lexeme that the query mentions.
    private record Occurrence(int position, int weight, Bytes word) {}

    private final float[] weights;
    private final TsVector vector;
    private final TsQuery query;
    private final Runnable checkInterrupt;
    private final List<Occurrence> occurrences;

    /// `weights` are those of D, C, B and A.
    public CoverDensityRank(
            float[] weights, TsVector vector, TsQuery query, Runnable checkInterrupt) {
        this.weights = weights;
        this.vector = vector;
        this.query = query;
        this.checkInterrupt = checkInterrupt;
        var sorted =
                new TreeSet<>(
                        Comparator.comparingInt(Occurrence::position)
                                .thenComparingInt(Occurrence::weight)
                                .thenComparing(Occurrence::word));
        for (Term term : query.terms()) {
            checkInterrupt.run();
            for (TsVector.Lexeme lexeme : vector.find(term)) {
                for (int place : lexeme.places()) {
                    if (term.accepts(place))
                        sorted.add(
                                new Occurrence(
                                        Positions.position(place),
                                        Positions.weight(place),
                                        lexeme.word()));
                }
            }
        }
        this.occurrences = List.copyOf(sorted);
    }

    public float rank(int normalization) {
        if (occurrences.isEmpty()) return 0;
        double rank = 0;
        double closeness = 0;
        double previousCentre = 0;
        int covers = 0;
        for (int from = 0; from < occurrences.size(); from++) {
            int last = from;
            while (last < occurrences.size() && !matches(from, last)) last++;
            if (last == occurrences.size()) break;
            int first = last;
            while (!matches(first, last)) first--;
            rank += density(first, last);
            double centre =
                    (occurrences.get(first).position() + occurrences.get(last).position()) / 2.0;
            if (covers > 0 && centre > previousCentre) closeness += 1 / (centre - previousCentre);
            previousCentre = centre;
            covers++;
            from = first;
        }
        int distinct = vector.lexemes().size();
        if ((normalization & 1) != 0) rank /= Math.log(FrequencyRank.length(vector) + 1);
        if ((normalization & 2) != 0) rank /= FrequencyRank.length(vector);
        if ((normalization & 4) != 0 && closeness > 0) rank /= covers / closeness;
        if ((normalization & 8) != 0) rank /= distinct;
        if ((normalization & 16) != 0) rank /= Math.log(distinct + 1) / Math.log(2);
        return (float) ((normalization & 32) != 0 ? rank / (rank + 1) : rank);
    }

    /// The harmonic mean of the weights, lowered by the other words in between.
    private double density(int first, int last) {
        double inverses = 0;
        for (int i = first; i <= last; i++) inverses += 1.0 / weights[occurrences.get(i).weight()];
        int others =
                occurrences.get(last).position()
                        - occurrences.get(first).position()
                        - (last - first);
        if (others < 0) others = (last - first) / 2;
        return (last - first + 1) / inverses / (1 + others);
    }

    private boolean matches(int first, int last) {
        checkInterrupt.run();
        List<Occurrence> stretch = occurrences.subList(first, last + 1);
        return TsMatch.matches(
                term ->
                        stretch.stream()
                                .filter(found ->
                                        term.matches(found.word())
                                                && term.accepts(Positions.of(0, found.weight())))
                                .mapToInt(Occurrence::position)
                                .distinct()
                                .toArray(),
                query);
    }
}
