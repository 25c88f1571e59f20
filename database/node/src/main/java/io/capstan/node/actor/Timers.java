package io.capstan.node.actor;

import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.Timer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// The named timers of all actors of a node.
///
/// Invariants
/// 1. An actor has at most one timer of a name; scheduling it again moves it.
/// 2. Timers fire in the order of their deadlines; equal deadlines in the order they were set.
///
/// A timer that is postponed again and again (an election timeout under heartbeats) costs no queue
/// work: it keeps its place in the queue and is moved when it comes up too early.
public final class Timers {
    /// Heartbeat timers wait for the node's next tick, so that the heartbeats of many groups to one
    /// peer leave in one turn and share a frame.
    static final Timer HEARTBEAT = new Timer("heartbeat");

    /// A fired timer and its actor.
    public record DueTimer(ActorAddress owner, Timer timer) {}

    private record Key(ActorAddress owner, Timer timer) {
        /// Leaves out the node, which is the same in all keys.
        @Override
        public int hashCode() {
            long actor = 31 * owner.shard().value() + owner.replica().value();
            return 31 * Long.hashCode(actor) + timer.name().hashCode();
        }
    }

    /// One armed timer. `deadline`: when it is due; `queuedAt`: its place in the queue, never
    /// later.
    private static final class ArmedTimer implements Comparable<ArmedTimer> {
        final Key key;
        final long queuedAt;
        final long order;
        long deadline;
        boolean armed = true;

        ArmedTimer(Key key, long deadline, long order) {
            this.key = key;
            this.queuedAt = deadline;
            this.deadline = deadline;
            this.order = order;
        }

        @Override
        public int compareTo(ArmedTimer other) {
            int byTime = Long.compare(queuedAt, other.queuedAt);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    private final long tickNanos;
    private final Map<Key, ArmedTimer> byName = new LinkedHashMap<>();
    private final PriorityQueue<ArmedTimer> queue = new PriorityQueue<>();
    private long order;

    /// `tickNanos`: heartbeats are rounded up to multiples of this.
    public Timers(long tickNanos) {
        this.tickNanos = tickNanos;
    }

    public void schedule(ActorAddress owner, Timer timer, long atNanos) {
        long at = timer.equals(HEARTBEAT) ? roundUpToTick(atNanos) : atNanos;
        Key key = new Key(owner, timer);
        ArmedTimer pending = byName.get(key);
        if (pending != null && pending.queuedAt <= at) {
            pending.deadline = at;
            return;
        }
        if (pending != null) pending.armed = false;
        enqueue(key, at);
    }

    void cancel(ActorAddress owner, Timer timer) {
        ArmedTimer pending = byName.remove(new Key(owner, timer));
        if (pending != null) pending.armed = false;
    }

    /// Removes every timer of an actor that is gone.
    public void cancelAll(ActorAddress owner) {
        byName.values()
                .removeIf(pending -> {
                    boolean its = pending.key.owner().equals(owner);
                    if (its) pending.armed = false;
                    return its;
                });
    }

    /// When the next timer is due; [Long#MAX_VALUE] if none is armed.
    public long nextDeadline() {
        ArmedTimer head = head();
        return head == null ? Long.MAX_VALUE : head.deadline;
    }

    /// Takes the next timer that is due at `now`, or null.
    @Nullable public DueTimer poll(long now) {
        ArmedTimer head = head();
        if (head == null || head.deadline > now) return null;
        queue.poll();
        byName.remove(head.key);
        return new DueTimer(head.key.owner(), head.key.timer());
    }

    /// The first armed timer that stands at its own deadline.
    private @Nullable ArmedTimer head() {
        while (true) {
            ArmedTimer head = queue.peek();
            if (head == null || (head.armed && head.deadline == head.queuedAt)) return head;
            queue.poll();
            if (head.armed) enqueue(head.key, head.deadline);
        }
    }

    private void enqueue(Key key, long at) {
        ArmedTimer pending = new ArmedTimer(key, at, order++);
        byName.put(key, pending);
        queue.add(pending);
    }

    private long roundUpToTick(long atNanos) {
        return Math.ceilDiv(atNanos, tickNanos) * tickNanos;
    }
}
