package io.capstan.replication.paxos;

import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.protocol.GroupInvariants;
import io.capstan.replication.log.Leader;
import io.capstan.replication.log.LogState;
import io.capstan.replication.log.TermMessage;
import java.util.TreeMap;

/// Checks all replicas of one shard after every step.
///
/// - A ballot has at most one leader, and a running replica's promise never falls.
/// - Agreement: replicas that have committed a slot have the same value and timestamp in it.
/// - Timestamps rise from slot to slot.
/// - The leader of the highest ballot has recovered the last committed slot.
final class PaxosGroupInvariants implements GroupInvariants<TermMessage> {
    /// How many of the newest slots and ballots are compared.
    private static final int REMEMBERED = 1 << 12;

    /// A running replica after its last step; after a restart it is a new object.
    private record LastSeen(PaxosReplica replica, long ballot, long commit) {}

    private final TreeMap<ReplicaId, LastSeen> lastSeen = new TreeMap<>();
    private final TreeMap<Long, ReplicaId> leaders = new TreeMap<>();
    private final TreeMap<Long, Entry> committed = new TreeMap<>();

    @Override
    public void checkAfterStep(ReplicaId id, Replica<TermMessage> stepped) {
        if (!(stepped instanceof PaxosReplica replica)) return;
        LogState state = replica.state;
        LastSeen before = lastSeen.put(id, new LastSeen(replica, state.term(), state.commit));
        if (state.role instanceof Leader) checkLeader(id, state);
        if (before == null || !before.replica().equals(replica)) return;
        Invariant.check(
                state.term() >= before.ballot(),
                "a promise fell from %s to %s",
                before.ballot(),
                state.term());
        Invariant.check(
                state.commit >= before.commit(),
                "a commit fell from %s to %s",
                before.commit(),
                state.commit);
        for (long slot = Math.max(before.commit(), state.log.previousIndex()) + 1;
                slot <= state.commit;
                slot++) {
            Entry entry = state.log.entry(slot);
            if (entry != null) checkCommitted(id, entry);
        }
    }

    private void checkLeader(ReplicaId id, LogState state) {
        ReplicaId known = leaders.putIfAbsent(state.term(), id);
        Invariant.check(
                known == null || known.equals(id),
                "ballot %s has two leaders: %s and %s",
                state.term(),
                known,
                id);
        if (leaders.size() > REMEMBERED) leaders.pollFirstEntry();
        if (known != null || leaders.lastKey() > state.term() || committed.isEmpty()) return;
        Entry last = committed.lastEntry().getValue();
        Entry own = state.log.entry(last.index());
        Invariant.check(
                state.commit >= last.index() || (own != null && isSameValue(own, last)),
                "leader %s of ballot %s has not recovered the committed slot %s",
                id,
                state.term(),
                last.index());
    }

    private void checkCommitted(ReplicaId id, Entry entry) {
        Entry known = committed.putIfAbsent(entry.index(), entry);
        Invariant.check(
                known == null || isSameValue(known, entry),
                "%s has committed %s, and others %s",
                id,
                entry,
                known);
        Entry previous = committed.get(entry.index() - 1);
        Invariant.check(
                previous == null || entry.stamp().isAfter(previous.stamp()),
                "slot %s is not stamped above its predecessor",
                entry.index());
        if (committed.size() > REMEMBERED) committed.pollFirstEntry();
    }

    private static boolean isSameValue(Entry one, Entry other) {
        return one.stamp().equals(other.stamp())
                && one.kind() == other.kind()
                && one.body().equals(other.body());
    }
}
