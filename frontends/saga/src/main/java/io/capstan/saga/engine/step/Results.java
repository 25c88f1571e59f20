package io.capstan.saga.engine.step;

import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.wire.SagaCodecs;
import io.capstan.saga.store.SagaPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Keeps the result of a step small enough for the saga's record.
final class Results {
    /// Of a larger result, only the values that the saga refers to are kept.
    static final int MAX_BYTES = 8 << 10;

    static final String TOO_LARGE =
            "later steps use more than " + MAX_BYTES + " bytes of its result";

    private Results() {}

    /// Empty if even those are too large.
    static Optional<SagaValue> fit(SagaPlan plan, int step, SagaValue result) {
        if (fits(result)) return Optional.of(result);
        List<List<String>> used =
                plan.definition().steps().stream()
                        .flatMap(it ->
                                Stream.concat(Stream.of(it.action()), it.compensation().stream()))
                        .flatMap(action -> action.references().stream())
                        .filter(reference -> reference.isResultOf(plan.step(step).name()))
                        .map(reference -> reference.path().subList(2, reference.path().size()))
                        .toList();
        return Optional.of(keep(result, used)).filter(Results::fits);
    }

    /// With the path `seats.1`, `{"seats":[4,5,6],"map":".."}` becomes `{"seats":{"1":5}}`, where
    /// the same path finds the same value.
    private static SagaValue keep(SagaValue value, List<List<String>> paths) {
        if (paths.stream().anyMatch(List::isEmpty)) return value;
        Map<String, List<List<String>>> rests = new TreeMap<>();
        for (List<String> path : paths)
            rests.computeIfAbsent(path.getFirst(), _ -> new ArrayList<>())
                    .add(path.subList(1, path.size()));
        Map<String, SagaValue> kept = new TreeMap<>();
        rests.forEach(
                (name, rest) -> value.get(name).ifPresent(it -> kept.put(name, keep(it, rest))));
        return new SagaValue.Fields(kept);
    }

    private static boolean fits(SagaValue value) {
        return SagaCodecs.VALUE.encode(value).length() <= MAX_BYTES;
    }
}
