package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvStore;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/// Reads a snapshot of RocksDB or, without one, its newest state. Any thread may use it.
///
/// Each iterator knows where its range ends. Otherwise RocksDB would walk over all deleted keys
/// beyond it, to find the next one that exists.
final class RocksView implements KvStore.Snapshot, RocksStore.Resource {
    /// See [#passingFewDeletions].
    private static final int MAX_PASSED_KEYS = 256;

    private static final int NO_LIMIT = 0;

    private final RocksDB db;
    private final @Nullable Snapshot snapshot;
    private final boolean knowsStems;
    private final ReadTier tier;
    private boolean fillsCache = true;
    private final Set<RocksStore.Resource> open;
    private final ReadOptions pointReads;
    private final Function<RocksDBException, RuntimeException> failures;
    private final IteratorPool iterators;

    /// `knowsStems`: whether the database has a [StemExtractor]. `tier`: where it may read.
    /// `failures`: what to throw for an error.
    RocksView(
            RocksDB db,
            @Nullable Snapshot snapshot,
            boolean knowsStems,
            ReadTier tier,
            Set<RocksStore.Resource> open,
            Function<RocksDBException, RuntimeException> failures) {
        this.failures = failures;
        this.db = db;
        this.snapshot = snapshot;
        this.knowsStems = knowsStems;
        this.open = open;
        this.tier = tier;
        pointReads =
                new ReadOptions()
                        .setSnapshot(snapshot)
                        .setPrefixSameAsStart(true)
                        .setReadTier(tier);
        iterators = new IteratorPool(db, pointReads);
        open.add(this);
    }

    /// Call it before the first read.
    RocksView withoutFillingCache() {
        fillsCache = false;
        pointReads.setFillCache(false);
        return this;
    }

    /// A view whose scans fail where one step would pass more than [#MAX_PASSED_KEYS] deleted keys.
    KvStore.View passingFewDeletions() {
        return new KvStore.View() {
            @Override
            public Optional<Bytes> get(Bytes key) {
                return RocksView.this.get(key);
            }

            @Override
            public KvStore.Cursor scan(Bytes from, Bytes until) {
                return cursor(from, until, false, MAX_PASSED_KEYS);
            }
        };
    }

    IteratorPool iterators() {
        return iterators;
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        try {
            return Optional.ofNullable(db.get(pointReads, key.toArray())).map(Bytes::wrap);
        } catch (RocksDBException e) {
            throw failures.apply(e);
        }
    }

    @Override
    public KvStore.Cursor scanVersions(Bytes from, Bytes until) {
        if (!knowsStems) return scan(from, until);
        long seen = iterators.version();
        NativeIterator rows = iterators.acquire();
        rows.seek(from);
        return new RocksCursor(rows, false, () -> iterators.release(rows, seen), open, failures);
    }

    @Override
    public KvStore.Cursor scan(Bytes from, Bytes until) {
        return cursor(from, until, false, NO_LIMIT);
    }

    @Override
    public KvStore.Cursor scanBackward(Bytes from, Bytes until) {
        return cursor(from, until, true, NO_LIMIT);
    }

    private KvStore.Cursor cursor(Bytes from, Bytes until, boolean backward, int maxPassedKeys) {
        // RocksDB keeps statistics for each thread, and counts every comparison of keys in them.
        db.setPerfLevel(PerfLevel.DISABLE);
        ReadOptions reads =
                new ReadOptions()
                        .setSnapshot(snapshot)
                        .setTotalOrderSeek(true)
                        .setFillCache(fillsCache)
                        .setMaxSkippableInternalKeys(maxPassedKeys)
                        .setReadTier(tier);
        Slice first = backward ? new Slice(from.toArray()) : null;
        Slice end = until.isEmpty() ? null : new Slice(until.toArray());
        if (first != null) reads.setIterateLowerBound(first);
        if (end != null) reads.setIterateUpperBound(end);
        NativeIterator rows = new NativeIterator(db, reads);
        if (backward) rows.seekToLast();
        else rows.seek(from);
        Runnable release =
                () -> {
                    rows.close();
                    reads.close();
                    if (first != null) first.close();
                    if (end != null) end.close();
                };
        return new RocksCursor(rows, backward, release, open, failures);
    }

    /// Cursors created from it stay valid: their iterators pin the state themselves.
    @Override
    public void close() {
        if (!open.remove(this)) return;
        iterators.invalidate();
        if (snapshot != null) db.releaseSnapshot(snapshot);
        pointReads.close();
    }
}
