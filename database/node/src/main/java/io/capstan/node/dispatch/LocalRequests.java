package io.capstan.node.dispatch;

import io.capstan.core.Invariant;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestPort;
import io.capstan.core.request.Result;
import io.capstan.core.request.SideStatus;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.time.HybridClock;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The node's [RequestPort]. Like frames, its requests wait for the next turn, and its outcomes for
/// the end of a turn, when the effects that they report have been carried out.
///
/// Invariant: the time of a turn is read after its requests were taken, and is later than what
/// their senders have seen.
public final class LocalRequests implements RequestPort {

    /// The most requests that wait for a turn; a further one is not accepted.
    static final int MAX_WAITING = 65_536;

    private record Answer(Receiver receiver, RequestId id, NodeOutcome outcome) {}

    private final ClusterId cluster;
    private final HybridClock clock;
    private final Map<NodeId, Receiver> receivers = new LinkedHashMap<>();
    private final ArrayDeque<Call> waiting = new ArrayDeque<>();
    private final ArrayDeque<Call> taken = new ArrayDeque<>();
    private final ArrayDeque<Answer> answers = new ArrayDeque<>();
    private int marked;

    private volatile SideStatus side = SideStatus.NONE;
    private volatile boolean isSideInUse;

    public LocalRequests(ClusterId cluster, HybridClock clock) {
        this.cluster = cluster;
        this.clock = clock;
    }

    @Override
    public ClusterId cluster() {
        return cluster;
    }

    @Override
    public HybridTime time() {
        return clock.last();
    }

    @Override
    public boolean isFarAhead(HybridTime time) {
        return clock.isFar(time.millis() - clock.last().millis());
    }

    @Override
    public boolean submit(Call call, Receiver receiver) {
        NodeId origin = call.request().origin();
        Invariant.check(origin.isClient(), "%s is no client's endpoint", origin);
        if (waiting.size() >= MAX_WAITING) return false;
        receivers.put(origin, receiver);
        waiting.add(call);
        return true;
    }

    @Override
    public void close(NodeId origin) {
        receivers.remove(origin);
    }

    /// Whether no request waits for a turn.
    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    /// Assigns the waiting requests to this turn. Call it before the clock is read.
    public void markTurn() {
        marked = waiting.size();
    }

    /// Moves the clock past what their senders have seen. Call it before the turn gets its time.
    public void take(long wallMillis) {
        for (; marked > 0; marked--) {
            Call call = waiting.remove();
            if (!call.seen().isAfter(clock.last()) || clock.observe(call.seen(), wallMillis))
                taken.add(call);
            else answer(call.request().origin(), call.request().id(), clockAhead(call, wallMillis));
        }
    }

    private static NodeOutcome clockAhead(Call call, long wallMillis) {
        return new Refusal(
                ErrorCode.CLOCK_AHEAD,
                "the session has seen a time "
                        + (call.seen().millis() - wallMillis)
                        + " ms ahead of this node's clock; correct the wrong clock");
    }

    /// The next request of this turn; null after the last.
    @Nullable Call next() {
        return taken.poll();
    }

    /// Queues the outcome; false if its origin is not on this port.
    boolean answer(NodeId origin, RequestId id, NodeOutcome outcome) {
        Receiver receiver = receivers.get(origin);
        if (receiver != null) answers.add(new Answer(receiver, id, unlessFarAhead(outcome)));
        return receiver != null;
    }

    /// The connections of a node share sessions, and [#take] refuses every request of a session
    /// that has seen the future. So only the request that meets such a row fails. For a shard with
    /// a log the session decides, since some of its answers are still right.
    private NodeOutcome unlessFarAhead(NodeOutcome outcome) {
        if (!(outcome instanceof Outcome.Done done)
                || done.position().position() instanceof Position.LogIndex) return outcome;
        long leadMillis =
                HybridTime.max(done.stamp(), done.position().time()).millis()
                        - clock.last().millis();
        if (!clock.isFar(leadMillis)) return outcome;
        String why =
                "a row of "
                        + done.shard()
                        + " was written at a time "
                        + leadMillis
                        + " ms ahead of this node's clock; see `capstan status`";
        return done.result() instanceof Result.Rows
                ? new Refusal(ErrorCode.CLOCK_AHEAD, why)
                : new Outcome.Unknown(why);
    }

    /// Passes the queued outcomes on.
    public void flush() {
        for (Answer next = answers.poll(); next != null; next = answers.poll())
            next.receiver.answered(next.id, next.outcome);
    }

    @Override
    public SideStatus side() {
        return side;
    }

    public void publish(SideStatus status) {
        side = status;
    }

    @Override
    public void setSideInUse(boolean isInUse) {
        isSideInUse = isInUse;
    }

    public boolean isSideInUse() {
        return isSideInUse;
    }
}
