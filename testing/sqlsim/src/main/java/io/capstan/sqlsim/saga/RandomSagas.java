package io.capstan.sqlsim.saga;

import io.capstan.client.saga.KeyOperation;
import io.capstan.client.saga.KeyOperation.Comparison;
import io.capstan.client.saga.RetryPolicy;
import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaStep;
import io.capstan.client.saga.SqlStatement;
import io.capstan.core.random.Randomness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Invents sagas whose steps count how often they take effect: in the counter `ID/STEP/do` for the
/// action, and `ID/STEP/undo` for the compensation. Each also returns its own name as `token`.
record RandomSagas(Randomness random) {
    static final String TABLE = "effects";
    static final String DATABASE = "capstan";
    static final String SCHEMA =
            "CREATE TABLE IF NOT EXISTS counters (name text PRIMARY KEY, n bigint NOT NULL)";

    private static final String COUNT =
            "INSERT INTO counters VALUES ($1, 1) ON CONFLICT (name) DO UPDATE SET n = counters.n + 1"
                    + " RETURNING $2::text AS token";
    private static final String HTTP = "call";
    private static final double REFUSED_STEPS = 0.12;

    SagaDefinition next() {
        List<SagaStep> steps = new ArrayList<>();
        List<String> irreversible = new ArrayList<>();
        for (int left = 2 + random.below(3); left > 0; left--) {
            String name = (random.chance(0.4) ? HTTP : "data") + steps.size();
            List<String> after =
                    steps.stream().map(SagaStep::name).filter(_ -> random.chance(0.6)).toList();
            boolean isPivot = random.chance(0.2);
            boolean isForwardOnly = isPivot || after.stream().anyMatch(irreversible::contains);
            boolean mayBeRefused = !isForwardOnly || irreversible.isEmpty();
            if (isForwardOnly) irreversible.add(name);
            SagaStep step =
                    SagaStep.of(name, action(name, "do", after, mayBeRefused && isRefused()))
                            .startingAfter(after)
                            .withRetry(
                                    new RetryPolicy(1 + random.below(4), millis(50), millis(600)));
            if (random.chance(0.15)) step = step.withDeadline(millis(random.between(20, 1_500)));
            if (isPivot) step = step.asPivot();
            List<String> used = random.chance(0.3) ? List.of(name) : after;
            steps.add(isForwardOnly ? step : step.compensatedBy(action(name, "undo", used, false)));
        }
        SagaDefinition saga = new SagaDefinition("random", steps, Optional.empty());
        return random.chance(0.2) ? saga.withDeadline(millis(random.between(50, 4_000))) : saga;
    }

    private boolean isRefused() {
        return random.chance(REFUSED_STEPS);
    }

    /// A step on a table can have a compensation in SQL, and the other way round.
    private SagaAction action(String step, String effect, List<String> uses, boolean isRefused) {
        String counter = "${saga.id}/" + step + "/" + effect;
        String tokens =
                uses.stream()
                        .map(it -> it + "=${steps." + it + ".token}")
                        .collect(Collectors.joining("&"));
        if (step.startsWith(HTTP))
            return SagaAction.http("POST", "http://service/" + counter + "?" + tokens)
                    .withHeader(SimulatedService.REFUSE, Boolean.toString(isRefused))
                    .withTimeout(millis(800));
        if (random.nextBoolean())
            return SagaAction.sql(
                    DATABASE,
                    SqlStatement.of(COUNT, counter, step),
                    SqlStatement.of("SELECT $1::text AS used", tokens)
                            .expectingRows(isRefused ? 2 : 1));
        return SagaAction.transaction(
                new KeyOperation.Add(TABLE, counter, "1"),
                new KeyOperation.Put(TABLE, "token/" + counter, step),
                new KeyOperation.Get(TABLE, "token/" + counter, "token"),
                new KeyOperation.Require(
                        TABLE,
                        counter,
                        isRefused ? Comparison.ABSENT : Comparison.NOT_EQUAL,
                        tokens));
    }

    private static Duration millis(long count) {
        return Duration.ofMillis(count);
    }
}
