package io.capstan.replication.log;

import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.protocol.GroupInvariants;
import java.util.Arrays;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks the five properties of Raft (thesis, figure 3.2) over all replicas of one shard, after
/// every step. The cost of a check is the number of newly committed entries.
///
/// - Election safety: at most one leader per term.
/// - Log matching and state machine safety: if two replicas have committed an index, its term and
///   timestamp are the same on both (timestamps of the last [#STAMPS] indexes are compared).
/// - Leader completeness: a new leader's log contains the newest entry that any replica knew to be
///   committed.
/// - The commit index and the term of a running replica never fall.
/// - One configuration per epoch: no two descriptors are committed with the same number.
public final class LogGroupInvariants<M extends Message> implements GroupInvariants<M> {
    public static final int STAMPS = 1 << 14;

    /// The state of a running replica after its last step; after a restart it is a new object.
    private static final class LastSeen {
        final LogReplica<?> replica;
        long term;
        long commit;

        /// The last term in which it was leader, and the last descriptor that was checked.
        long led;

        @Nullable ShardDescriptor agreed;

        LastSeen(LogReplica<?> replica) {
            this.replica = replica;
            this.commit = replica.state.commit;
        }
    }

    private final TreeMap<ReplicaId, LastSeen> lastSeen = new TreeMap<>();
    private final TreeMap<Long, ReplicaId> leaders = new TreeMap<>();
    private final TreeMap<Long, ShardDescriptor> epochs = new TreeMap<>();

    /// The terms of committed entries, as runs: run i begins at `starts[i]`.
    private long[] starts = new long[16];

    private long[] terms = new long[16];
    private int runs;
    private long committed;
    private final long[] stamps = new long[STAMPS];

    @Override
    public void checkAfterStep(ReplicaId id, Replica<M> stepped) {
        if (!(stepped instanceof LogReplica<?> replica)) return;
        LastSeen before = lastSeen.get(id);
        if (before == null || !before.replica.equals(replica)) {
            before = new LastSeen(replica);
            lastSeen.put(id, before);
            // A shard that was split off begins with an entry of its parent.
            if (runs == 0 && before.commit > 0)
                addCommitted(before.commit, replica.state.log.termAt(before.commit));
        }
        checkTerm(id, replica, before);
        checkCommitted(id, replica, before);
        checkConfiguration(replica, before);
    }

    private void checkTerm(ReplicaId id, LogReplica<?> replica, LastSeen before) {
        long term = replica.state.term();
        Invariant.check(term >= before.term, "a term fell from %s to %s", before.term, term);
        before.term = term;
        if (before.led == term || !(replica.state.role instanceof Leader)) return;
        before.led = term;
        ReplicaId known = leaders.putIfAbsent(term, id);
        if (known == null) {
            checkComplete(id, replica);
            while (leaders.size() > 1024) leaders.pollFirstEntry();
        } else {
            Invariant.check(
                    known.equals(id), "term %s has two leaders: %s and %s", term, known, id);
        }
    }

    /// Checks only the newest leader. A replica that counts its votes late, after another one was
    /// elected in a higher term, need not have what that one has committed.
    private void checkComplete(ReplicaId id, LogReplica<?> leader) {
        if (leaders.lastKey() > leader.state.term()) return;
        EntryLog log = leader.state.log;
        Invariant.check(
                log.lastIndex() >= committed,
                "leader %s of term %s ends at %s, but %s is committed",
                id,
                leader.state.term(),
                log.lastIndex(),
                committed);
        if (committed == 0 || committed < log.previousIndex()) return;
        Invariant.check(
                log.termAt(committed) == termOf(committed),
                "leader %s of term %s lacks the committed entry %s",
                id,
                leader.state.term(),
                committed);
    }

    private void checkCommitted(ReplicaId id, LogReplica<?> replica, LastSeen before) {
        LogState state = replica.state;
        Invariant.check(
                state.commit >= before.commit,
                "a commit fell from %s to %s",
                before.commit,
                state.commit);
        // After a recovery, a snapshot skips a billion indexes.
        long first = Math.max(before.commit + 1, state.log.previousIndex());
        for (long index = first; index <= state.commit; index++) checkEntry(id, state, index);
        before.commit = state.commit;
    }

    private void checkEntry(ReplicaId id, LogState state, long index) {
        long term = state.log.termAt(index);
        if (term < 0) return;
        var entry = state.log.entry(index);
        long stamp = entry == null ? 0 : entry.stamp().value();
        if (index > committed) {
            addCommitted(index, term);
            stamps[(int) (index % STAMPS)] = stamp;
            return;
        }
        Invariant.check(
                termOf(index) == term,
                "%s calls %s of term %s committed, others of term %s",
                id,
                index,
                term,
                termOf(index));
        if (committed - index >= STAMPS || stamp == 0) return;
        long known = stamps[(int) (index % STAMPS)];
        Invariant.check(
                known == 0 || known == stamp,
                "entry %s is committed with two stamps",
                index,
                stamp);
    }

    /// Records a newly committed entry. A snapshot may skip indexes; their terms are unknown until
    /// another replica commits them.
    private void addCommitted(long index, long term) {
        committed = index;
        if (runs > 0 && terms[runs - 1] == term) return;
        if (runs == starts.length) {
            starts = Arrays.copyOf(starts, runs * 2);
            terms = Arrays.copyOf(terms, runs * 2);
        }
        starts[runs] = index;
        terms[runs++] = term;
    }

    private long termOf(long index) {
        int run = runs - 1;
        while (run > 0 && starts[run] > index) run--;
        return terms[run];
    }

    @SuppressWarnings("ReferenceEquality") // only skips what was looked at already
    private void checkConfiguration(LogReplica<?> replica, LastSeen before) {
        ConfigurationHistory configurations = replica.state.configurations;
        if (configurations.index() > replica.state.commit || replica.state.uninitialized) return;
        ShardDescriptor agreed = configurations.descriptor();
        if (agreed == before.agreed) return;
        before.agreed = agreed;
        ShardDescriptor known = epochs.putIfAbsent(agreed.epoch(), agreed);
        Invariant.check(
                known == null || known.equals(agreed),
                "epoch %s is agreed on twice: %s and %s",
                agreed.epoch(),
                known,
                agreed);
        while (epochs.size() > 1024) epochs.pollFirstEntry();
    }
}
