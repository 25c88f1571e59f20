package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Installs a snapshot chunk by chunk into a new state generation, while the old state continues to
/// serve requests. The last chunk activates the new state atomically.
///
/// The progress is written together with the rows. So after a crash the store holds complete
/// chunks, and the transfer resumes after the last one. Chunks of another sender can continue the
/// installation if they start at the same key, because the state at one index is the same on every
/// replica.
public final class SnapshotInstaller {
    /// Stands for the index of a missing state. Every snapshot is newer, even one at index 0.
    public static final long NOTHING = -1;

    private final KvStore store;
    private final ShardId shard;
    private final ReplicaId replica;
    private @Nullable InstallProgress progress;

    public SnapshotInstaller(KvStore store, ShardId shard, ReplicaId replica) {
        this.store = store;
        this.shard = shard;
        this.replica = replica;
        progress = InstallProgress.of(store.latest(), shard).orElse(null);
    }

    /// The last installed chunk of an unfinished snapshot, without its data.
    public Optional<SnapshotChunk> unfinished() {
        InstallProgress half = progress;
        if (half == null) return Optional.empty();
        return store.latest()
                .get(StoreKeys.section(shard, half.generation(), StoreKeys.DESCRIPTOR))
                .map(stored ->
                        new SnapshotChunk(
                                half.index(),
                                half.term(),
                                StoredDescriptor.decode(stored),
                                half.number(),
                                false,
                                Bytes.EMPTY));
    }

    /// Adds the chunk's rows to the batch. The host must write the batch before the next chunk.
    ///
    /// `here`: the index of the existing state, or [#NOTHING].
    public InstallResult install(SnapshotChunk chunk, long here, KvBatch batch) {
        if (chunk.index() <= here)
            return new InstallResult.Refused(
                    "a snapshot at " + chunk.index() + " is not newer than " + here);
        Optional<InstallProgress> half =
                Optional.ofNullable(progress).filter(each -> isSame(each, chunk));
        int last = half.map(InstallProgress::number).orElse(-1);
        boolean seen = chunk.number() >= 0 && chunk.number() <= last;
        // The sender may have removed old versions since its first transfer. If we hold chunks 0 to
        // 5 of that, and the second ends with chunk 3, the chunk 6 that we await never comes.
        if (seen && chunk.last())
            return startOver(batch, "the snapshot ends within the chunks of an earlier transfer");
        if (seen) return new InstallResult.AlreadyInstalled(last);
        if (chunk.number() != last + 1)
            return new InstallResult.Refused(
                    "got chunk " + chunk.number() + " instead of " + (last + 1));
        ChunkData data;
        try {
            data = ChunkData.decode(chunk.data());
            check(chunk, data);
        } catch (MalformedDataException e) {
            return new InstallResult.Refused("malformed: " + e.getMessage());
        }
        if (!data.from().equals(half.map(InstallProgress::resumeAt).orElse(Bytes.EMPTY)))
            return startOver(batch, "the chunk does not start where the last one ended");
        if (half.isEmpty()) return put(chunk, data, begin(batch), batch);
        InstallResult result = put(chunk, data, half.get().generation(), batch);
        mergeGcHorizons(half.get().generation(), data, batch);
        return result;
    }

    private static boolean isSame(InstallProgress half, SnapshotChunk chunk) {
        return half.index() == chunk.index()
                && half.term() == chunk.term()
                && half.epoch() == chunk.descriptor().epoch();
    }

    /// Checks that the snapshot's own position and descriptor rows match the chunk.
    private static void check(SnapshotChunk chunk, ChunkData data) {
        if (chunk.last() != data.until().isEmpty())
            throw new MalformedDataException("the last chunk and the end of the rows do not match");
        for (int i = 0; i < data.keys().size(); i++) {
            Bytes key = data.keys().get(i);
            if (key.length() != 1) continue;
            if (key.at(0) == StoreKeys.APPLIED) checkApplied(chunk, data.values().get(i));
            if (key.at(0) == StoreKeys.DESCRIPTOR) checkDescriptor(chunk, data.values().get(i));
        }
    }

    private static void checkApplied(SnapshotChunk chunk, Bytes stored) {
        AppliedState applied = AppliedState.decode(stored);
        if (applied.index() != chunk.index() || applied.term() != chunk.term())
            throw new MalformedDataException(
                    "a snapshot at " + chunk.index() + " holds the state at " + applied.index());
    }

    private static void checkDescriptor(SnapshotChunk chunk, Bytes stored) {
        ShardDescriptor descriptor = StoredDescriptor.decode(stored);
        if (!descriptor.equals(chunk.descriptor()))
            throw new MalformedDataException(
                    "a snapshot's descriptor differs from the one in its rows");
    }

    private long begin(KvBatch batch) {
        long generation = StateGenerations.nextNumber(store.latest(), shard);
        InstallProgress half = progress;
        if (half == null) return generation;
        StateGenerations.markObsolete(shard, half.generation(), batch);
        return Math.max(generation, half.generation() + 1);
    }

    /// Gives up an unfinished snapshot.
    public void abandon(KvBatch batch) {
        InstallProgress half = progress;
        if (half != null) StateGenerations.markObsolete(shard, half.generation(), batch);
        batch.delete(InstallProgress.key(shard));
        progress = null;
    }

    private InstallResult startOver(KvBatch batch, String why) {
        abandon(batch);
        return new InstallResult.Refused(why + "; start again with chunk 0");
    }

    private InstallResult put(SnapshotChunk chunk, ChunkData data, long generation, KvBatch batch) {
        Bytes prefix = StoreKeys.generation(shard, generation);
        for (int i = 0; i < data.keys().size(); i++)
            batch.put(prefix.concat(data.keys().get(i)), data.values().get(i));
        if (!chunk.last()) {
            InstallProgress now =
                    new InstallProgress(
                            generation,
                            chunk.index(),
                            chunk.term(),
                            chunk.descriptor().epoch(),
                            chunk.number(),
                            data.until());
            progress = now;
            batch.put(InstallProgress.key(shard), now.encode());
            return new InstallResult.ChunkInstalled(chunk.number());
        }
        GenerationPointer pointer =
                new GenerationPointer(generation, replica, chunk.index(), creationEpoch());
        StateGenerations.switchTo(store.latest(), shard, pointer, batch);
        batch.delete(InstallProgress.key(shard));
        progress = null;
        return new InstallResult.SnapshotComplete(chunk.index(), chunk.term());
    }

    /// The state has only the versions that all its senders had.
    private void mergeGcHorizons(long generation, ChunkData data, KvBatch batch) {
        Bytes key = StoreKeys.section(shard, generation, StoreKeys.GC_HORIZON);
        Optional<Bytes> earlier = store.latest().get(key);
        Optional<Bytes> sent = data.gcHorizon();
        if (earlier.isPresent() != sent.isPresent()) batch.delete(key);
        else if (earlier.isPresent() && earlier.get().longAt(0) > sent.orElseThrow().longAt(0))
            batch.put(key, earlier.get());
    }

    private long creationEpoch() {
        return StateGenerations.pointer(store.latest(), shard)
                .map(GenerationPointer::creationEpoch)
                .orElse(0L);
    }
}
