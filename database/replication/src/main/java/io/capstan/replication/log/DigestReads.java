package io.capstan.replication.log;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Answers requests for a digest of this replica's own rows as of a given time. Each waits until no
/// entry with an earlier timestamp can still arrive, and is then answered here, whether or not this
/// replica is the leader.
///
/// A leader closes timestamps itself; other replicas receive them with appends and heartbeats. An
/// idle shard closes none, so a quiescent replica wakes its leader.
///
/// Invariant: a request that waits longer than [Reads#timeoutNanos], or past its expiry, is
/// refused.
final class DigestReads {
    /// A ReadIndex request with this number only wakes the leader; the numbers of real ones begin
    /// at 1.
    private static final long WAKE_UP = 0;

    private record WaitingDigest(Reads.PendingRead read, HybridTime at) {}

    private final LogState state;
    private final Reads reads;
    private final List<WaitingDigest> waiting = new ArrayList<>();

    DigestReads(LogState state, Reads reads) {
        this.state = state;
        this.reads = reads;
    }

    int pending() {
        return waiting.size();
    }

    void read(Request request, Query.Digest digest) {
        if (!digest.replica().equals(state.self)) {
            refuse(request, "this is " + state.self + ", not " + digest.replica());
        } else if (state.uninitialized) {
            refuse(request, state.self + " has no state yet");
        } else if (reads.isFull()) {
            reads.refuseAsFull(request.id());
        } else {
            Reads.PendingRead read =
                    new Reads.PendingRead(request.id(), request.tag().expiry(), state.nanos(), 0);
            waiting.add(new WaitingDigest(read, digest.at()));
            answerClosed();
            if (waiting.isEmpty()) return;
            wakeLeader();
            reads.scheduleTimer();
        }
    }

    private void refuse(Request request, String why) {
        state.refuse(
                request.id(),
                ErrorCode.LEVEL_UNPROVEN,
                why + "; look up the shard's replicas again");
    }

    private void wakeLeader() {
        ReplicaId leader = state.leader();
        if (!state.quiescent || leader.isNone() || leader.equals(state.self)) return;
        state.out.send(
                state.addressOf(leader), new LogMessage.ReadIndexRequest(state.term(), WAKE_UP));
    }

    /// Answers the requests whose time is closed now.
    void answerClosed() {
        if (waiting.isEmpty()) return;
        waiting.removeIf(one -> {
            long index = closedIndex(one.at());
            if (index < 0) return false;
            reads.serve(one.read().id(), index, ReplicaEvidence.of(state.node, Optional.empty()));
            return true;
        });
    }

    /// The index that covers every entry with a timestamp at or before `at`; negative if that is
    /// not known yet.
    private long closedIndex(HybridTime at) {
        if (reads.closed().compareTo(at) >= 0) return state.applied;
        boolean byUs = state.role instanceof Leader leader && leader.closed.compareTo(at) >= 0;
        return byUs ? state.log.lastIndex() : -1;
    }

    void timerFired() {
        waiting.removeIf(one -> isExpired(one));
        if (!waiting.isEmpty()) wakeLeader();
    }

    private boolean isExpired(WaitingDigest one) {
        if (!reads.hasExpired(one.read())) return false;
        state.refuse(
                one.read().id(),
                ErrorCode.LEVEL_UNPROVEN,
                state.self
                        + " of shard "
                        + state.configurations.descriptor().shard()
                        + " at "
                        + state.node
                        + " has all writes only up to "
                        + reads.closed()
                        + ", not up to "
                        + one.at()
                        + "; retry, or ask for an earlier time");
        return true;
    }
}
