package io.capstan.saga.engine.rules;

import io.capstan.client.saga.RetryPolicy;
import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaEvent.Kind;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaStep;
import io.capstan.client.saga.StepStatus.State;
import io.capstan.saga.engine.rules.AttemptOutcome.Failure;
import io.capstan.saga.store.StepRecord;
import io.capstan.saga.store.StepRecord.Activity;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;

/// Records what an attempt has found, and decides whether the step is tried again.
///
/// | failure | the saga can still give up | it cannot, or is undoing |
/// | --- | --- | --- |
/// | refused | compensate | blocked; but an action that is being undone is settled |
/// | denied | compensate | blocked |
/// | failed, unknown | retry; compensate after the last attempt | retry for ever |
final class Outcomes {
    /// A service that asks for a longer pause gets this one.
    static final Duration MAX_RETRY_AFTER = Duration.ofMinutes(10);

    private final Draft saga;
    private final LongSupplier random;

    Outcomes(Draft saga, LongSupplier random) {
        this.saga = saga;
        this.random = random;
    }

    void record(int step, AttemptOutcome outcome) {
        boolean compensates = saga.stateOf(step) == State.COMPENSATING;
        switch (outcome) {
            case AttemptOutcome.Done done -> {
                saga.change(step, it -> compensates ? it.compensated() : it.done(done.result()));
                saga.note(step, compensates ? Kind.COMPENSATION_DONE : Kind.STEP_DONE, "");
            }
            case AttemptOutcome.DoneWithoutResult(String why) -> {
                saga.change(step, it -> compensates ? it.compensated() : it.doneWithoutResult(why));
                saga.note(
                        step,
                        compensates ? Kind.COMPENSATION_DONE : Kind.STEP_DONE,
                        compensates ? "" : why);
            }
            case Failure failure when compensates -> {
                saga.note(step, Kind.COMPENSATION_FAILED, describe(failure));
                retryOrBlock(step, failure);
            }
            case Failure failure -> {
                saga.note(step, Kind.STEP_FAILED, describe(failure));
                actionFailed(step, failure);
            }
        }
    }

    private void actionFailed(int step, Failure failure) {
        if (failure.kind() == AttemptOutcome.Kind.UNKNOWN) saga.change(step, StepRecord::doubted);
        retryOrBlock(step, failure);
        if (saga.order.isAfterPivot(step)) return;
        boolean isRefused = failure.kind() == AttemptOutcome.Kind.REFUSED;
        // A service may not remember its refusal, and then accept an earlier request that is late.
        if (isRefused && !(saga.steps.get(step).inDoubt() && canCompensateUnseen(saga, step)))
            saga.change(step, it -> it.givenUp(it.error()));
        if (saga.goesForward() && (isRefused || (!saga.isRestored() && isHopeless(step))))
            saga.beginUndoing(
                    SagaState.FAILING,
                    "step " + saga.plan.step(step).name() + " failed: " + describe(failure));
    }

    private boolean isHopeless(int step) {
        return saga.steps.get(step).needsDecision();
    }

    private void retryOrBlock(int step, Failure failure) {
        RetryPolicy retry = saga.plan.step(step).retry();
        int failures = saga.steps.get(step).failures() + 1;
        Activity next =
                switch (failure.kind()) {
                    case REFUSED, DENIED -> Activity.BLOCKED;
                    case FAILED, UNKNOWN ->
                            failures >= retry.attempts() ? Activity.OVERDUE : Activity.NONE;
                };
        Instant retryAt = saga.now.plusMillis(pauseMillis(retry, failures, failure.retryAfter()));
        saga.change(step, it -> it.failed(next, retryAt, Draft.cut(describe(failure))));
    }

    private long pauseMillis(RetryPolicy retry, int failures, Duration retryAfter) {
        double doubled = retry.firstPause().toMillis() * Math.pow(2, failures - 1);
        long longest = (long) Math.min(doubled, (double) retry.longestPause().toMillis());
        long pause = longest - Math.floorMod(random.getAsLong(), longest / 2 + 1);
        return Math.max(pause, Collections.min(List.of(retryAfter, MAX_RETRY_AFTER)).toMillis());
    }

    /// Whether the step's compensation can be sent without knowing what became of its action. Only
    /// a service can match the two, and the compensation must not need the action's result.
    static boolean canCompensateUnseen(Draft saga, int step) {
        SagaStep defined = saga.plan.step(step);
        return saga.isHttp(step)
                && defined.compensation().orElse(null) instanceof SagaAction.Http undo
                && undo.references().stream().noneMatch(it -> it.isResultOf(defined.name()));
    }

    private static String describe(Failure failure) {
        boolean needsWord = failure.kind() == AttemptOutcome.Kind.UNKNOWN;
        return (needsWord ? "outcome unknown: " : "") + failure.reason();
    }
}
