package io.capstan.replication.log;

import io.capstan.core.id.NodeId;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Creates the evidence for answers: which replicas confirm them, and how old they may be.
///
/// Evidence that is the same for most answers is created once and shared: the leader under its
/// lease, and the members that hold everything committed.
public final class ReadEvidence {
    private static final Optional<Duration> NEWEST = Optional.of(Duration.ZERO);

    private final LogState state;
    private final ReplicaEvidence localEvidence;
    private Progress[] peers = {};
    private long holding = -1;
    private ReplicaEvidence holders = ReplicaEvidence.NONE;

    ReadEvidence(LogState state) {
        this.state = state;
        localEvidence = ReplicaEvidence.of(state.node, NEWEST);
    }

    /// For a read at the leader under its lease.
    public ReplicaEvidence byLease() {
        return localEvidence;
    }

    /// For a read at the leader that a quorum has confirmed in this round.
    ReplicaEvidence byRound(Leader leader, long round) {
        List<NodeId> answered = new ArrayList<>(List.of(state.node));
        List<NodeId> silent = new ArrayList<>();
        for (Progress peer : leader.peers)
            (peer.answeredRound >= round ? answered : silent).add(peer.member.node());
        return new ReplicaEvidence(answered, silent, NEWEST);
    }

    /// For a read here, at an index that the leader has confirmed.
    ReplicaEvidence byLeader() {
        return new ReplicaEvidence(List.of(state.node, state.leaderNode()), List.of(), NEWEST);
    }

    /// For a read of this replica's current state, where everything up to `closed` is applied.
    public ReplicaEvidence byLocalState(HybridTime closed) {
        if (!(state.role instanceof Leader leader) || state.applied < leader.firstIndex)
            return ReplicaEvidence.of(state.node, since(closed));
        // While this replica is the only leader, everything acknowledged is applied here. A later
        // leader acknowledges nothing at or below the timestamp that this one has closed.
        if (leader.lease.holds(state.now)) return localEvidence;
        return ReplicaEvidence.of(state.node, since(HybridTime.max(closed, leader.closed)));
    }

    private Optional<Duration> since(HybridTime closed) {
        if (closed.equals(HybridTime.ZERO)) return Optional.empty();
        long millis = state.now.wall().latestMillis() - closed.millis();
        return Optional.of(Duration.ofMillis(Math.max(0, millis)));
    }

    /// For a committed entry: the members that hold it. Only the leader knows them.
    ReplicaEvidence forCommitted(long index) {
        if (!(state.role instanceof Leader leader)) return ReplicaEvidence.NONE;
        long holds = 0;
        for (int i = 0; i < leader.peers.length; i++)
            if (state.holdsCommitted(leader.peers[i], index)) holds |= 1L << i;
        if (holds == holding && Arrays.equals(leader.peers, peers)) return holders;
        holding = holds;
        peers = leader.peers;
        holders = holders(leader, holds);
        return holders;
    }

    private ReplicaEvidence holders(Leader leader, long holds) {
        List<NodeId> answered = new ArrayList<>(List.of(state.node));
        List<NodeId> silent = new ArrayList<>();
        for (int i = 0; i < leader.peers.length; i++)
            ((holds >> i & 1) == 1 ? answered : silent).add(leader.peers[i].member.node());
        return new ReplicaEvidence(answered, silent, Optional.empty());
    }
}
