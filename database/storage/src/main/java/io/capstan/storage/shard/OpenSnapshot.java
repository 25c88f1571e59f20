package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// A snapshot of a shard's state at one index, split into numbered chunks on demand. It remembers
/// the first key of each chunk, so chunks can be read again.
final class OpenSnapshot implements AutoCloseable {
    /// Canonical chunks must not depend on a node's settings. They double from the first size to
    /// the second, so that small states, as in simulations, have several chunks too.
    private static final int FIRST_CANONICAL_BYTES = 256;

    private static final int MAX_CANONICAL_BYTES = 256 << 10;

    private final ShardId shard;
    private final KvStore.Snapshot view;
    private final StateLayout layout;
    private final AppliedState applied;
    private final ShardDescriptor descriptor;
    private final int chunkBytes;
    private final List<Bytes> starts = new ArrayList<>();
    private long usedAt;
    private boolean fullyRead;
    private boolean canonical;

    /// Its owner and the open reads. The last of them closes the view.
    private int users = 1;

    private OpenSnapshot(
            ShardId shard, KvStore.Snapshot view, long generation, int chunkBytes, long now) {
        this.shard = shard;
        this.view = view;
        this.chunkBytes = chunkBytes;
        this.usedAt = now;
        layout = StateLayout.of(view, shard, generation);
        applied =
                AppliedState.decode(
                        view.get(StoreKeys.section(shard, generation, StoreKeys.APPLIED))
                                .orElseThrow());
        descriptor = StoredDescriptor.of(view, layout);
        starts.add(Bytes.EMPTY);
    }

    /// Opens a snapshot of the newest state in the store; empty if there is none.
    static Optional<OpenSnapshot> open(KvStore store, ShardId shard, int chunkBytes, long now) {
        KvStore.Snapshot view = store.uncachedSnapshot();
        Optional<GenerationPointer> pointer = StateGenerations.pointer(view, shard);
        if (pointer.isPresent())
            return Optional.of(
                    new OpenSnapshot(shard, view, pointer.get().generation(), chunkBytes, now));
        view.close();
        return Optional.empty();
    }

    /// From now on its chunks are those of a [CanonicalCursor]. Call it before reading any.
    void makeCanonical() {
        canonical = true;
    }

    boolean isCanonical() {
        return canonical;
    }

    ShardId shard() {
        return shard;
    }

    long index() {
        return applied.index();
    }

    long usedAt() {
        return usedAt;
    }

    /// Whether the last chunk has been read. Its receiver then has everything, or will ask again.
    boolean isFullyRead() {
        return fullyRead;
    }

    /// Whether the chunk before this one has been read.
    boolean canRead(int number) {
        return number >= 0 && number < starts.size();
    }

    void read(int number, long now, StoreJob.Runner runner, Consumer<SnapshotChunk> then) {
        record Encoded(Bytes data, Bytes until) {}
        usedAt = now;
        users++;
        Bytes start = starts.get(number);
        var job =
                new StoreJob<>(() -> {
                    ChunkData data = readChunk(start, bytesOfChunk(number));
                    return new Encoded(data.encode(), data.until());
                });
        runner.start(
                job,
                () -> {
                    close();
                    Encoded chunk = job.result();
                    boolean last = chunk.until.isEmpty();
                    fullyRead |= last;
                    if (!last && number + 1 == starts.size()) starts.add(chunk.until);
                    then.accept(
                            new SnapshotChunk(
                                    applied.index(),
                                    applied.term(),
                                    descriptor,
                                    number,
                                    last,
                                    chunk.data));
                });
    }

    private long bytesOfChunk(int number) {
        if (!canonical) return chunkBytes;
        return Math.min(
                MAX_CANONICAL_BYTES,
                (long) FIRST_CANONICAL_BYTES << Math.min(number, Integer.SIZE));
    }

    private ChunkData readChunk(Bytes start, long maxBytes) {
        List<Bytes> keys = new ArrayList<>();
        List<Bytes> values = new ArrayList<>();
        Bytes until = Bytes.EMPTY;
        long bytes = 0;
        try (KvStore.Cursor cursor = cursorAt(start)) {
            while (cursor.next()) {
                Bytes key = cursor.key();
                if (ChunkData.isInEveryChunk(key)) continue;
                if (bytes >= maxBytes) {
                    until = key;
                    break;
                }
                keys.add(key);
                values.add(cursor.value());
                bytes += key.length() + cursor.value().length();
            }
        }
        gcHorizon()
                .ifPresent(horizon -> {
                    keys.add(ChunkData.GC_HORIZON);
                    values.add(horizon);
                });
        Bytes cleared = layout.section(StoreKeys.CLEARED);
        try (KvStore.Cursor ranges = view.scan(cleared, cleared.prefixEnd())) {
            while (ranges.next()) {
                keys.add(ranges.key().slice(StoreKeys.SPACE, ranges.key().length()));
                values.add(ranges.value());
            }
        }
        return new ChunkData(start, until, keys, values);
    }

    private KvStore.Cursor cursorAt(Bytes start) {
        Function<Bytes, KvStore.Cursor> all =
                from -> new StateCursor(view, layout, descriptor.range(), from, 0);
        return canonical ? new CanonicalCursor(all, start, applied.stamp()) : all.apply(start);
    }

    private Optional<Bytes> gcHorizon() {
        return canonical
                ? Optional.of(Bytes.ofLong(applied.stamp().value()))
                : view.get(layout.section(StoreKeys.GC_HORIZON));
    }

    @Override
    public void close() {
        if (--users == 0) view.close();
    }
}
