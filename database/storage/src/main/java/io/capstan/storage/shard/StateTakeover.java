package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;

/// Gives the stored state of a stopped replica to a new one, as if that had installed it as a
/// snapshot. The new replica's log then begins after `index`, in a later term.
public final class StateTakeover {
    private StateTakeover() {}

    /// `next` has the state's range, and the new replica as its only member.
    public static void addTo(KvBatch batch, KvStore.View view, ShardDescriptor next, long index) {
        ShardId shard = next.shard();
        long generation = StateGenerations.pointer(view, shard).orElseThrow().generation();
        Bytes descriptorKey = StoreKeys.section(shard, generation, StoreKeys.DESCRIPTOR);
        Bytes appliedKey = StoreKeys.section(shard, generation, StoreKeys.APPLIED);
        ShardDescriptor stored = StoredDescriptor.decode(view.get(descriptorKey).orElseThrow());
        AppliedState last = AppliedState.decode(view.get(appliedKey).orElseThrow());
        Invariant.check(
                stored.range().equals(next.range())
                        && next.members().size() == 1
                        && index > last.index(),
                "%s takes over %s",
                next,
                stored);
        ReplicaId replica = next.members().getFirst().replica();
        StateGenerations.switchTo(
                view,
                shard,
                new GenerationPointer(generation, replica, index, next.epoch()),
                batch);
        batch.put(descriptorKey, StoredDescriptor.encode(next));
        batch.put(
                appliedKey,
                new AppliedState(index, last.term() + 1, last.stamp().next(), last.history())
                        .encode());
    }
}
