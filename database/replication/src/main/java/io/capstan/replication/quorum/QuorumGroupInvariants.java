package io.capstan.replication.quorum;

import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.protocol.GroupInvariants;
import io.capstan.replication.quorum.membership.DepartedReplicas;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.state.MutationLog;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Invariants over all replicas of one shard, checked after every step.
///
/// 1. The epoch of a replica never falls, so no two mutations get the same name.
/// 2. No replica holds a mutation that its coordinator has not numbered.
/// 3. Until it restarts, a replica keeps the mutations that it holds, and its numbers rise.
/// 4. A replica that holds a mutation has the values it wrote, unless later ones replaced them.
final class QuorumGroupInvariants implements GroupInvariants<QuorumMessage> {
    private final SortedMap<ReplicaId, Long> epochs = new TreeMap<>();
    private final SortedMap<WriterIncarnation, Long> numbered = new TreeMap<>();
    private final SortedMap<ReplicaId, LastSeen> lastSeen = new TreeMap<>();

    /// What a replica held and had numbered after its last step. It is compared only with the same
    /// actor object, not with the same epoch: a replica that crashes before its epoch is durable
    /// restarts in the same epoch. After a restart it holds what its store holds, and reads the
    /// rest from its log.
    private record LastSeen(Replica<QuorumMessage> replica, long held, long numbered) {}

    @Override
    public void checkAfterStep(ReplicaId id, Replica<QuorumMessage> replica) {
        if (!(replica instanceof QuorumReplica holder)) return;
        MutationLog mutationLog = holder.log();
        WriterIncarnation origin = mutationLog.writer();
        long epoch = epochs.getOrDefault(id, 0L);
        Invariant.check(
                origin.epoch() >= epoch || mutationLog.isOutdated(),
                "%s is in epoch %s after %s",
                id,
                origin.epoch(),
                epoch);
        epochs.merge(id, origin.epoch(), Math::max);
        numbered.merge(origin, mutationLog.lastNumber(), Math::max);
        for (Map.Entry<WriterIncarnation, Long> held :
                mutationLog.heldMutations().contiguous().counts().entrySet())
            Invariant.check(
                    held.getKey().equals(DepartedReplicas.SHARD_EVENTS)
                            || held.getValue() <= numbered.getOrDefault(held.getKey(), 0L),
                    "%s holds %s of %s, which has numbered %s",
                    id,
                    held.getValue(),
                    held.getKey(),
                    numbered.getOrDefault(held.getKey(), 0L));
        checkProgress(
                id,
                new LastSeen(
                        replica, mutationLog.heldMutations().count(), mutationLog.lastNumber()));
        long mended = holder.merkleSync().repairedRows();
        Invariant.check(mended == 0, "%s lacked %s values whose mutations it held", id, mended);
    }

    private void checkProgress(ReplicaId id, LastSeen life) {
        LastSeen before = lastSeen.put(id, life);
        if (before == null || !before.replica.equals(life.replica)) return;
        Invariant.check(
                life.held >= before.held,
                "%s holds %s mutations after %s",
                id,
                life.held,
                before.held);
        Invariant.check(
                life.numbered >= before.numbered,
                "%s has numbered %s after %s",
                id,
                life.numbered,
                before.numbered);
    }
}
