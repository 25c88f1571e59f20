package io.capstan.mutation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Collects the catches in a search for one mutant: those by laws that the mutant names, and
/// separately those by other laws.
final class CatchCounts {
    private final Mutant mutant;
    private final List<Long> seedsTried = new ArrayList<>();
    private final Map<String, Long> laws = new LinkedHashMap<>();
    private final Map<String, String> otherLaws = new LinkedHashMap<>();
    private long firstSeed;
    private long sinceCatch;

    CatchCounts(Mutant mutant) {
        this.mutant = mutant;
    }

    int catches() {
        return seedsTried.size();
    }

    /// Adds a violated law, found `tried` seeds after the previous one.
    void add(long seed, long tried, SimulatorProbe.Verdict verdict) {
        sinceCatch += tried;
        if (!mutant.laws().contains(verdict.law())) {
            otherLaws.putIfAbsent(verdict.law(), "seed " + seed + ": " + verdict.why());
            return;
        }
        if (seedsTried.isEmpty()) firstSeed = seed;
        seedsTried.add(sinceCatch);
        laws.merge(verdict.law(), 1L, Long::sum);
        sinceCatch = 0;
    }

    MutantResult result(long fromSeed, long toSeed) {
        String aside =
                otherLaws.entrySet().stream()
                        .map(other -> other.getKey() + " at " + other.getValue())
                        .collect(Collectors.joining("; "));
        return seedsTried.isEmpty()
                ? new MutantResult.Survived(fromSeed, toSeed, aside)
                : new MutantResult.Caught(
                        firstSeed, String.join(", ", laws.keySet()), seedsTried, aside);
    }
}
