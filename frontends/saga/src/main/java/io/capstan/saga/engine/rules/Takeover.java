package io.capstan.saga.engine.rules;

import io.capstan.client.net.CapstanException;
import io.capstan.client.saga.SagaEvent;
import io.capstan.client.saga.SagaEvent.Kind;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.StepStatus.State;
import io.capstan.core.request.ErrorCode;
import io.capstan.saga.store.SagaRecord;
import io.capstan.saga.store.StepRecord;
import io.capstan.saga.store.StoredSaga;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Gives a saga a new lease, because its runner has died or because an operator changes it. So an
/// operator's request can go to any node, and needs no message to the former runner.
///
/// Each method returns the saga's next record, or throws why the saga cannot be changed.
public final class Takeover {
    /// A step that was in flight whenever so many runners in a row went silent may be what ends
    /// them. It waits for an operator, instead of going on to the next node.
    private static final int MAX_LOST_ATTEMPTS = 2;

    private final Draft saga;
    private final SagaRecord before;
    private final long runner;

    public Takeover(StoredSaga stored, long runner, String node, Instant now) {
        this.runner = runner;
        saga = new Draft(stored, node, now);
        before = stored.record();
    }

    /// For a saga that a transaction of this node has just stored.
    public SagaRecord fromCommit() {
        takeLease();
        return saga.record();
    }

    public SagaRecord fromSilentRunner() {
        takeLease();
        saga.note(Kind.TAKEN_OVER, "from " + before.node());
        if (before.lease().runner() != runner) saga.numbers().forEach(this::blockIfItEndsNodes);
        return saga.record();
    }

    private void blockIfItEndsNodes(int step) {
        List<String> nodes = nodesOfLostAttempts(before.steps().get(step).name());
        if (!before.steps().get(step).isInFlight() || nodes.size() < MAX_LOST_ATTEMPTS) return;
        String why =
                Draft.cut(
                        "its node stopped during each of its last attempts ("
                                + String.join(", ", nodes)
                                + "); see their logs before you resume the saga");
        saga.change(step, it -> it.failed(StepRecord.Activity.BLOCKED, saga.now, why));
        boolean compensates = saga.stateOf(step) == State.COMPENSATING;
        saga.note(step, compensates ? Kind.COMPENSATION_FAILED : Kind.STEP_FAILED, why);
    }

    /// Where the step was started since its last outcome, and since the saga was last resumed or
    /// turned round.
    private List<String> nodesOfLostAttempts(String step) {
        List<String> nodes = new ArrayList<>();
        for (SagaEvent event : before.timeline()) {
            boolean isOwn = event.step().equals(step);
            switch (event.kind()) {
                case STEP_STARTED, COMPENSATION_STARTED -> {
                    if (isOwn) nodes.add(event.node());
                }
                case STEP_DONE, STEP_FAILED, COMPENSATION_DONE, COMPENSATION_FAILED -> {
                    if (isOwn) nodes.clear();
                }
                case RESUMED, COMPENSATING, EVENTS_LEFT_OUT -> nodes.clear();
                case STARTED, TAKEN_OVER, PAUSED, ENDED -> {}
            }
        }
        return nodes;
    }

    /// Tries again at once whatever waits. With `skips`, the steps and compensations that need a
    /// decision count as done instead.
    public SagaRecord resume(String user, boolean skips) {
        if (saga.state.hasEnded()) throw refusal("has ended; start another one");
        if (skips && saga.steps.stream().noneMatch(StepRecord::needsDecision))
            throw refusal("has no step that needs a decision, so none is skipped");
        takeLease();
        saga.note(Kind.RESUMED, "by " + user);
        for (int step = 0; step < saga.steps.size(); step++) {
            if (skips && saga.steps.get(step).needsDecision()) skip(step, user);
            else saga.change(step, StepRecord::due);
        }
        return saga.record();
    }

    private void skip(int step, String user) {
        boolean isAction =
                saga.stateOf(step) == State.RUNNING
                        && (saga.goesForward() || saga.order.isPivot(step));
        saga.change(step, it -> isAction ? it.done(new SagaValue.Null()) : it.compensated());
        saga.note(step, isAction ? Kind.STEP_DONE : Kind.COMPENSATION_DONE, "skipped by " + user);
    }

    /// With `forces`, the operator vouches that requests have not taken effect which the saga
    /// cannot undo or does not know of.
    public SagaRecord compensate(String user, boolean forces) {
        if (saga.state == SagaState.DONE) throw refusal("is done, and stays so");
        if (saga.state.hasEnded()) return before;
        if (saga.isPastPivot()) throw refusal("has passed its pivot, and can only go forward");
        takeLease();
        saga.numbers().filter(saga.order::isPivot).forEach(pivot -> giveUpPivot(pivot, forces));
        if (!forces && saga.goesForward() && saga.isRestored() && mayHaveUnknownRequests())
            throw refusal(
                    "was restored from a backup, and may have sent requests that it cannot know"
                            + " of; resume it, or undo them yourself and use --force");
        if (saga.goesForward()) saga.beginUndoing(SagaState.CANCELLING, "asked for by " + user);
        else saga.note(Kind.RESUMED, "by " + user);
        saga.steps.replaceAll(StepRecord::due);
        return saga.record();
    }

    /// Only a pivot that is stuck can be forced: an attempt that has just begun may well succeed.
    private void giveUpPivot(int pivot, boolean forces) {
        StepRecord step = saga.steps.get(pivot);
        if (step.state() != State.RUNNING || !step.inDoubt()) return;
        boolean canBeForced = saga.isHttp(pivot) && (step.needsDecision() || before.isPaused());
        if (!forces || !canBeForced)
            throw refusal(
                    "may have passed its pivot "
                            + step.name()
                            + "; wait until that is known"
                            + (canBeForced ? ", or use --force if it has not taken effect" : ""));
        saga.change(pivot, it -> it.givenUp("an operator says that it has not taken effect"));
    }

    private boolean mayHaveUnknownRequests() {
        return saga.numbers().anyMatch(it -> saga.isHttp(it) && saga.stateOf(it) == State.PENDING);
    }

    private void takeLease() {
        saga.lease = saga.lease.takenBy(runner);
        saga.isPaused = false;
        saga.steps.replaceAll(step -> {
            if (step.isInFlight()) return step.abandoned();
            return saga.isRestored() && step.state() == State.RUNNING ? step.doubted() : step;
        });
    }

    private CapstanException refusal(String why) {
        return CapstanException.refused(
                ErrorCode.SAGA_CANNOT_CHANGE, "saga " + before.id() + " " + why);
    }
}
