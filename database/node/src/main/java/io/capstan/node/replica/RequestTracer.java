package io.capstan.node.replica;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.OperationKind;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Member;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.CommandCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.trace.TraceStage;
import io.capstan.node.actor.ActorOutbox.Step;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.message.MessageSender;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Follows the few requests that carry a trace, by their ids: reports every [TraceStage] that one
/// reaches on this node to the observer, and tells the other replicas, ahead of the entry, that it
/// is coming.
///
/// Nothing else depends on it: a trace can be lost in a crash or with a frame. Without traced
/// requests it is idle; callers check [#isIdle] before they look into messages or entries.
public final class RequestTracer {
    /// The most requests followed at once; beyond it the oldest is dropped.
    static final int MAX_TRACED = 1_024;

    /// How long a request is followed; later stages are not reported.
    static final long MAX_TRACE_NANOS = 60_000_000_000L;

    /// One traced request. `routerTrace`: its context at this node's router, else none.
    /// `replicaTrace`: its context at the local `replica` that has it or awaits its entry, else
    /// none.
    private static final class TracedRequest {
        final long deadlineNanos;
        TraceContext routerTrace = TraceContext.NONE;
        TraceContext replicaTrace = TraceContext.NONE;
        ActorAddress replica;
        boolean isLeader;

        TracedRequest(ActorAddress replica, long deadlineNanos) {
            this.replica = replica;
            this.deadlineNanos = deadlineNanos;
        }

        boolean isFinished() {
            return routerTrace.isNone() && replicaTrace.isNone();
        }
    }

    /// An entry of a traced request that is not durable yet.
    record PendingEntry(TraceContext trace, ActorAddress replica) {}

    private final ActorAddress self;
    private final HostObserver observer;
    private final MessageSender messageSender;
    private final Map<RequestId, TracedRequest> requests = new LinkedHashMap<>();
    private List<PendingEntry> entryAppended = List.of();
    private long nowNanos;

    public RequestTracer(NodeId self, HostObserver observer, MessageSender sender) {
        this.self = ActorAddress.ofNode(self);
        this.observer = observer;
        this.messageSender = sender;
    }

    /// Whether no request is traced now.
    public boolean isIdle() {
        return requests.isEmpty();
    }

    /// Starts a turn at this time, and drops requests that are too old.
    public void startTurn(long monotonicNanos) {
        nowNanos = monotonicNanos;
        if (requests.isEmpty()) return;
        Iterator<TracedRequest> eldest = requests.values().iterator();
        while (eldest.hasNext() && eldest.next().deadlineNanos <= nowNanos) eldest.remove();
    }

    // ---- at the router ------------------------------------------------------------------------

    /// A client's request has arrived. Returns the request to route: the same one, but with a trace
    /// context whose events appear within this node's span.
    public Request requestRouted(Request request) {
        TraceContext trace = request.trace();
        if (trace.isNone()) return request;
        requests(request.id(), self).routerTrace = trace;
        report(
                trace,
                TraceStage.ROUTED,
                self,
                OperationKind.of(request.operation()).label() + " " + request.table());
        return request.withTrace(trace.childSpan(self.node().value()));
    }

    public void replicaAsked(RequestId id, NodeId node) {
        TracedRequest known = requests.get(id);
        if (known != null && !known.routerTrace.isNone())
            report(known.routerTrace, TraceStage.ASKED, self, node.toString());
    }

    public void answerReceived(RequestId id, NodeId from) {
        TracedRequest known = requests.get(id);
        if (known != null && !known.routerTrace.isNone())
            report(known.routerTrace, TraceStage.HEARD, self, from.toString());
    }

    public void originAnswered(RequestId id, NodeOutcome outcome) {
        TracedRequest known = requests.get(id);
        if (known == null || known.routerTrace.isNone()) return;
        report(known.routerTrace, TraceStage.REPLIED, self, describe(outcome));
        known.routerTrace = TraceContext.NONE;
        if (known.isFinished()) requests.remove(id);
    }

    // ---- at a replica -------------------------------------------------------------------------

    /// A local replica has received the request.
    public void replicaReceived(Request request, ActorAddress replica) {
        if (request.trace().isNone()) return;
        followAt(request.id(), request.trace(), replica).isLeader = true;
        report(request.trace(), TraceStage.TAKEN, replica, "");
    }

    /// The leader announces that the local replica will receive an entry of this request.
    public void entryAnnounced(RequestId id, TraceContext trace, ActorAddress replica) {
        if (trace.isNone()) return;
        followAt(id, trace, replica).isLeader = false;
        report(trace, TraceStage.ANNOUNCED, replica, "");
    }

