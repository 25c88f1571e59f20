package io.capstan.replication.raft;

import io.capstan.kernel.actor.ActorAddress;
import io.capstan.replication.log.Leader;
import io.capstan.replication.log.Progress;
import org.jspecify.annotations.Nullable;

/// Lets a replica that has lost its rows vote again, once it has all that it may have acknowledged.
///
/// It asks the leader where its log ends, and catches up to there. The commit index would not do:
/// the leader may still count an earlier acknowledgement for a later entry. A nonce shows that the
/// answer is newer than the loss.
///
/// Liskov and Cowling, "Viewstamped Replication Revisited" (2012), section 4.3.
final class Refill {
    private final MemoryReplica replica;
    private final MemoryState state;
    private long nonce;
    private RaftMessage.@Nullable RefillTarget target;

    Refill(MemoryReplica replica, MemoryState state) {
        this.replica = replica;
        this.state = state;
    }

    /// From now on the replica's log counts in no election.
    void begin() {
        state.lostRows = true;
        nonce = state.random.nextLong();
        target = null;
    }

    /// The others may be quiescent, and believe that this replica has everything.
    void wakeGroup() {
        state.sendToVoters(request());
    }

    /// At every heartbeat, because a late acknowledgement from before the loss misleads the leader
    /// again.
    void ask(ActorAddress leader) {
        state.respond(0, leader, request());
    }

    private RaftMessage request() {
        return new RaftMessage.RefillRequest(
                state.term(), nonce, state.uninitialized ? 0 : state.verified);
    }

    void on(ActorAddress from, RaftMessage.RefillRequest request) {
        if (!(state.role instanceof Leader leader)) return;
        Progress peer = leader.peer(from.replica());
        if (peer == null) return;
        if (request.verified() < peer.match()) {
            peer.forgetAfter(request.verified());
            if (peer.mode() != Progress.Mode.SNAPSHOT) peer.becomeProbe(peer.match() + 1);
            replica.replication.replicate(leader, peer);
        }
        state.respond(
                0,
                from,
                new RaftMessage.RefillTarget(state.term(), request.nonce(), state.log.lastIndex()));
    }

    /// The first target of a term stays, so that writes cannot keep the replica from reaching it.
    void on(RaftMessage.RefillTarget answer) {
        if (answer.nonce() == nonce && (target == null || target.term() < answer.term()))
            target = answer;
    }

    void finishIfCaughtUp() {
        if (target == null || target.term() != state.term() || state.uninitialized) return;
        if (state.verified < target.lastIndex()) return;
        target = null;
        state.lostRows = false;
        state.mark(MemoryMark.REFILLED);
        state.trace("refilled", "index=" + state.verified);
    }
}
