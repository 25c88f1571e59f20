package io.capstan.saga.store;

import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.StepStatus;
import java.time.Instant;
import java.util.Optional;

/// How far one step has come.
///
/// @param attempts those of its action, or of its compensation once that has begun
/// @param failures since the last success or change of direction; the pause grows with them
/// @param inDoubt whether an attempt of its action has ended with an unknown outcome
/// @param firstAttempt the step's deadline counts from here
/// @param nextAttempt none starts before this time
public record StepRecord(
        String name,
        StepStatus.State state,
        Activity activity,
        int attempts,
        int failures,
        boolean inDoubt,
        Instant firstAttempt,
        Instant nextAttempt,
        Optional<SagaValue> result,
        String error) {
    /// The position of a constant is stored.
    public enum Activity {
        NONE,
        /// An attempt may have been sent. This is stored before it is.
        IN_FLIGHT,
        /// It has failed so often that people should know, and is still retried.
        OVERDUE,
        /// Another attempt would fail the same way, so it waits for an operator.
        BLOCKED,
        /// Both in flight and overdue.
        OVERDUE_IN_FLIGHT
    }

    public static StepRecord pending(String name) {
        return new StepRecord(
                name,
                StepStatus.State.PENDING,
                Activity.NONE,
                0,
                0,
                false,
                Instant.EPOCH,
                Instant.EPOCH,
                Optional.empty(),
                "");
    }

    public boolean isInFlight() {
        return activity == Activity.IN_FLIGHT || activity == Activity.OVERDUE_IN_FLIGHT;
    }

    public boolean needsDecision() {
        return activity != Activity.NONE && activity != Activity.IN_FLIGHT;
    }

    /// Whether its next attempt needs nothing but time.
    public boolean isWaiting() {
        return (state == StepStatus.State.RUNNING || state == StepStatus.State.COMPENSATING)
                && (activity == Activity.NONE || activity == Activity.OVERDUE);
    }

    public StepRecord attempted(Instant now) {
        boolean isFirst = state == StepStatus.State.PENDING;
        return new StepRecord(
                name,
                isFirst ? StepStatus.State.RUNNING : state,
                needsDecision() ? Activity.OVERDUE_IN_FLIGHT : Activity.IN_FLIGHT,
                attempts + 1,
                failures,
                inDoubt,
                isFirst ? now : firstAttempt,
                Instant.EPOCH,
                result,
                error);
    }

    public StepRecord failed(Activity next, Instant retryAt, String why) {
        return with(state, next, attempts, failures + 1, inDoubt, retryAt, result, why);
    }

    public StepRecord doubted() {
        return with(state, activity, attempts, failures, true, nextAttempt, result, error);
    }

    /// Its next attempt is due at once, and the pauses begin anew.
    public StepRecord due() {
        return with(state, Activity.NONE, attempts, 0, inDoubt, Instant.EPOCH, result, error);
    }

    /// Its runner was replaced, so the outcome of the attempt in flight will never be known.
    public StepRecord abandoned() {
        Activity next = needsDecision() ? Activity.OVERDUE : Activity.NONE;
        return with(state, next, attempts, failures, true, Instant.EPOCH, result, error);
    }

    public StepRecord done(SagaValue value) {
        return reached(StepStatus.State.DONE, attempts, Optional.of(value), "");
    }

    public StepRecord doneWithoutResult(String why) {
        return reached(StepStatus.State.DONE, attempts, Optional.empty(), why);
    }

    public StepRecord givenUp(String why) {
        return reached(StepStatus.State.FAILED, attempts, result, why);
    }

    public StepRecord compensating() {
        return reached(StepStatus.State.COMPENSATING, 0, result, "");
    }

    public StepRecord compensated() {
        return reached(StepStatus.State.COMPENSATED, attempts, result, "");
    }

    StepStatus status() {
        Optional<Instant> next =
                Optional.of(nextAttempt).filter(time -> isWaiting() && time.isAfter(Instant.EPOCH));
        return new StepStatus(name, state, attempts, result, error, next);
    }

    private StepRecord reached(
            StepStatus.State next, int attempts, Optional<SagaValue> result, String error) {
        return with(next, Activity.NONE, attempts, 0, false, Instant.EPOCH, result, error);
    }

    private StepRecord with(
            StepStatus.State state,
            Activity activity,
            int attempts,
            int failures,
            boolean inDoubt,
            Instant nextAttempt,
            Optional<SagaValue> result,
            String error) {
        return new StepRecord(
                name,
                state,
                activity,
                attempts,
                failures,
                inDoubt,
                firstAttempt,
                nextAttempt,
                result,
                error);
    }
}