    /// A replica has appended a record to the log. Call it only when not idle.
    public void entryAppended(@Nullable ReplicaSlot<?> slot, LogRecord record) {
        if (slot == null || !(record instanceof LogRecord.Append append)) return;
        for (Entry entry : append.entries()) {
            if (entry.kind() != Entry.Kind.COMMAND) continue;
            // A protocol may store more after the command.
            RequestId id = CommandCodec.INSTANCE.read(new WireReader(entry.body())).tag().id();
            TracedRequest known = findAt(id, slot.actor.address);
            if (known == null) continue;
            report(
                    known.replicaTrace,
                    TraceStage.APPENDED,
                    known.replica,
                    entry.term() + "/" + entry.index());
            if (entryAppended.isEmpty()) entryAppended = new ArrayList<>();
            entryAppended.add(new PendingEntry(known.replicaTrace, known.replica));
            if (known.isLeader) announce(id, known.replicaTrace, slot);
        }
    }

    private void announce(RequestId id, TraceContext trace, ReplicaSlot<?> leader) {
        for (Member member : leader.activeDescriptor.members())
            if (!member.node().equals(self.node()))
                messageSender.announceTrace(
                        member.node(), leader.shard(), member.replica(), trace, id);
    }

    /// Returns and clears the traced entries appended since the last call.
    List<PendingEntry> takeAppended() {
        List<PendingEntry> taken = entryAppended;
        entryAppended = List.of();
        return taken;
    }

    /// These entries are durable.
    void entriesDurable(List<PendingEntry> synced) {
        for (PendingEntry each : synced) report(each.trace, TraceStage.DURABLE, each.replica, "");
    }

    /// A replica has handed over committed entries. Call it only when not idle.
    public void entriesCommitted(ReplicaSlot<?> slot) {
        for (Step step : slot.actor.out.steps) {
            if (!(step instanceof Step.Apply apply)) continue;
            TracedRequest known = findAt(apply.command().tag().id(), slot.actor.address);
            if (known != null) report(known.replicaTrace, TraceStage.COMMITTED, known.replica, "");
        }
    }

    /// An entry was applied. Call it only when not idle.
    public void entryApplied(ReplicaSlot<?> slot, RequestId id, NodeOutcome outcome) {
        TracedRequest known = findAt(id, slot.actor.address);
        if (known == null) return;
        report(known.replicaTrace, TraceStage.APPLIED, known.replica, describe(outcome));
        if (!known.isLeader) release(id, known);
    }

    /// A local replica, or the node if it has none, answers the router.
    public void replicaAnswered(RequestId id, NodeOutcome outcome) {
        TracedRequest known = requests.get(id);
        if (known == null || known.replicaTrace.isNone() || !known.isLeader) return;
        report(known.replicaTrace, TraceStage.ANSWERED, known.replica, describe(outcome));
        release(id, known);
    }

    // -------------------------------------------------------------------------------------------

    private @Nullable TracedRequest findAt(RequestId id, ActorAddress replica) {
        TracedRequest known = requests.get(id);
        return known == null || known.replicaTrace.isNone() || !known.replica.equals(replica)
                ? null
                : known;
    }

    private TracedRequest followAt(RequestId id, TraceContext trace, ActorAddress replica) {
        TracedRequest held = requests(id, replica);
        held.replicaTrace = trace;
        held.replica = replica;
        return held;
    }

    private void release(RequestId id, TracedRequest known) {
        known.replicaTrace = TraceContext.NONE;
        if (known.isFinished()) requests.remove(id);
    }

    private TracedRequest requests(RequestId id, ActorAddress replica) {
        TracedRequest known = requests.get(id);
        if (known != null) return known;
        if (requests.size() >= MAX_TRACED) requests.remove(requests.keySet().iterator().next());
        TracedRequest fresh = new TracedRequest(replica, nowNanos + MAX_TRACE_NANOS);
        requests.put(id, fresh);
        return fresh;
    }

    private void report(TraceContext trace, TraceStage stage, ActorAddress where, String detail) {
        observer.traceStageReached(trace, stage, where, detail);
    }

    private static String describe(NodeOutcome outcome) {
        return switch (outcome) {
            case Outcome.Done _ -> "done";
            case Refusal refused -> "refused " + refused.code();
            case Outcome.Redirected redirected -> "redirected to " + redirected.leader();
            case Outcome.Unknown _ -> "unknown";
        };
    }
}
