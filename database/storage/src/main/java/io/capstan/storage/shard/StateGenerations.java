package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Manages the state generations of a shard. Each generation holds a complete state under its own
/// key prefix. A snapshot fills a new generation beside the old one. Moving the pointer activates
/// it atomically, and the old generation is deleted afterwards.
///
/// Invariant: a generation that the pointer does not name is being filled by a snapshot, is marked
/// for deletion by a row, is a [KeptState], or has no rows but those that other states have claimed
/// ([SectionClaims]).
public final class StateGenerations {
    private StateGenerations() {}

    static Optional<GenerationPointer> pointer(KvStore.View view, ShardId shard) {
        return view.get(pointerKey(shard)).map(GenerationPointer::decode);
    }

    /// A number that no existing generation of the shard has.
    static long nextNumber(KvStore.View view, ShardId shard) {
        long highest = pointer(view, shard).map(GenerationPointer::generation).orElse(0L);
        highest =
                Math.max(
                        highest,
                        InstallProgress.of(view, shard)
                                .map(InstallProgress::generation)
                                .orElse(0L));
        Bytes from = StoreKeys.section(shard, StoreKeys.NO_GENERATION, StoreKeys.OBSOLETE);
        try (KvStore.Cursor cursor = view.scan(from, from.prefixEnd())) {
            while (cursor.next())
                highest = Math.max(highest, cursor.key().longAt(StoreKeys.PREFIX));
        }
        return Math.max(highest, SectionClaims.highestGeneration(view, shard)) + 1;
    }

    /// Activates the generation `to`, and marks the old one and any partly installed snapshot for
    /// deletion.
    static void switchTo(KvStore.View view, ShardId shard, GenerationPointer to, KvBatch batch) {
        markOthersObsolete(view, shard, to.generation(), batch);
        batch.put(pointerKey(shard), to.encode());
    }

    /// The replica whose state the store holds for this shard.
    public static Optional<ReplicaId> owner(KvStore.View view, ShardId shard) {
        return pointer(view, shard).map(GenerationPointer::replica);
    }

    /// The shards that have a state in the store, ascending.
    public static List<ShardId> shards(KvStore.View view) {
        return shardsWithKeys(view).stream().filter(each -> owner(view, each).isPresent()).toList();
    }

    /// The same, and also those of which only remains are left, for [#deleteObsolete].
    public static List<ShardId> shardsWithKeys(KvStore.View view) {
        List<ShardId> shards = new ArrayList<>();
        Bytes from = Bytes.EMPTY;
        do {
            try (KvStore.Cursor cursor = view.scan(from, Bytes.EMPTY)) {
                if (!cursor.next()) break;
                shards.add(new ShardId(cursor.key().longAt(0)));
                from = cursor.key().slice(0, Long.BYTES).prefixEnd();
            }
        } while (!from.isEmpty());
        return shards;
    }

    /// Drops the shard if its state belongs to this replica; [#deleteObsolete] deletes the rows.
    public static void dropShard(
            KvStore.View view, ShardId shard, ReplicaId replica, KvBatch batch) {
        if (!owner(view, shard).equals(Optional.of(replica))) return;
        markOthersObsolete(view, shard, StoreKeys.NO_GENERATION, batch);
        batch.delete(pointerKey(shard));
    }

    private static void markOthersObsolete(
            KvStore.View view, ShardId shard, long except, KvBatch batch) {
        pointer(view, shard)
                .filter(old -> old.generation() != except)
                .ifPresent(old -> markObsolete(shard, old.generation(), batch));
        InstallProgress.of(view, shard)
                .ifPresent(half -> {
                    if (half.generation() != except) markObsolete(shard, half.generation(), batch);
                    batch.delete(InstallProgress.key(shard));
                });
    }

    static void markObsolete(ShardId shard, long generation, KvBatch batch) {
        batch.put(StoreKeys.obsolete(shard, generation), Bytes.EMPTY);
    }

    /// Deletes the rows of one generation that is marked for deletion, if there is one. Returns
    /// whether there may be more. The rows are deleted as one range, whatever their number:
    /// deleting them one by one would have to skip the ones already deleted again and again. What
    /// other shards use stays. No other batch may be waiting.
    public static boolean deleteObsolete(KvStore.View view, ShardId shard, KvBatch batch) {
        Bytes marks = StoreKeys.section(shard, StoreKeys.NO_GENERATION, StoreKeys.OBSOLETE);
        try (KvStore.Cursor mark = view.scan(marks, marks.prefixEnd())) {
            if (!mark.next()) return false;
            long generation = mark.key().longAt(StoreKeys.PREFIX);
            if (view.get(KeptState.key(shard, generation)).isEmpty())
                delete(StateLayout.of(view, shard, generation), view, batch);
            batch.delete(mark.key());
            return true;
        }
    }

    static void delete(StateLayout layout, KvStore.View view, KvBatch batch) {
        Bytes own = layout.ownSpace();
        if (view.get(layout.section(StoreKeys.LAYOUT)).isPresent()) {
            KeyRange range = StoredDescriptor.of(view, layout).range();
            SectionClaims.release(new VersionSpan(layout.versions(), range), own, view, batch);
            for (Bytes space : layout.outcomeSpaces())
                for (Bytes section : StateLayout.outcomeSections(space))
                    SectionClaims.release(section, own, view, batch);
        }
        SectionClaims.deleteUnclaimed(own, view, batch);
    }

    static Bytes pointerKey(ShardId shard) {
        return StoreKeys.section(shard, StoreKeys.NO_GENERATION, StoreKeys.POINTER);
    }
}
