package io.capstan.overload.admission;

import io.capstan.core.id.TableId;
import io.capstan.core.overload.QueueDelay;
import io.capstan.overload.WorkClass;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A bulkhead: the requests of one table and kind have their own queues and their own window, and
/// are refused only for their own waiting time.
///
/// Transactions that have begun go first, and may use twice the window. So they can end even if
/// writes that wait for their locks fill it.
final class Lane<T> {
    private static final long SECOND = 1_000_000_000;

    /// While both queues wait, one of this many places goes to new work.
    private static final int NEW_WORK_EVERY = 8;

    /// A flooded lane makes room for others, but keeps this share of its best throughput.
    private static final double KEPT_SHARE = 0.5;

    /// It has no such limit in the last second of each period, to learn what it could serve.
    private static final long TRIAL_PERIOD_NANOS = 120 * SECOND;

    /// One queue, and the judge of its waiting times.
    static final class Queue<T> {
        final ArrayDeque<Waiting<T>> requests = new ArrayDeque<>();
        final QueueDelay delay = new QueueDelay();
    }

    final TableId table;
    final LaneKind kind;
    final ServiceWindow window;
    final WritePace.Account written = new WritePace.Account();
    private final Queue<T> continuing = new Queue<>();
    private final Queue<T> fresh = new Queue<>();
    private int continuedInARow;

    /// The memory of its waiting requests.
    long bytes;

    private long secondStartNanos;
    private int offered;
    private int served;
    private double bestPerNano;
    private boolean wasShedding;
    private boolean isFlooded;
    private long floodedSinceNanos;

    Lane(TableId table, LaneKind kind, BooleanSupplier allNodesAlive, long now) {
        this.table = table;
        this.kind = kind;
        window = new ServiceWindow(allNodesAlive, kind == LaneKind.BACKGROUND);
        secondStartNanos = now;
    }

    Queue<T> queueOf(WorkClass workClass) {
        return workClass == WorkClass.CONTINUING ? continuing : fresh;
    }

    List<Queue<T>> queues() {
        return List.of(continuing, fresh);
    }

    int length() {
        return continuing.requests.size() + fresh.requests.size();
    }

    boolean isShedding(long now) {
        return fresh.delay.isShedding(now) || continuing.delay.isShedding(now);
    }

    /// Whether a request of this class would overtake nobody, and finds a place.
    boolean isOpenTo(WorkClass workClass) {
        if (!continuing.requests.isEmpty()) return false;
        return workClass == WorkClass.CONTINUING
                ? window.hasRoom(2)
                : fresh.requests.isEmpty() && window.hasRoom(1);
    }

    /// The request whose turn it is; null if there is none, or no place for it.
    @Nullable Waiting<T> next() {
        if (continuing.requests.isEmpty()) return window.hasRoom(1) ? fresh.requests.peek() : null;
        if (!window.hasRoom(2)) return null;
        boolean isTurnOfNew = continuedInARow >= NEW_WORK_EVERY - 1 && !fresh.requests.isEmpty();
        return (isTurnOfNew ? fresh : continuing).requests.peek();
    }

    /// Removes the request that [#next] has named.
    void take(Waiting<T> next) {
        queueOf(next.workClass()).requests.remove();
        continuedInARow = next.workClass() == WorkClass.CONTINUING ? continuedInARow + 1 : 0;
    }

    long longestWaitNanos(long now) {
        long longest = 0;
        for (Queue<T> queue : queues())
            if (!queue.requests.isEmpty())
                longest = Math.max(longest, now - queue.requests.element().queuedNanos());
        return longest;
    }

    void countOffered(long now) {
        offered++;
        long elapsed = now - secondStartNanos;
        if (elapsed < SECOND) return;
        // The best second is forgotten within minutes, since the kind of requests may change.
        bestPerNano = Math.max((double) served / elapsed, bestPerNano * (isFlooded ? 1 : 0.99));
        // A flood first fills all buffers, which counts as served. The next seconds correct this.
        if (isShedding(now) && !wasShedding) bestPerNano /= 2;
        if (!isFlooded) floodedSinceNanos = now;
        isFlooded = wasShedding && isShedding(now) && offered > 1.25 * bestPerNano * elapsed;
        wasShedding = isShedding(now);
        offered = 0;
        served = 0;
        secondStartNanos = now;
    }

    void countServed() {
        served++;
    }

    /// Whether it sheds, and clearly gets more than it can serve. Making room for others is then
    /// not the reason why it sheds.
    boolean isFlooded(long now) {
        return isFlooded
                && isShedding(now)
                && (now - floodedSinceNanos) % TRIAL_PERIOD_NANOS < TRIAL_PERIOD_NANOS - SECOND;
    }

    double keptPerNano() {
        return KEPT_SHARE * bestPerNano;
    }
}
