package io.capstan.replication.log;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Outcome;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.kernel.log.Entry;

/// The transitions between leader and follower.
///
/// Raft thesis 3.4, 3.5 (leaders), 6.4 (the no-op), 6.2 (stepping down).
public final class Leadership {
    private final LogReplica<?> replica;
    private final LogState state;

    public Leadership(LogReplica<?> replica, LogState state) {
        this.replica = replica;
        this.state = state;
    }

    /// This replica has won the election of the current term.
    public void becomeLeader() {
        Lease lease = new Lease(state.electionTimeoutNanos, state.options.maxClockDrift());
        Leader leader = new Leader(state.log.lastIndex() + 1, lease, state.nanos());
        state.role = leader;
        state.verified = state.log.lastIndex();
        state.out.cancel(LogState.ELECTION);
        replica.replication.resetPeers(leader);
        state.trace("elected", "term=" + state.term());
        state.publishLeadership();
        replica.replication.append(leader, Entry.Kind.NOOP, Bytes.EMPTY, null);
        replica.replication.flush();
        replica.heartbeats.sendAndSchedule(leader);
        replica.reads.leaderChanged();
        replica.transfer.leaderKnown(state.self);
    }

    /// A message of the current leader has arrived.
    public void leaderHeard(ReplicaId leader) {
        replica.electionTimer.leaderHeard();
        switch (state.role) {
            case Role.Follower follower -> {
                if (follower.leader().equals(leader)) return;
                Invariant.check(
                        follower.leader().isNone(),
                        "term %s has the leaders %s and %s",
                        state.term(),
                        follower.leader(),
                        leader);
                state.role = new Role.Follower(leader);
            }
            case Role.Candidate candidate -> {
                if (candidate.reportedRole() == ReplicaRole.CANDIDATE)
                    state.mark(LogMark.ELECTION_LOST_TO_LEADER);
                state.role = new Role.Follower(leader);
            }
            case Leader own ->
                    Invariant.check(
                            false,
                            "term %s has the leaders %s and %s",
                            state.term(),
                            state.self,
                            leader);
        }
        state.publishLeadership();
        replica.reads.leaderChanged();
        replica.transfer.leaderKnown(leader);
    }

    /// Adopts a newer term, and follows its leader if it is known.
    public void follow(long term, ReplicaId leader) {
        boolean led = state.role instanceof Leader;
        if (led) state.mark(LogMark.STEPPED_DOWN_ON_TERM);
        state.mark(LogMark.TERM_LEARNED);
        state.persist(state.hard.withVote(term, ReplicaId.NONE));
        state.verified = state.commit;
        becomeFollower(leader);
    }

    /// Steps down without a newer term.
    public void stepDown(String why) {
        state.trace("stepped-down", "term=" + state.term() + " why=" + why);
        becomeFollower(ReplicaId.NONE);
    }

    private void becomeFollower(ReplicaId leader) {
        boolean led = state.role instanceof Leader;
        if (led) replica.replication.write();
        state.role = new Role.Follower(leader);
        if (led) {
            state.out.cancel(LogState.HEARTBEAT);
            state.out.cancel(LogState.FLUSH);
            state.out.cancel(LogState.SNAPSHOT);
            answerPendingUnknown();
            replica.reconfiguration.leadershipLost();
            replica.electionTimer.restartTimer();
            state.hadContact = false;
            state.quiescent = false;
        }
        state.publishLeadership();
        replica.reads.leaderChanged();
        replica.transfer.leaderKnown(leader);
    }

    /// Answers the pending commands: the next leader may still commit them, or not.
    public void answerPendingUnknown() {
        for (long index = state.commit + 1; index <= state.log.lastIndex(); index++) {
            Command waiting = state.log.proposedAt(index);
            if (waiting == null) continue;
            state.mark(LogMark.UNKNOWN_ON_STEP_DOWN);
            state.log.forgetProposal(index);
            state.out.reply(
                    waiting.tag().id(),
                    new Outcome.Unknown(
                            state.node
                                    + " stopped leading shard "
                                    + state.configurations.descriptor().shard()
                                    + " before the command was committed; it may still take effect"
                                    + " until its expiry. Retry with the same request id"));
        }
    }
}
