package io.capstan.replication.paxos;

import io.capstan.core.id.ReplicaId;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.Entry;
import io.capstan.replication.log.Leader;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.Progress;
import java.util.List;
import java.util.TreeMap;

/// Phase two at the leader: finds the chosen slots, and sends an acceptor the slots that it lacks
/// before those that it has accepted out of order.
///
/// Each slot is chosen on its own, by whichever quorum has accepted it. The commit index is the end
/// of the chosen slots without a gap; slots apply in that order.
///
/// ```
/// slot        5  6  7
/// leader      x  x  x
/// acceptor 2  x     x     all three are chosen, although neither
/// acceptor 3     x        acceptor has the leader's log
/// ```
///
/// Invariant: nothing is committed in a ballot before a quorum has
/// [established][PaxosState#established] it, so every later phase one learns of this ballot.
final class PhaseTwo {
    private final PaxosReplica replica;
    private final PaxosState state;

    /// For each acceptor, the start of the last gap that was sent again. If that is lost too, the
    /// next heartbeat shows it.
    private final TreeMap<ReplicaId, Long> resentGaps = new TreeMap<>();

    PhaseTwo(PaxosReplica replica, PaxosState state) {
        this.replica = replica;
        this.state = state;
    }

    /// Acceptances of earlier ballots count for nothing.
    void begin() {
        state.acceptedBeyond.clear();
        resentGaps.clear();
    }

    void on(ActorAddress from, PaxosMessage.Accepted accepted) {
        replica.replication.on(from, accepted.inOrder());
        if (accepted.beyond().isEmpty()) {
            state.acceptedBeyond.remove(from.replica());
            return;
        }
        if (!(state.role instanceof Leader leader)) return;
        Progress peer = leader.peer(from.replica());
        if (peer == null) return;
        state.acceptedBeyond.put(from.replica(), accepted.beyond());
        resendGap(leader, peer, accepted.beyond().getFirst().first());
        if (isChosen(leader, accepted.beyond().getLast().last())
                && !isChosen(leader, peer.match() + 1))
            state.mark(PaxosMark.SLOT_CHOSEN_OUT_OF_ORDER);
        replica.replication.advanceCommit(leader);
    }

    private void resendGap(Leader leader, Progress peer, long until) {
        long first = peer.match() + 1;
        if (first >= until || peer.mode() != Progress.Mode.REPLICATE || !state.log.isCached(first))
            return;
        if (Long.valueOf(first).equals(resentGaps.put(peer.member.replica(), first))) return;
        int most = (int) Math.min(until - first, state.options.maxAppendEntries());
        List<Entry> gap = state.log.slice(first, most, state.options.maxAppendBytes());
        var append =
                new LogMessage.AppendRequest(
                        state.term(),
                        first - 1,
                        state.log.termAt(first - 1),
                        gap,
                        state.commit,
                        leader.closed,
                        state.log.lastIndex());
        state.out.send(peer.address, state.messageFor(append));
    }

    /// An acceptor that restarts may have forgotten that slots of older ballots are chosen, and
    /// then needs them again.
    void on(ActorAddress from, LogMessage.AppendRejected rejected) {
        Progress peer = state.role instanceof Leader leader ? leader.peer(from.replica()) : null;
        if (peer != null) peer.forgetAfter(rejected.hintIndex());
        replica.replication.on(from, rejected);
    }

    /// The last slot that is chosen together with all before it.
    long committable(Leader leader) {
        long last = Math.max(state.commit, replica.replication.heldByQuorum());
        if (last < leader.firstIndex) return state.commit;
        while (!state.acceptedBeyond.isEmpty()
                && last < state.log.lastIndex()
                && isChosen(leader, last + 1)) last++;
        return last;
    }

    private boolean isChosen(Leader leader, long slot) {
        return replica.quorum().reached(member -> hasAccepted(leader, member, slot) ? 1 : 0) > 0;
    }

    private boolean hasAccepted(Leader leader, ReplicaId member, long slot) {
        if (member.equals(state.self)) return state.log.durable() >= slot;
        Progress peer = leader.peer(member);
        return peer != null && state.hasAccepted(peer, slot);
    }
}
