package io.capstan.replication.log;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.quorum.VoteResult;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.Message;
import java.util.SortedSet;
import java.util.TreeSet;

/// Makes idle shards free of cost: once all members have all entries and there has been no request
/// for a while, leader and followers stop their timers. The liveness layer then watches the
/// leader's node for them.
///
/// The leader announces this in its heartbeats, and stops once every member has answered that it
/// has stopped. A request, a message, or news of the leader's node wakes a replica. A follower then
/// waits a full election timeout. A leader starts with a heartbeat round, because its lease was not
/// renewed meanwhile. It also wakes when the nodes of its quorum fall silent, and then steps down
/// like any leader without answers.
///
/// After CockroachDB's quiescent replicas and TiKV's hibernating regions.
public final class Quiescence {
    private final LogReplica<?> replica;
    private final LogState state;
    private final SortedSet<NodeId> silentNodes = new TreeSet<>();

    public Quiescence(LogReplica<?> replica, LogState state) {
        this.replica = replica;
        this.state = state;
    }

    /// At each heartbeat of the leader: stops its timer if the shard is idle and all members have
    /// stopped theirs. Returns whether it did.
    public boolean tryQuiesce(Leader leader) {
        leader.quiescing = isIdle(leader);
        return leader.quiescing && quiesceIfMembersDid(leader);
    }

    private boolean isIdle(Leader leader) {
        long last = state.log.lastIndex();
        if (state.nanos() - leader.lastActivityNanos < state.options.quiesceAfter().toNanos())
            return false;
        if (state.applied != last || replica.reads.pending() > 0) return false;
        if (replica.transfer.isPending() || replica.reconfiguration.isPending()) return false;
        for (Progress peer : leader.peers) if (peer.match() != last) return false;
        return replica.mayQuiesce(leader);
    }

    /// A member has answered: once all members have stopped, the leader stops, too.
    public void peerAnswered(Leader leader) {
        if (leader.quiescing && isIdle(leader)) quiesceIfMembersDid(leader);
    }

    private boolean quiesceIfMembersDid(Leader leader) {
        for (Progress peer : leader.peers) if (!peer.quiesced) return false;
        state.mark(LogMark.QUIESCED);
        state.quiescent = true;
        leader.lease.expire();
        state.out.cancel(LogState.HEARTBEAT);
        return true;
    }

    /// The leader asks a follower to stop its timer. It does so if its log is complete and applied.
    public boolean quiesceFollower(LogMessage.Heartbeat heartbeat) {
        boolean complete =
                state.verified == heartbeat.lastIndex()
                        && state.log.lastIndex() == heartbeat.lastIndex()
                        && state.applied == heartbeat.lastIndex();
        if (!complete) return false;
        state.quiescent = true;
        state.out.cancel(LogState.ELECTION);
        return true;
    }

    /// A request has arrived.
    public void requested() {
        if (!(state.role instanceof Leader) || !state.quiescent) return;
        state.mark(LogMark.WOKEN_BY_REQUEST);
        wake();
    }

    /// The time without requests begins anew.
    void postpone() {
        requested();
        if (state.role instanceof Leader leader) leader.lastActivityNanos = state.nanos();
    }

    /// The leader is about to step down. Its node stays alive, so nothing else may wake the others.
    void leaving(Leader leader) {
        if (leader.quiescing) wake();
    }

    /// A message has arrived. It wakes the replica, unless it belongs to quiescence itself.
    public void received(Message message) {
        if (!state.quiescent) return;
        if (message instanceof LogMessage.Heartbeat heartbeat && heartbeat.quiesce()) return;
        if (message instanceof LogMessage.HeartbeatResponse) return;
        state.mark(LogMark.WOKEN_BY_MESSAGE);
        wake();
    }

    /// The liveness of a node has changed.
    public void livenessChanged(NodeId node, Liveness liveness) {
        if (liveness == Liveness.ALIVE) silentNodes.remove(node);
        else silentNodes.add(node);
        if (state.role instanceof Leader && state.quiescent && !hearsQuorum()) {
            state.mark(LogMark.WOKEN_BY_LIVENESS);
            wake();
        }
        if (liveness == Liveness.ALIVE || !node.equals(state.leaderNode())) return;
        if (state.role instanceof Leader) return;
        if (state.quiescent) {
            state.mark(LogMark.WOKEN_BY_LIVENESS);
            wake();
        }
        if (liveness == Liveness.DEAD) replica.electionTimer.leaderSuspected();
    }

    private boolean hearsQuorum() {
        return replica.quorum().voteResult(this::isHeard) == VoteResult.WON;
    }

    /// Whether the liveness layer considers the member's node alive.
    public boolean isHeard(ReplicaId member) {
        NodeId node = state.nodeOf(member);
        return !node.isNone() && !silentNodes.contains(node);
    }

    private void wake() {
        state.quiescent = false;
        if (state.role instanceof Leader leader) {
            leader.quiescing = false;
            leader.lastActivityNanos = state.nanos();
            for (Progress peer : leader.peers) {
                peer.heardNanos = state.nanos();
                peer.quiesced = false;
            }
            replica.heartbeats.sendAndSchedule(leader);
        } else {
            // The leader may be alive: no other replica gets this one's vote before an election
            // timeout has passed.
            state.contactNanos = state.nanos();
            state.hadContact = true;
            replica.electionTimer.restartTimer();
        }
    }
}
