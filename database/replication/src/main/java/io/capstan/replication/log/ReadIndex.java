package io.capstan.replication.log;

import io.capstan.core.request.ReplicaEvidence;
import io.capstan.kernel.actor.ActorAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// ReadIndex at the leader: a read may be served at the commit index at which it arrived, once a
/// quorum has answered a heartbeat round that began *after* it arrived.
///
/// Many reads share a round. Those that arrive during a round wait for the next one, and a late
/// answer of an earlier round confirms none of them.
///
/// Invariants
/// 1. Nothing is confirmed before an entry of the leader's own term is committed: until then its
///    commit index may be lower than what is already committed.
/// 2. Waiting requests are ordered by their rounds.
///
/// Raft thesis 6.4.
final class ReadIndex {
    /// A request that waits for an index.
    sealed interface Requester {}

    /// A read of this replica.
    record LocalRead(Reads.PendingRead read) implements Requester {}

    /// Another replica, on behalf of its own reads.
    record RemoteReplica(ActorAddress from, long correlationId) implements Requester {}

    private record WaitingRequest(Requester requester, long round, long index) {}

    private final LogReplica<?> replica;
    private final LogState state;
    private final Reads reads;
    private final List<Requester> beforeTermCommit = new ArrayList<>();
    private final ArrayDeque<WaitingRequest> waiting = new ArrayDeque<>();

    ReadIndex(LogReplica<?> replica, LogState state, Reads reads) {
        this.replica = replica;
        this.state = state;
        this.reads = reads;
    }

    int pending() {
        return beforeTermCommit.size() + waiting.size();
    }

    /// Whether a read at the commit index is linearizable now, without a round.
    boolean canServeByLease(Leader leader) {
        return hasCommittedInTerm(leader) && state.options.leases() && replica.hasLease(leader);
    }

    boolean hasCommittedInTerm(Leader leader) {
        return state.commit >= leader.firstIndex;
    }

    void read(Leader leader, Requester reader) {
        if (!hasCommittedInTerm(leader)) {
            state.mark(LogMark.READ_HELD_UNTIL_TERM_COMMITS);
            beforeTermCommit.add(reader);
            return;
        }
        if (canServeByLease(leader)) {
            grant(reader, state.commit, replica.readEvidence.byLease());
            return;
        }
        boolean idle = waiting.isEmpty();
        waiting.add(new WaitingRequest(reader, leader.lease.lastRound() + 1, state.commit));
        if (idle) replica.heartbeats.beginRound(leader);
    }

    private void grant(Requester reader, long index, ReplicaEvidence evidence) {
        switch (reader) {
            case LocalRead here -> {
                state.count(LogMark.READ_BY_INDEX);
                reads.serve(here.read().id(), here.read().seen(), index, evidence);
            }
            case RemoteReplica there -> answer(there, index, true);
        }
    }

    private void answer(RemoteReplica there, long index, boolean granted) {
        state.respond(
                0,
                there.from(),
                new LogMessage.ReadIndexResponse(
                        state.term(), there.correlationId(), index, granted));
    }

    void on(ActorAddress from, LogMessage.ReadIndexRequest request) {
        RemoteReplica there = new RemoteReplica(from, request.correlationId());
        boolean room = pending() < state.options.maxPendingReads();
        if (state.role instanceof Leader leader && room) read(leader, there);
        else answer(there, 0, false);
    }

    /// The first entry of the term is committed: requests that arrived before can continue.
    void termCommitted(Leader leader) {
        List<Requester> held = List.copyOf(beforeTermCommit);
        beforeTermCommit.clear();
        for (Requester reader : held) read(leader, reader);
    }

    /// A quorum has answered a round.
    void confirmed(Leader leader) {
        long round = leader.lease.confirmedRound();
        while (!waiting.isEmpty() && waiting.getFirst().round() <= round) {
            WaitingRequest read = waiting.removeFirst();
            ReplicaEvidence evidence = replica.readEvidence.byRound(leader, read.round());
            grant(read.requester(), read.index(), evidence);
        }
        boolean nextIsDue =
                !waiting.isEmpty() && waiting.getFirst().round() > leader.lease.lastRound();
        if (nextIsDue) replica.heartbeats.beginRound(leader);
    }

    /// Refuses reads that have waited too long.
    void expire() {
        beforeTermCommit.removeIf(this::isExpired);
        waiting.removeIf(one -> isExpired(one.requester()));
    }

    private boolean isExpired(Requester reader) {
        return switch (reader) {
            case LocalRead here -> reads.refuseIfExpired(here.read());
            case RemoteReplica there -> false;
        };
    }

    /// This replica is no longer leader: returns its own pending reads. Other replicas will ask
    /// again.
    List<Reads.PendingRead> takePending() {
        List<Reads.PendingRead> open = new ArrayList<>();
        for (Requester reader : beforeTermCommit)
            if (reader instanceof LocalRead(Reads.PendingRead read)) open.add(read);
        for (WaitingRequest one : waiting)
            if (one.requester() instanceof LocalRead(Reads.PendingRead read)) open.add(read);
        beforeTermCommit.clear();
        waiting.clear();
        return open;
    }
}
