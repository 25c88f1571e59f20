package io.capstan.replication.multiprimary;

import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.protocol.GroupInvariants;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Invariants over all replicas of one shard, checked after every step.
///
/// 1. A replica keeps the writes that it holds, also when it restarts.
/// 2. No replica holds a write that is not durable at its origin.
/// 3. A replica that holds a write also holds all that its origin held before.
final class MultiPrimaryGroupInvariants implements GroupInvariants<MultiPrimaryMessage> {
    private final SortedMap<ReplicaId, VersionVector> held = new TreeMap<>();

    /// For each origin: what it held while this was the number of its last write.
    private final SortedMap<ReplicaId, TreeMap<Long, VersionVector>> history = new TreeMap<>();

    @Override
    public void checkAfterStep(ReplicaId id, Replica<MultiPrimaryMessage> replica) {
        if (!(replica instanceof MultiPrimaryReplica primary)
                || !primary.log().isRecovered()
                || primary.log().isOutdated()) return;
        VersionVector now = primary.log().held();
        VersionVector before = held.put(id, now);
        Invariant.check(
                before == null || now.covers(before), "%s holds %s after %s", id, now, before);
        VersionVector appended = primary.log().appended().held();
        history.computeIfAbsent(id, _ -> new TreeMap<>()).put(appended.latest(id).number(), now);
        for (VersionVector.Latest write : appended.entries())
            if (!write.origin().equals(id)) checkWrite(id, write, appended);
    }

    private void checkWrite(ReplicaId id, VersionVector.Latest write, VersionVector beside) {
        VersionVector atOrigin = held.getOrDefault(write.origin(), VersionVector.EMPTY);
        Invariant.check(
                atOrigin.covers(write.origin(), write.time()),
                "%s holds %s, and its origin only %s",
                id,
                write,
                atOrigin);
        Map.Entry<Long, VersionVector> causes =
                history.getOrDefault(write.origin(), new TreeMap<>()).lowerEntry(write.number());
        if (causes != null)
            Invariant.check(
                    beside.covers(causes.getValue()),
                    "%s holds %s, but %s came after %s",
                    id,
                    beside,
                    write,
                    causes.getValue());
    }
}
