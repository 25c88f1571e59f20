package io.capstan.replication.primarybackup;

import io.capstan.core.id.ReplicaId;
import io.capstan.kernel.actor.Liveness;
import io.capstan.replication.log.Leader;
import io.capstan.replication.log.Progress;
import java.util.SortedMap;
import java.util.TreeMap;

/// A primary's opinion of each other member: whether writes can wait for it.
final class Backups {
    /// A member is silent only if it has missed so many rounds, so that a pause of the primary
    /// itself drops nobody. On a dead node it needs to miss no more.
    private static final int MISSED_ROUNDS = 3;

    /// A member that answers is given so many election timeouts to store an entry.
    private static final int MAX_LAG_TIMEOUTS = 2;

    /// The log ended at `index` at this time, and the member did not hold all of it.
    private record Target(long index, long sinceNanos) {}

    private final PrimaryBackupState state;
    private final Leader leader;
    private final ReplicaId deposed;
    private final SortedMap<ReplicaId, Target> targets = new TreeMap<>();

    /// `deposed`: the former primary, which counts as silent until it answers.
    Backups(PrimaryBackupState state, Leader leader, ReplicaId deposed) {
        this.state = state;
        this.leader = leader;
        this.deposed = deposed;
    }

    void observe() {
        targets.keySet().removeIf(member -> leader.peer(member) == null);
        for (Progress peer : leader.peers) {
            Target target = targets.get(peer.member.replica());
            if (target == null || peer.match() >= target.index())
                targets.put(
                        peer.member.replica(), new Target(state.log.lastIndex(), state.nanos()));
        }
    }

    boolean keepsUp(ReplicaId member) {
        if (member.equals(state.self)) return true;
        Progress peer = leader.peer(member);
        return peer != null && !isSilent(peer) && !lags(member) && !state.isLeaving(member);
    }

    /// Whether it is so close that writes would hardly notice waiting for it.
    boolean hasCaughtUp(Progress peer) {
        return keepsUp(peer.member.replica())
                && peer.mode() == Progress.Mode.REPLICATE
                && peer.answeredRound > 0
                && peer.match() + state.options.promotionLag() >= state.commit;
    }

    /// The primary, and the members that answer.
    int answering() {
        int count = 1;
        for (Progress peer : leader.peers) if (!isSilent(peer)) count++;
        return count;
    }

    /// Whether there are backups in sync, and none of them answers.
    boolean areAllSilent() {
        boolean any = false;
        for (Progress peer : leader.peers) {
            if (!state.row.inSync().contains(peer.member.replica())) continue;
            if (!isSilent(peer)) return false;
            any = true;
        }
        return any;
    }

    private boolean isSilent(Progress peer) {
        ReplicaId member = peer.member.replica();
        if (member.equals(deposed) && peer.answeredRound == 0) return true;
        if (leader.lease.lastRound() - peer.answeredRound < MISSED_ROUNDS) return false;
        long patience =
                state.livenessOf(member) == Liveness.DEAD
                        ? MISSED_ROUNDS * state.heartbeatNanos()
                        : state.electionTimeoutNanos;
        return state.nanos() - peer.heardNanos >= patience;
    }

    private boolean lags(ReplicaId member) {
        Target target = targets.get(member);
        return target != null
                && state.nanos() - target.sinceNanos()
                        > MAX_LAG_TIMEOUTS * state.electionTimeoutNanos;
    }
}
