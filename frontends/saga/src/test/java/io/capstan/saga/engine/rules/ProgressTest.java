package io.capstan.saga.engine.rules;

import static io.capstan.saga.engine.rules.AttemptOutcome.Kind.DENIED;
import static io.capstan.saga.engine.rules.AttemptOutcome.Kind.FAILED;
import static io.capstan.saga.engine.rules.AttemptOutcome.Kind.REFUSED;
import static io.capstan.saga.engine.rules.AttemptOutcome.Kind.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.saga.RetryPolicy;
import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaStep;
import io.capstan.client.saga.SagaValue;
import io.capstan.saga.store.Lease;
import io.capstan.saga.store.SagaPlan;
import io.capstan.saga.store.SagaRecord;
import io.capstan.saga.store.StoredSaga;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ProgressTest {
    private static final SagaAction CALL = SagaAction.http("POST", "http://service/");
    private static final AttemptOutcome DONE = new AttemptOutcome.Done(new SagaValue.Null());
    private static final SagaDefinition TRIP = SagaDefinition.named("trip");

    private Instant now = Instant.ofEpochSecond(1_000);
    private boolean isBreakerOpen;
    private StoredSaga saga = stored(TRIP);
    private Optional<Duration> pause = Optional.empty();

    private static SagaStep step(String name) {
        return SagaStep.of(name, CALL).withRetry(RetryPolicy.DEFAULT.withAttempts(1));
    }

    private static SagaStep undoable(String name) {
        return step(name).compensatedBy(CALL);
    }

    private StoredSaga stored(SagaDefinition definition) {
        var plan = new SagaPlan("id", 1, "ann", definition, SagaValue.Fields.NONE);
        return new StoredSaga(plan, SagaRecord.of(plan, new Lease(1, 1), "n1", now));
    }

    private List<String> start(SagaDefinition definition) {
        saga = stored(definition);
        return turn(new TreeMap<>());
    }

    /// Returns the attempts that start.
    private List<String> turn(SortedMap<Integer, AttemptOutcome> ended) {
        Progress.Next next =
                new Progress(saga, "n1", now, () -> 0, _ -> !isBreakerOpen).after(ended);
        saga = new StoredSaga(saga.plan(), next.record());
        pause = next.pause();
        return next.attempts().stream()
                .map(it ->
                        (it.task() == Attempt.Task.COMPENSATION ? "undo " : "")
                                + saga.plan().step(it.step()).name())
                .toList();
    }

    private List<String> end(int step, AttemptOutcome outcome) {
        return turn(new TreeMap<>(Map.of(step, outcome)));
    }

    private List<String> afterPause() {
        now = now.plus(pause.orElseThrow());
        return turn(new TreeMap<>());
    }

    private List<String> operator(Function<Takeover, SagaRecord> change) {
        long runner = saga.record().lease().runner() + 1;
        saga =
                new StoredSaga(
                        saga.plan(), change.apply(new Takeover(saga, runner, "n" + runner, now)));
        return turn(new TreeMap<>());
    }

    private SagaState state() {
        return saga.record().status().state();
    }

    @Test
    void aStepWithAnUnknownOutcomeIsCompensatedBeforeThoseThatItWaitedFor() {
        start(TRIP.then(undoable("a")).then(undoable("b")));
        end(0, DONE);

        assertThat(end(1, UNKNOWN.because("timeout"))).containsExactly("undo b");
        assertThat(end(1, DONE)).containsExactly("undo a");
        assertThat(end(0, DONE)).isEmpty();
        assertThat(state()).isEqualTo(SagaState.FAILED);
    }

    @Test
    void aRequestIsRepeatedIfItsCompensationNeedsItsResult() {
        start(
                TRIP.then(
                        step("a")
                                .compensatedBy(
                                        SagaAction.http("DELETE", "http://s/${steps.a.id}"))));

        assertThat(end(0, UNKNOWN.because("timeout"))).containsExactly("a");
        assertThat(end(0, DONE)).containsExactly("undo a");
    }

    @Test
    void aPivotWaitsForParallelStepsAndNothingIsUndoneWhileItIsInDoubt() {
        assertThat(start(TRIP.thenInParallel(step("pay").asPivot(), undoable("a"))))
                .containsExactly("a");
        assertThat(end(1, DONE)).containsExactly("pay");

        assertThat(end(0, UNKNOWN.because("timeout"))).containsExactly("pay");
        assertThatThrownBy(() -> operator(it -> it.compensate("root", true)))
                .hasMessageContaining("may have passed its pivot pay");
        assertThat(end(0, DONE)).isEmpty();
        assertThat(state()).isEqualTo(SagaState.DONE);
    }

    @Test
    void afterThePivotARefusalPausesTheSagaUntilItIsResumed() {
        start(TRIP.then(step("pay").asPivot()).then(step("mail")));
        end(0, DONE);
        end(1, REFUSED.because("no address"));
        assertThat(saga.record().status().detail()).isEqualTo("step mail cannot go on: no address");
        assertThat(state()).isEqualTo(SagaState.PAUSED);

        assertThat(operator(it -> it.resume("root", false))).containsExactly("mail");
        end(1, DENIED.because("forbidden"));
        operator(it -> it.resume("root", true));
        assertThat(state()).isEqualTo(SagaState.DONE);
    }

    @Test
    void aFailingCompensationIsRetriedForEverWithABoundedTimeline() {
        start(TRIP.then(undoable("a")));
        end(0, UNKNOWN.because("timeout"));

        for (int i = 0; i < 200; i++) {
            end(0, FAILED.because("refused"));
            assertThat(afterPause()).containsExactly("undo a");
        }
        assertThat(saga.record().status().needsDecision()).isTrue();
        assertThat(saga.record().timeline()).hasSize(256);
    }

    @Test
    void pausesDoubleUntilTheDeadline() {
        start(TRIP.then(SagaStep.of("a", CALL)).withDeadline(Duration.ofSeconds(1)));
        List<Long> pauses = new ArrayList<>();

        do {
            end(0, FAILED.because("refused"));
            pauses.add(pause.orElseThrow().toMillis());
        } while (!afterPause().isEmpty());

        assertThat(pauses).containsExactly(200L, 400L, 400L);
        assertThat(state()).isEqualTo(SagaState.FAILED);
    }

    @Test
    void aStepThatLostItsNodeTwiceInARowWaitsForAnOperator() {
        start(TRIP.then(step("a")));
        assertThat(operator(Takeover::fromSilentRunner)).containsExactly("a");

        assertThat(operator(Takeover::fromSilentRunner)).isEmpty();
        assertThat(state()).isEqualTo(SagaState.PAUSED);
        assertThat(saga.record().status().detail()).contains("step a", "its node stopped");

        assertThat(operator(it -> it.resume("root", false))).containsExactly("a");
        assertThat(operator(Takeover::fromSilentRunner)).containsExactly("a");
    }

    @Test
    void anOutcomeBetweenTwoTakeoversClearsAStep() {
        start(TRIP.then(SagaStep.of("a", CALL)));
        operator(Takeover::fromSilentRunner);
        end(0, UNKNOWN.because("timeout"));
        afterPause();

        assertThat(operator(Takeover::fromSilentRunner)).containsExactly("a");
    }

    @Test
    void anOpenBreakerDelaysOnlyRetriesAndCostsNoAttempt() {
        isBreakerOpen = true;
        assertThat(start(TRIP.then(SagaStep.of("a", CALL)))).containsExactly("a");
        end(0, FAILED.because("refused"));
        SagaRecord waiting = saga.record();

        for (int second = 0; second < 60; second++) assertThat(afterPause()).isEmpty();

        assertThat(saga.record()).isEqualTo(waiting);
        assertThat(afterPause()).containsExactly("a");
    }
}
