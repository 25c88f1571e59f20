package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.storage.shard.StateLayout.InheritedOutcomes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Writes a split. It copies the dedup records, and neither rows nor outcomes ([StateLayout]).
///
/// The right half begins at the position of the split entry, like a state from a snapshot there. If
/// this node gets no right half from the split, its rows are deleted instead: then the right shard
/// has a replica here that a snapshot fills, in a row space of its own, or none at all.
///
/// `givenUp`: the range of the right half. `lastStartMillis`: no transaction with an outcome in the
/// shard began later.
record ShardSplit(
        KeyRange givenUp,
        Optional<ShardDescriptor> right,
        ReplicaId replica,
        AppliedState applied,
        DedupRecords dedup,
        long lastStartMillis)
        implements BoundsChange {
    @Override
    public void addTo(KvBatch batch, KvStore.View view, ShardRows before) {
        StateLayout left = leftLayout(view, before.layout());
        left.addTo(batch);
        var kept = new KeyRange(before.versionSpan().range().from(), givenUp.from());
        before.cleared().copyTo(left.section(StoreKeys.CLEARED), kept, batch);
        if (right.isPresent() && StateGenerations.owner(view, right.get().shard()).isEmpty()) {
            addRightHalf(right.get(), left, before, view, batch);
        } else {
            VersionSpan rows = new VersionSpan(left.versions(), givenUp);
            batch.deleteRange(rows.from(), rows.until());
        }
    }

    /// What the left half decides from now on must stay hidden from the right half. Its replicas
    /// would see it on some nodes and not on others.
    private StateLayout leftLayout(KvStore.View view, StateLayout parent) {
        if (isEmpty(view, StateLayout.outcomeSections(parent.outcomeSpace()))) return parent;
        List<InheritedOutcomes> inherited = new ArrayList<>(parent.inherited());
        inherited.addFirst(new InheritedOutcomes(parent.outcomeSpace(), lastStartMillis));
        return new StateLayout(
                parent.shard(),
                parent.generation(),
                parent.addedSpaces() + 1,
                parent.rowSpace(),
                parent.nextSpace(),
                inherited);
    }

    private static boolean isEmpty(KvStore.View view, List<Bytes> sections) {
        for (Bytes section : sections)
            try (KvStore.Cursor cursor = view.scan(section, section.prefixEnd())) {
                if (cursor.next()) return false;
            }
        return true;
    }

    private void addRightHalf(
            ShardDescriptor half,
            StateLayout left,
            ShardRows before,
            KvStore.View view,
            KvBatch batch) {
        ShardId shard = half.shard();
        long generation = StateGenerations.nextNumber(view, shard);
        Bytes own = StoreKeys.generation(shard, generation);
        StateLayout layout =
                new StateLayout(shard, generation, 0, left.rowSpace(), own, left.inherited());
        layout.addTo(batch);
        before.cleared().copyTo(layout.section(StoreKeys.CLEARED), givenUp, batch);
        batch.put(layout.section(StoreKeys.APPLIED), applied.encode());
        batch.put(layout.section(StoreKeys.DESCRIPTOR), StoredDescriptor.encode(half));
        dedup.forEach((client, row) -> batch.put(StoreKeys.dedup(shard, generation, client), row));
        before.gcHorizon()
                .map(horizon -> Bytes.ofLong(horizon.value()))
                .ifPresent(horizon -> batch.put(layout.section(StoreKeys.GC_HORIZON), horizon));
        GenerationPointer pointer =
                new GenerationPointer(generation, replica, applied.index(), half.epoch());
        StateGenerations.switchTo(view, shard, pointer, batch);
    }
}
