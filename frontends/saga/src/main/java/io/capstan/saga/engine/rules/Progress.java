package io.capstan.saga.engine.rules;

import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaEvent.Kind;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.StepStatus.State;
import io.capstan.saga.store.SagaRecord;
import io.capstan.saga.store.StepRecord;
import io.capstan.saga.store.StoredSaga;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Decides what a saga does next. Its runner stores [Next#record], and only then starts the
/// attempts.
///
/// Invariants
/// 1. A step starts when all that it waits for are done, and only while the saga goes forward.
/// 2. A compensation starts when no step that waits for its own has, or may have, an effect left.
///    So none starts while the pivot is in doubt.
/// 3. Once the pivot is done, the saga goes forward, also if it had turned round meanwhile.
/// 4. The saga ends only when no step is in doubt that has a compensation or is the pivot.
public final class Progress {
    /// `pause` is the time until the saga needs another turn although no attempt has ended.
    public record Next(SagaRecord record, List<Attempt> attempts, Optional<Duration> pause) {}

    /// An open circuit breaker delays a retry by at most this. So each of many sagas still uses up
    /// its attempts if the service never returns.
    private static final Duration MAX_BREAKER_DELAY = Duration.ofMinutes(1);

    /// How often a delayed retry asks the breaker again.
    private static final Duration BREAKER_POLL = Duration.ofSeconds(1);

    private final Draft saga;
    private final Predicate<SagaAction> mayRetry;
    private final BitSet delayed = new BitSet();
    private final Outcomes outcomes;
    private final List<Attempt> attempts = new ArrayList<>();

    /// `mayRetry` asks the circuit breaker. A first attempt does not, because the failures of other
    /// sagas may be due to their own input.
    public Progress(
            StoredSaga stored,
            String node,
            Instant now,
            LongSupplier random,
            Predicate<SagaAction> mayRetry) {
        this.mayRetry = mayRetry;
        saga = new Draft(stored, node, now);
        outcomes = new Outcomes(saga, random);
    }

    /// `ended` has the outcomes of the attempts that have ended since the last turn, by step.
    public Next after(SortedMap<Integer, AttemptOutcome> ended) {
        ended.forEach(outcomes::record);
        if (!saga.goesForward() && saga.isPastPivot()) goForwardAgain();
        checkDeadlines();
        if (saga.goesForward()) saga.numbers().forEach(this::advance);
        else for (int step = saga.steps.size() - 1; step >= 0; step--) undo(step);
        endOrPause();
        return new Next(saga.record(), attempts, pause());
    }

    private void goForwardAgain() {
        saga.state = SagaState.RUNNING;
        saga.reason = "";
        saga.note(Kind.RESUMED, "the pivot has taken effect, so nothing is compensated");
    }

    private boolean hasDeadlines() {
        return saga.goesForward() && !saga.isPastPivot() && !saga.isRestored();
    }

    private void checkDeadlines() {
        if (!hasDeadlines() || saga.numbers().allMatch(this::isDone)) return;
        if (hasPassed(saga.deadline())) {
            saga.beginUndoing(SagaState.FAILING, "the saga's deadline has passed");
            return;
        }
        saga.numbers()
                .filter(step -> saga.steps.get(step).isWaiting() && hasPassed(deadlineOf(step)))
                .mapToObj(step -> "the deadline of step " + saga.plan.step(step).name())
                .findFirst()
                .ifPresent(which -> saga.beginUndoing(SagaState.FAILING, which + " has passed"));
    }

    private void advance(int step) {
        boolean canStart =
                saga.stateOf(step) == State.PENDING
                        && saga.numbers()
                                .allMatch(it -> isDone(it) || !saga.order.waitsFor(step, it));
        // Before the backup was restored, the request may have been sent.
        if (canStart && saga.isRestored()) saga.change(step, StepRecord::doubted);
        if (canStart || isDue(step)) start(step, Attempt.Task.ACTION);
    }

    private void undo(int step) {
        if (saga.stateOf(step) == State.RUNNING && !saga.steps.get(step).isInFlight()) settle(step);
        boolean hasTurn =
                saga.numbers().allMatch(it -> isUndone(it) || !saga.order.waitsFor(it, step));
        if (isDone(step) && !isUndone(step) && hasTurn) saga.change(step, StepRecord::compensating);
        if (saga.stateOf(step) == State.COMPENSATING && isDue(step))
            start(step, Attempt.Task.COMPENSATION);
    }

    /// For a step that was begun and is not done. The only way to ask a service what has become of
    /// a request is to repeat it with the same key.
    private void settle(int step) {
        boolean staysUnknown =
                saga.isHttp(step)
                        && saga.plan.step(step).compensation().isEmpty()
                        && !saga.order.isPivot(step);
        if (!saga.steps.get(step).inDoubt()) saga.change(step, it -> it.givenUp(it.error()));
        else if (Outcomes.canCompensateUnseen(saga, step))
            saga.change(step, StepRecord::compensating);
        else if (staysUnknown)
            saga.change(step, it -> it.givenUp("outcome unknown, and it has no compensation"));
        else if (isDue(step))
            start(step, saga.isHttp(step) ? Attempt.Task.ACTION : Attempt.Task.INQUIRY);
    }

    private boolean isDelayedByBreaker(int step, Attempt.Task task) {
        StepRecord record = saga.steps.get(step);
        return record.failures() > 0
                && saga.now.isBefore(record.nextAttempt().plus(MAX_BREAKER_DELAY))
                && !mayRetry.test(task.actionOf(saga.plan.step(step)));
    }

    private void start(int step, Attempt.Task task) {
        if (isDelayedByBreaker(step, task)) {
            delayed.set(step);
            return;
        }
        saga.change(step, it -> it.attempted(saga.now));
        StepRecord record = saga.steps.get(step);
        boolean compensates = task == Attempt.Task.COMPENSATION;
        saga.note(
                step,
                compensates ? Kind.COMPENSATION_STARTED : Kind.STEP_STARTED,
                compensates || saga.goesForward()
                        ? "attempt " + record.attempts()
                        : "to learn whether it has taken effect");
        attempts.add(
                new Attempt(
                        saga.plan,
                        saga.lease,
                        step,
                        task,
                        results(),
                        record.inDoubt(),
                        !compensates && !saga.order.isAfterPivot(step),
                        timeUntil(deadlinesOf(step))));
    }

    private SagaValue.Fields results() {
        Map<String, SagaValue> results = new TreeMap<>();
        saga.steps.forEach(step -> step.result().ifPresent(it -> results.put(step.name(), it)));
        return new SagaValue.Fields(results);
    }

    private void endOrPause() {
        if (saga.numbers().allMatch(saga.goesForward() ? this::isDone : this::isUndone)) {
            if (saga.goesForward()) saga.state = SagaState.DONE;
            else if (saga.state == SagaState.FAILING) saga.state = SagaState.FAILED;
            else saga.state = SagaState.CANCELLED;
            saga.note(Kind.ENDED, saga.state.name().toLowerCase(Locale.ROOT));
        } else if (saga.steps.stream().noneMatch(step -> step.isInFlight() || step.isWaiting())) {
            saga.isPaused = true;
            saga.note(Kind.PAUSED, "");
        }
    }

    private Optional<Duration> pause() {
        List<Instant> times = new ArrayList<>();
        for (int step = 0; step < saga.steps.size(); step++) {
            if (!saga.steps.get(step).isWaiting()) continue;
            times.add(
                    delayed.get(step)
                            ? saga.now.plus(BREAKER_POLL)
                            : saga.steps.get(step).nextAttempt());
            times.addAll(deadlinesOf(step));
        }
        return timeUntil(times);
    }

    private List<Instant> deadlinesOf(int step) {
        if (!hasDeadlines()) return List.of();
        return Stream.of(saga.deadline(), deadlineOf(step)).flatMap(Optional::stream).toList();
    }

    private Optional<Instant> deadlineOf(int step) {
        return saga.plan.step(step).deadline().map(saga.steps.get(step).firstAttempt()::plus);
    }

    private Optional<Duration> timeUntil(List<Instant> times) {
        return times.stream().min(Instant::compareTo).map(it -> Duration.between(saga.now, it));
    }

    private boolean hasPassed(Optional<Instant> deadline) {
        return deadline.filter(time -> !time.isAfter(saga.now)).isPresent();
    }

    /// A time that is further away than any pause comes from a clock that was wrong.
    private boolean isDue(int step) {
        StepRecord record = saga.steps.get(step);
        Duration longest = saga.plan.step(step).retry().longestPause();
        return record.isWaiting()
                && (!record.nextAttempt().isAfter(saga.now)
                        || record.nextAttempt()
                                .isAfter(saga.now.plus(longest).plus(Outcomes.MAX_RETRY_AFTER)));
    }

    private boolean isDone(int step) {
        return saga.stateOf(step) == State.DONE;
    }

    private boolean isUndone(int step) {
        return switch (saga.stateOf(step)) {
            case PENDING, FAILED, COMPENSATED -> true;
            case RUNNING, COMPENSATING -> false;
            case DONE -> saga.plan.step(step).compensation().isEmpty();
        };
    }
}
