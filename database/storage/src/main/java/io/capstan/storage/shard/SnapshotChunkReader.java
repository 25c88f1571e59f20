package io.capstan.storage.shard;

import io.capstan.core.id.ShardId;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Provides snapshots of a node's shards, chunk by chunk. Times come from the host's monotonic
/// clock.
///
/// Invariant: at most `maxOpen` snapshots are open, besides canonical ones. Each call closes those
/// that nobody has used for `idle`; [#nextIdleNanos] tells when the next one is due.
public final class SnapshotChunkReader {
    /// Start it before the next call of this class.
    public interface ChunkRead {
        void start(StoreJob.Runner runner, Consumer<FetchResult> then);

        default FetchResult atOnce() {
            List<FetchResult> result = new ArrayList<>();
            start(StoreJob.Runner.AT_ONCE, result::add);
            return result.getFirst();
        }
    }

    private final KvStore store;
    private final SnapshotOptions options;
    private final List<OpenSnapshot> open = new ArrayList<>();

    public SnapshotChunkReader(KvStore store, SnapshotOptions options) {
        this.store = store;
        this.options = options;
    }

    /// Chunk 0 opens a new snapshot of the newest state in the store, whatever `index` is. Later
    /// chunks belong to the snapshot at `index`.
    public ChunkRead chunk(ShardId shard, long index, int number, long nowNanos) {
        expire(nowNanos);
        return readOf(number == 0 ? first(shard, nowNanos) : find(shard, index), number, nowNanos);
    }

    private static ChunkRead readOf(Optional<OpenSnapshot> snapshot, int number, long now) {
        return (runner, then) ->
                snapshot.filter(found -> found.canRead(number))
                        .ifPresentOrElse(
                                found ->
                                        found.read(
                                                number,
                                                now,
                                                runner,
                                                chunk -> then.accept(new FetchResult.Chunk(chunk))),
                                () ->
                                        then.accept(
                                                new FetchResult.Missing(
                                                        "no open snapshot has chunk " + number)));
    }

    /// A chunk of the state at `index` that is the same on every replica. Chunk 0 opens the
    /// snapshot if the store is at that index. A liar may ask for these, so `maxOpen` limits them
    /// for each shard alone, and the one that was used least recently makes room.
    public ChunkRead canonicalChunk(ShardId shard, long index, int number, long nowNanos) {
        expire(nowNanos);
        return readOf(
                find(shard, index)
                        .or(() ->
                                number == 0
                                        ? openCanonical(shard, index, nowNanos)
                                        : Optional.empty()),
                number,
                nowNanos);
    }

    private Optional<OpenSnapshot> openCanonical(ShardId shard, long index, long now) {
        OpenSnapshot fresh =
                OpenSnapshot.open(store, shard, options.chunkBytes(), now).orElse(null);
        if (fresh == null) return Optional.empty();
        if (fresh.index() != index) {
            fresh.close();
            return Optional.empty();
        }
        List<OpenSnapshot> own = open.stream().filter(each -> each.shard().equals(shard)).toList();
        if (own.size() >= options.maxOpen()) closeLeastRecent(own.stream());
        fresh.makeCanonical();
        open.add(fresh);
        return Optional.of(fresh);
    }

    private boolean isFull() {
        return plain().count() >= options.maxOpen();
    }

    private Stream<OpenSnapshot> plain() {
        return open.stream().filter(each -> !each.isCanonical());
    }

    /// Empty if the shard has no state here, or too many snapshots are open.
    private Optional<OpenSnapshot> first(ShardId shard, long now) {
        Optional<OpenSnapshot> taken = OpenSnapshot.open(store, shard, options.chunkBytes(), now);
        if (taken.isEmpty()) return taken;
        OpenSnapshot fresh = taken.get();
        Optional<OpenSnapshot> same = find(shard, fresh.index());
        if (same.isPresent()) {
            fresh.close();
            return same;
        }
        if (isFull()) closeOneFullyRead();
        if (isFull()) {
            fresh.close();
            return Optional.empty();
        }
        open.add(fresh);
        return taken;
    }

    /// Closes a completely read snapshot to make room. When many shards are sent one after another,
    /// for example because a node is replaced, finished snapshots must not block the others until
    /// they are idle. A receiver that still asks for one starts again.
    private void closeOneFullyRead() {
        closeLeastRecent(plain().filter(OpenSnapshot::isFullyRead));
    }

    private void closeLeastRecent(Stream<OpenSnapshot> among) {
        among.min(Comparator.comparingLong(OpenSnapshot::usedAt))
                .ifPresent(done -> {
                    open.remove(done);
                    done.close();
                });
    }

    /// A snapshot stays open after its last chunk until it is idle or its place is needed, because
    /// the receiver may ask again.
    private Optional<OpenSnapshot> find(ShardId shard, long index) {
        return open.stream()
                .filter(each -> each.shard().equals(shard) && each.index() == index)
                .findFirst();
    }

    /// When the next snapshot becomes idle if nobody uses it; [Long#MAX_VALUE] if none is open.
    public long nextIdleNanos() {
        long next = Long.MAX_VALUE;
        for (OpenSnapshot each : open)
            next = Math.min(next, each.usedAt() + options.idle().toNanos());
        return next;
    }

    /// Closes idle snapshots, because an open one prevents the store from deleting old data.
    public void expire(long nowNanos) {
        long before = nowNanos - options.idle().toNanos();
        open.removeIf(each -> {
            if (each.usedAt() > before) return false;
            each.close();
            return true;
        });
    }

    /// Closes all snapshots of a shard, because it was closed or replaced by an installed snapshot.
    public void closeAllOf(ShardId shard) {
        open.removeIf(each -> {
            if (!each.shard().equals(shard)) return false;
            each.close();
            return true;
        });
    }

    public int openCount() {
        return open.size();
    }
}
