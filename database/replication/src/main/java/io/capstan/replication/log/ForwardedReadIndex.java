package io.capstan.replication.log;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.ReplicaEvidence;
import java.util.ArrayList;
import java.util.List;

/// ReadIndex at a replica that is not the leader: asks the leader for an index, waits until it is
/// applied here, and serves the reads here.
///
/// One request is in flight at a time, for all reads that waited when it was sent; later reads
/// share the next one. An unanswered request is repeated under a new number, so no answer to an
/// older request can confirm it. That includes requests from before a restart, because numbers
/// start at a random value.
///
/// Raft thesis 6.4 (last paragraph).
final class ForwardedReadIndex {
    private record ConfirmedRead(Reads.PendingRead read, long index, ReplicaEvidence evidence) {}

    private final LogReplica<?> replica;
    private final LogState state;
    private final Reads reads;
    private List<Reads.PendingRead> next = new ArrayList<>();
    private List<Reads.PendingRead> asked = new ArrayList<>();
    private final List<ConfirmedRead> confirmed = new ArrayList<>();
    private long correlationId;

    ForwardedReadIndex(LogReplica<?> replica, LogState state, Reads reads) {
        this.replica = replica;
        this.state = state;
        this.reads = reads;
    }

    int pending() {
        return next.size() + asked.size() + confirmed.size();
    }

    void read(Reads.PendingRead read) {
        next.add(read);
        reads.scheduleTimer();
        sendRequest();
    }

    private void sendRequest() {
        ReplicaId leader = state.leader();
        if (!asked.isEmpty() || next.isEmpty() || leader.isNone()) return;
        List<Reads.PendingRead> empty = asked;
        asked = next;
        next = empty;
        correlationId = nextCorrelationId();
        state.out.send(
                state.addressOf(leader),
                new LogMessage.ReadIndexRequest(state.term(), correlationId));
    }

    private long nextCorrelationId() {
        long from =
                correlationId != 0
                        ? correlationId
                        : state.random.nextLong() ^ state.now.hybrid().value() ^ state.nanos();
        return Math.max(1, (from + 1) & Long.MAX_VALUE);
    }

    void on(LogMessage.ReadIndexResponse response) {
        if (response.correlationId() != correlationId || asked.isEmpty()) return;
        if (!response.granted()) {
            requeueAsked();
            return;
        }
        // The leader's committed entries are committed here, too, as far as this log is known to
        // equal the leader's.
        replica.applier.commitTo(Math.min(response.index(), state.verified));
        ReplicaEvidence evidence = replica.readEvidence.byLeader();
        for (Reads.PendingRead read : asked)
            confirmed.add(new ConfirmedRead(read, response.index(), evidence));
        asked.clear();
        applied();
        sendRequest();
    }

    /// Serves the reads whose index is applied now.
    void applied() {
        if (confirmed.isEmpty()) return;
        confirmed.removeIf(one -> {
            if (one.index() > state.applied) return false;
            state.mark(LogMark.READ_BY_INDEX_AT_FOLLOWER);
            reads.serve(one.read().id(), one.read().seen(), one.index(), one.evidence());
            return true;
        });
    }

    /// The timer fired: refuses reads that have waited too long, and repeats an unanswered request.
    void timerFired() {
        next.removeIf(reads::refuseIfExpired);
        asked.removeIf(reads::refuseIfExpired);
        confirmed.removeIf(one -> reads.refuseIfExpired(one.read()));
        requeueAsked();
        sendRequest();
    }

    private void requeueAsked() {
        next.addAll(0, asked);
        asked.clear();
    }

    /// The leader has changed: returns every read that has no index yet.
    List<Reads.PendingRead> takePending() {
        requeueAsked();
        List<Reads.PendingRead> open = next;
        next = new ArrayList<>();
        return open;
    }
}
