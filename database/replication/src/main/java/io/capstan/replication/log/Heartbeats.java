package io.capstan.replication.log;

import io.capstan.core.id.ReplicaId;
import io.capstan.kernel.actor.ActorAddress;

/// The leader's heartbeat rounds. If a quorum answers a round, there is no newer leader: this
/// renews the lease and serves linearizable reads and check-quorum. Each heartbeat carries the
/// commit index and the closed timestamp, and each answer reveals lost appends.
///
/// Raft thesis 3.4 (heartbeats), 6.2 (check-quorum), 6.4 (rounds for reads).
public final class Heartbeats {
    private final LogReplica<?> replica;
    private final LogState state;

    public Heartbeats(LogReplica<?> replica, LogState state) {
        this.replica = replica;
        this.state = state;
    }

    /// The timer fired.
    public void timerFired() {
        if (!(state.role instanceof Leader leader)) return;
        if (!replica.hasQuorumContact(leader)) {
            state.mark(LogMark.STEPPED_DOWN_ON_CHECK_QUORUM);
            replica.leadership.stepDown(
                    "no " + state.quorumName() + " heard for an election timeout");
            return;
        }
        if (leader.lease.wasHeld() && !leader.lease.holds(state.now)) {
            state.mark(LogMark.LEASE_LAPSED);
            leader.lease.expire();
        }
        replica.reads.readIndex().expire();
        replica.reconfiguration.tick(leader);
        replica.snapshotSender.tick(leader);
        replica.tick(leader);
        if (replica.quiescence.tryQuiesce(leader)) return;
        sendAndSchedule(leader);
    }

    /// Starts a round now, and schedules the next.
    public void sendAndSchedule(Leader leader) {
        state.schedule(LogState.HEARTBEAT, state.options.heartbeatInterval().toNanos());
        beginRound(leader);
    }

    /// Starts a round.
    public void beginRound(Leader leader) {
        replica.replication.closeTimestamp(leader);
        long round = leader.lease.begin(state.now);
        LogMessage.Heartbeat heartbeat =
                new LogMessage.Heartbeat(
                        state.term(),
                        round,
                        replica.commitForFollowers(),
                        leader.closed,
                        state.log.lastIndex(),
                        state.log.lastIndex(),
                        leader.quiescing);
        for (Progress peer : leader.peers) state.out.send(peer.address, heartbeat);
        confirmRound(leader);
    }

    /// Whether a quorum has answered within the last election timeout.
    public boolean hasQuorumContact(Leader leader) {
        return replica.quorum().reached(member -> nanosUntilSilent(leader, member)) > 0;
    }

    /// The time until this member counts as silent; 0 if it does already.
    public long nanosUntilSilent(Leader leader, ReplicaId member) {
        if (member.equals(state.self)) return Long.MAX_VALUE;
        Progress peer = leader.peer(member);
        if (peer == null) return 0;
        return Math.max(peer.heardNanos + state.electionTimeoutNanos - state.nanos(), 0);
    }

    public void on(ActorAddress from, LogMessage.Heartbeat heartbeat) {
        replica.leadership.leaderHeard(from.replica());
        replica.applier.commitTo(Math.min(heartbeat.commit(), state.verified));
        replica.reads.closed(heartbeat.closed(), heartbeat.closedIndex());
        boolean quiet = heartbeat.quiesce() && replica.quiescence.quiesceFollower(heartbeat);
        state.respond(
                0,
                from,
                new LogMessage.HeartbeatResponse(
                        state.term(),
                        heartbeat.round(),
                        state.verified,
                        Math.min(state.verified, state.log.durable()),
                        quiet));
    }

    public void on(ActorAddress from, LogMessage.HeartbeatResponse response) {
        if (!(state.role instanceof Leader leader)) return;
        Progress peer = leader.peer(from.replica());
        if (peer == null || response.round() == 0) return;
        peer.heardNanos = state.nanos();
        if (response.round() < peer.answeredRound) return;
        peer.answeredRound = response.round();
        peer.quiesced = response.quiesced();
        confirmRound(leader);
        resendLost(leader, peer, response);
        replica.quiescence.peerAnswered(leader);
    }

    /// Sends again what the answer shows to be lost: acknowledgements, probes or appends. A member
    /// that no longer knows how far its log equals the leader's has restarted; a probe tells it.
    private void resendLost(Leader leader, Progress peer, LogMessage.HeartbeatResponse response) {
        boolean restarted = response.received() < peer.match();
        boolean lost = peer.lost(response.round(), response.received());
        if (peer.mode() == Progress.Mode.REPLICATE && (lost || restarted)) {
            state.mark(LogMark.LOSS_SEEN_BY_HEARTBEAT);
            peer.becomeProbe(peer.match() + 1);
        }
        if (peer.mode() == Progress.Mode.PROBE) peer.probing = false;
        if (response.durable() > peer.match())
            replica.replication.acknowledged(leader, peer, response.durable());
        else replica.replication.replicate(leader, peer);
    }

    /// Records the newest round that a quorum has answered.
    public void confirmRound(Leader leader) {
        long round = replica.confirmedRound(leader);
        if (!leader.lease.confirm(Math.min(round, leader.lease.lastRound()))) return;
        if (leader.lease.holds(state.now)) state.mark(LogMark.LEASE_GRANTED);
        replica.reads.readIndex().confirmed(leader);
    }

    /// The newest round that a quorum has answered.
    public long answeredByQuorum(Leader leader) {
        return replica.quorum().reached(member -> answeredRound(leader, member));
    }

    private long answeredRound(Leader leader, ReplicaId member) {
        if (member.equals(state.self)) return leader.lease.lastRound();
        Progress peer = leader.peer(member);
        return peer == null ? 0 : peer.answeredRound;
    }
}
