package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.function.UnaryOperator;

/// Gives the stored state of a stopped replica to a new one, as if that had installed it as a
/// snapshot. The new replica's log then begins after `index`, in a later term.
public final class StateTakeover {
    private StateTakeover() {}

    /// `next` has the state's range, and the new replica as its only member.
    public static void addTo(KvBatch batch, KvStore.View view, ShardDescriptor next, long index) {
        Invariant.check(next.members().size() == 1, "%s has several members", next);
        addTo(
                batch,
                view,
                next,
                next.members().getFirst().replica(),
                last -> {
                    Invariant.check(index > last.index(), "%s goes back to %s", next, index);
                    return new AppliedState(
                            index, last.term() + 1, last.stamp().next(), last.history());
                });
    }

    /// For a shard without a leader. The new replica has the rows, an empty log, and claims no
    /// mutation.
    public static void addLeaderless(
            KvBatch batch, KvStore.View view, ShardDescriptor next, ReplicaId replica) {
        addTo(batch, view, next, replica, last -> new AppliedState(0, 0, last.stamp().next(), 0));
        long generation = StateGenerations.pointer(view, next.shard()).orElseThrow().generation();
        for (byte kind : new byte[] {StoreKeys.HELD, StoreKeys.MUTATIONS}) {
            Bytes section = StoreKeys.section(next.shard(), generation, kind);
            batch.deleteRange(section, section.prefixEnd());
        }
    }

    private static void addTo(
            KvBatch batch,
            KvStore.View view,
            ShardDescriptor next,
            ReplicaId replica,
            UnaryOperator<AppliedState> position) {
        ShardId shard = next.shard();
        long generation = StateGenerations.pointer(view, shard).orElseThrow().generation();
        Bytes descriptorKey = StoreKeys.section(shard, generation, StoreKeys.DESCRIPTOR);
        Bytes appliedKey = StoreKeys.section(shard, generation, StoreKeys.APPLIED);
        ShardDescriptor stored = StoredDescriptor.decode(view.get(descriptorKey).orElseThrow());
        AppliedState applied =
                position.apply(AppliedState.decode(view.get(appliedKey).orElseThrow()));
        Invariant.check(stored.range().equals(next.range()), "%s takes over %s", next, stored);

        StateGenerations.switchTo(
                view,
                shard,
                new GenerationPointer(generation, replica, applied.index(), next.epoch()),
                batch);
        batch.put(descriptorKey, StoredDescriptor.encode(next));
        batch.put(appliedKey, applied.encode());
    }
}
