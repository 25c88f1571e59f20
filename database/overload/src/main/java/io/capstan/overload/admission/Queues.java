package io.capstan.overload.admission;

import io.capstan.core.overload.QueueDelay;
import io.capstan.core.request.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Serves the lanes that have waiting requests, one request each in turn.
///
/// Invariant: every request that joins leaves exactly once, admitted or shed, and soon after its
/// deadline at the latest.
final class Queues<T> {
    /// How often waiting requests are looked at if nothing else happens.
    private static final long TICK_NANOS = 10_000_000;

    /// How often all of them are checked for their deadlines.
    private static final long SWEEP_NANOS = 100_000_000;

    private final Admission.Node<T> node;
    private final TurnBudget budget;
    private final BackgroundPace pace;
    private final WritePace writes;
    private final WaitingMemory<T> memory;
    private final ArrayDeque<Lane<T>> backlogged = new ArrayDeque<>();
    private long lastRunNanos;
    private long nextSweepNanos = Long.MIN_VALUE;

    Queues(
            Admission.Node<T> node,
            TurnBudget budget,
            BackgroundPace pace,
            WritePace writes,
            WaitingMemory<T> memory) {
        this.node = node;
        this.budget = budget;
        this.pace = pace;
        this.writes = writes;
        this.memory = memory;
    }

    void join(Waiting<T> waiting) {
        Lane<T> lane = waiting.lane();
        if (lane.length() == 0) backlogged.add(lane);
        lane.queueOf(waiting.workClass()).requests.add(waiting);
    }

    /// Admits as many as the turn allows; all of them if there are `noLimits`.
    void run(boolean noLimits, long now) {
        lastRunNanos = now;
        if (backlogged.isEmpty()) return;
        if (noLimits) admitAll(now);
        if (now >= nextSweepNanos) sweep(now);
        // Tables without a queue go first, but must not take the whole turn.
        int places = Math.max(budget.remaining(), TurnBudget.MIN);
        for (int blocked = 0; places > 0 && blocked < backlogged.size(); ) {
            Lane<T> lane = backlogged.remove();
            Waiting<T> next = next(lane);
            if (next != null) lane.take(next);
            if (lane.length() > 0) backlogged.add(lane);
            blocked = next == null ? blocked + 1 : 0;
            if (next != null && serve(next, now)) places--;
        }
        if (isBacklogged()) pace.markBusy(now);
    }

    /// Whether a request that somebody waits for had queued for more than a tick at the last run.
    boolean isBacklogged() {
        for (Lane<T> lane : backlogged)
            if (lane.kind != LaneKind.BACKGROUND
                    && lane.longestWaitNanos(lastRunNanos) > TICK_NANOS) return true;
        return false;
    }

    boolean hasWork() {
        if (backlogged.isEmpty()) return false;
        for (Lane<T> lane : backlogged) if (next(lane) != null) return true;
        return false;
    }

    long nextTimerNanos() {
        return backlogged.isEmpty() ? Long.MAX_VALUE : lastRunNanos + TICK_NANOS;
    }

    private @Nullable Waiting<T> next(Lane<T> lane) {
        Waiting<T> next = lane.next();
        if (next == null || !pace.allows(next, lastRunNanos)) return null;
        return writes.allows(lane.written, next.request().operation(), lastRunNanos) ? next : null;
    }

    private boolean serve(Waiting<T> next, long now) {
        if (now >= next.deadlineNanos()) {
            expire(next, now);
            return false;
        }
        Lane.Queue<T> queue = next.lane().queueOf(next.workClass());
        long waited = now - next.queuedNanos();
        if (!queue.delay.serves(waited, next.patienceNanos(), queue.requests.size(), now)) {
            shed(next, ShedReason.WAITING_TIME);
            return false;
        }
        admit(next, now);
        return true;
    }

    private void admit(Waiting<T> next, long now) {
        memory.remove(next);
        start(next.lane(), next.request(), now);
        node.admit(next.work(), now - next.enteredNanos());
    }

    /// Accounts for a request that is about to be admitted.
    void start(Lane<T> lane, Request request, long now) {
        budget.admit();
        lane.countServed();
        writes.started(lane.written, request.operation(), now);
        if (lane.kind == LaneKind.BACKGROUND) pace.started(now);
        if (lane.kind != LaneKind.RELAYED && RequestClasses.isMeasured(request.operation()))
            lane.window.started(request.id(), now);
    }

    private void admitAll(long now) {
        for (Waiting<T> each : removeUntil(Long.MAX_VALUE)) admit(each, now);
    }

    private void sweep(long now) {
        nextSweepNanos = now + SWEEP_NANOS;
        for (Lane<T> lane : backlogged) lane.window.check(now);
        for (Waiting<T> each : removeUntil(now)) expire(each, now);
    }

    /// Removes and returns the requests with a deadline up to this one.
    private List<Waiting<T>> removeUntil(long deadlineNanos) {
        List<Waiting<T>> removed = new ArrayList<>();
        for (Lane<T> lane : backlogged)
            for (Lane.Queue<T> queue : lane.queues()) {
                for (Waiting<T> each : queue.requests)
                    if (each.deadlineNanos() <= deadlineNanos) removed.add(each);
                queue.requests.removeIf(each -> each.deadlineNanos() <= deadlineNanos);
            }
        backlogged.removeIf(lane -> lane.length() == 0);
        return removed;
    }

    private void expire(Waiting<T> waiting, long now) {
        waiting.lane().queueOf(waiting.workClass()).delay.expired(now);
        shed(waiting, ShedReason.DEADLINE);
    }

    private void shed(Waiting<T> waiting, ShedReason reason) {
        memory.remove(waiting);
        node.shed(waiting.work(), waiting.lane().kind, reason, QueueDelay.RETRY_AFTER_NANOS);
    }
}
