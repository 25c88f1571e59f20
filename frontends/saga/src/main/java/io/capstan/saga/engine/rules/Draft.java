package io.capstan.saga.engine.rules;

import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaEvent;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.StepOrder;
import io.capstan.client.saga.StepStatus;
import io.capstan.saga.store.Lease;
import io.capstan.saga.store.SagaPlan;
import io.capstan.saga.store.SagaRecord;
import io.capstan.saga.store.StepRecord;
import io.capstan.saga.store.StoredSaga;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// The next record of a saga, while one node changes it at one moment.
final class Draft {
    /// A longer timeline keeps its first half and its latest events.
    private static final int MAX_EVENTS = 256;

    /// Longer texts for people are cut.
    private static final int MAX_DETAIL_CHARACTERS = 300;

    final SagaPlan plan;
    final StepOrder order;
    final Instant now;
    final List<StepRecord> steps;
    Lease lease;
    SagaState state;
    String reason;
    boolean isPaused;

    private final SagaRecord before;
    private final String node;
    private final List<SagaEvent> timeline;

    Draft(StoredSaga saga, String node, Instant now) {
        this.node = node;
        this.now = now;
        plan = saga.plan();
        before = saga.record();
        order = new StepOrder(plan.definition().steps());
        steps = new ArrayList<>(before.steps());
        timeline = new ArrayList<>(before.timeline());
        lease = before.lease();
        state = before.state();
        reason = before.reason();
        isPaused = before.isPaused();
    }

    IntStream numbers() {
        return IntStream.range(0, steps.size());
    }

    StepStatus.State stateOf(int step) {
        return steps.get(step).state();
    }

    void change(int step, UnaryOperator<StepRecord> change) {
        steps.set(step, change.apply(steps.get(step)));
    }

    boolean isRestored() {
        return before.isRestored();
    }

    boolean isHttp(int step) {
        return plan.step(step).action() instanceof SagaAction.Http;
    }

    boolean goesForward() {
        return state == SagaState.RUNNING;
    }

    boolean isPastPivot() {
        return numbers().anyMatch(i -> order.isPivot(i) && stateOf(i) == StepStatus.State.DONE);
    }

    Optional<Instant> deadline() {
        return plan.definition().deadline().map(before.started()::plus);
    }

    /// Turns the saga round. `undoing` is `FAILING` or `CANCELLING`.
    void beginUndoing(SagaState undoing, String why) {
        state = undoing;
        reason = cut(why);
        note(SagaEvent.Kind.COMPENSATING, why);
        steps.replaceAll(step -> step.isInFlight() ? step : step.due());
    }

    void note(SagaEvent.Kind kind, String detail) {
        add(new SagaEvent(now, node, "", kind, cut(detail)));
    }

    void note(int step, SagaEvent.Kind kind, String detail) {
        add(new SagaEvent(now, node, plan.step(step).name(), kind, cut(detail)));
    }

    private void add(SagaEvent event) {
        timeline.add(event);
        if (timeline.size() <= MAX_EVENTS) return;
        SagaEvent first = timeline.remove(MAX_EVENTS / 2);
        timeline.set(
                MAX_EVENTS / 2,
                new SagaEvent(first.time(), first.node(), "", SagaEvent.Kind.EVENTS_LEFT_OUT, ""));
    }

    static String cut(String text) {
        if (text.length() <= MAX_DETAIL_CHARACTERS) return text;
        return text.substring(0, text.offsetByCodePoints(MAX_DETAIL_CHARACTERS, -1)) + "...";
    }

    /// The record that it began with, if nothing has changed.
    SagaRecord record() {
        return record(before.updated()).equals(before) ? before : record(now);
    }

    private SagaRecord record(Instant updated) {
        return new SagaRecord(
                before.id(),
                before.name(),
                before.owner(),
                before.started(),
                updated,
                lease,
                node,
                state,
                isPaused,
                before.isRestored(),
                reason,
                steps,
                timeline);
    }
}
