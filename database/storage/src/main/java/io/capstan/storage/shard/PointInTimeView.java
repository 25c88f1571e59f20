package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.ReusedBytes;
import io.capstan.kernel.protocol.RowView;
import io.capstan.kernel.protocol.RowVisitor;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A view of a shard's rows as of one time: the newest version of each row that is not later. It
/// uses the cache of stored rows and, only for the newest state, an overlay of changes that the
/// store does not contain yet.
///
/// Invariant: it never shows a row outside the shard's bounds, where a sibling may keep its own.
final class PointInTimeView implements RowView {
    /// The view has the versions up to `asOf`, without rows that have expired by `liveAt`. `log` is
    /// the stamp of the shard's last entry: rows that have expired by then are gone for all later
    /// entries.
    record Times(HybridTime asOf, HybridTime liveAt, HybridTime log) {}

    /// A [KeyWalk] looks a key up if it lies more rows ahead.
    private static final int WALK = 8;

    /// After skipping this many later rows, a scan shows rows that did not exist yet as deleted. So
    /// its page ends, although a large commit may have added millions.
    private static final int MAX_UNCOUNTED = 4_096;

    private static final byte DELETED = 0;
    static final byte PRESENT = 1;

    /// The expiry time precedes the value.
    private static final byte EXPIRING = 2;

    private final KvStore.View store;
    private final VersionSpan span;
    private final Partitioning partitioning;
    private final HybridTime asOf;
    private final Times times;
    private final Supplier<SortedMap<Bytes, Optional<Row>>> overlay;
    private final RowCache.CachePartition cache;
    private final NeighbourRows neighbours;
    private final DeletedRanges deletedRanges;
    private CachedVersions.Blocks blocks = CachedVersions.Blocks.NONE;

    PointInTimeView(
            KvStore.View store,
            VersionSpan span,
            Partitioning partitioning,
            Times times,
            Supplier<SortedMap<Bytes, Optional<Row>>> overlay,
            RowCache.CachePartition cache,
            NeighbourRows neighbours,
            DeletedRanges deletedRanges) {
        this.store = store;
        this.span = span;
        this.partitioning = partitioning;
        this.times = times;
        asOf = times.asOf();
        this.overlay = overlay;
        this.cache = cache;
        this.neighbours = neighbours;
        this.deletedRanges = deletedRanges;
    }

    /// Lets its scans read and pack these blocks.
    PointInTimeView using(CachedVersions.Blocks cached) {
        blocks = cached;
        return this;
    }

    /// A version's stored form.
    static Bytes present(Row row) {
        Bytes value = row.value();
        if (row.hasOwnExpiry())
            return Bytes.wrap(new byte[] {EXPIRING})
                    .concat(Bytes.ofLong(row.expiry().value()))
                    .concat(value);
        byte[] stored = new byte[value.length() + 1];
        stored[0] = PRESENT;
        value.copyTo(stored, 1);
        return Bytes.wrap(stored);
    }

    static Bytes deleted() {
        return Bytes.wrap(new byte[] {DELETED});
    }

    static boolean isDeleted(Bytes stored) {
        return stored.at(0) == DELETED;
    }

    /// [HybridTime#ZERO] if the stored version has none.
    static HybridTime expiry(Bytes stored) {
        return stored.at(0) == EXPIRING ? new HybridTime(stored.longAt(1)) : HybridTime.ZERO;
    }

    static long expiry(ReusedBytes stored) {
        return stored.at(0) == EXPIRING ? stored.longAt(1) : HybridTime.ZERO.value();
    }

    /// The value of a stored version; null for a deletion, and if it has expired by that time.
    static @Nullable Bytes valueAt(Bytes stored, long time) {
        byte kind = stored.at(0);
        if (kind == PRESENT) return stored.slice(1, stored.length());
        return kind == DELETED || stored.longAt(1) <= time
                ? null
                : stored.slice(1 + Long.BYTES, stored.length());
    }

    /// Turns a stored version into its value. False where [#valueAt] is null.
    static boolean toValueAt(ReusedBytes stored, long time) {
        byte kind = stored.at(0);
        if (kind != PRESENT && (kind == DELETED || stored.longAt(1) <= time)) return false;
        stored.dropFirst(kind == PRESENT ? 1 : 1 + Long.BYTES);
        return true;
    }

    @Override
    public Optional<Row> get(Bytes key) {
        return unlessExpired(version(key), times.liveAt());
    }

    private static Optional<Row> unlessExpired(Optional<Row> row, HybridTime time) {
        return row.isPresent() && row.get().isExpiredAt(time) ? Optional.empty() : row;
    }

    private Optional<Row> version(Bytes key) {
        Bytes routingKey = partitioning.routingKey(key);
        if (!span.range().contains(routingKey))
            throw Invariant.violation("key %s is read outside %s", key, span.range());
        SortedMap<Bytes, Optional<Row>> changed = overlay.get();
        if (changed.containsKey(routingKey)) return changed.get(routingKey);
        Optional<Row> newest = newest(routingKey);
        boolean isVisible =
                asOf.equals(HybridTime.MAX)
                        || (newest.isPresent() && !newest.get().version().isAfter(asOf));
        return isVisible ? newest : lookUp(routingKey, asOf);
    }

    private Optional<Row> newest(Bytes routingKey) {
        RowCache.CachedRow known = cache.find(routingKey);
        if (known != null) return known.row();
        Optional<Row> newest = lookUp(routingKey, HybridTime.MAX);
        cache.add(routingKey, newest);
        if (newest.isPresent()) neighbours.cacheAround(newest.get(), cache);
        return newest;
    }

    /// For a row that is not cached, and is about to be read.
    void cache(Bytes routingKey) {
        Optional<Row> newest = lookUp(routingKey, HybridTime.MAX);
        cache.addAhead(routingKey, newest);
        if (newest.isPresent()) neighbours.cacheAround(newest.get(), cache);
    }

    /// The stored version of that time, also if it has expired.
    Optional<Row> lookUp(Bytes routingKey, HybridTime time) {
        Bytes from = StoreKeys.version(span.section(), routingKey, time);
        Bytes until = StoreKeys.afterRowOf(from);
        try (KvStore.Cursor cursor = store.scanVersions(from, until)) {
            return cursor.next() ? row(routingKey, cursor) : Optional.empty();
        }
    }

    /// Gets many rows, one after the other. Where their keys ascend closely, as in a large
    /// statement, it walks from each to the next. That saves a seek, and leaves the cache to other
    /// readers.
    final class KeyWalk implements TransactionReader.RowGetter {
        private final RowCursor walk = new RowCursor(CachedVersions.Blocks.NONE);

        /// The key that was asked last, if the walk stands on the first row from there on.
        private @Nullable Bytes reached;

        private boolean isOnRow;

        /// After a walk has not reached its key, so many keys are looked up; twice as many each
        /// time.
        private int lookupsLeft;

        private int lookupsAfterMiss = 1;

        @Override
        public Optional<Row> get(Bytes key) {
            Bytes routingKey = partitioning.routingKey(key);
            if (lookupsLeft-- > 0 || !span.range().contains(routingKey) || !walkTo(routingKey))
                return PointInTimeView.this.get(key);
            return isOnRow && walk.routingKey.equals(routingKey)
                    ? unlessExpired(walk.row, times.liveAt())
                    : Optional.empty();
        }

        private boolean walkTo(Bytes routingKey) {
            if (reached == null) isOnRow = walk.seek(routingKey);
            boolean ascends = reached == null || reached.compareTo(routingKey) <= 0;
            for (int steps = 0; ascends && steps < WALK && isBefore(routingKey); steps++)
                isOnRow = walk.next();
            reached = ascends && !isBefore(routingKey) ? routingKey : null;
            if (reached != null) return true;
            lookupsLeft = lookupsAfterMiss;
            lookupsAfterMiss *= 2;
            return false;
        }

        private boolean isBefore(Bytes routingKey) {
            return isOnRow && walk.routingKey.compareTo(routingKey) < 0;
        }

        @Override
        public void close() {
            walk.close();
        }
    }

    /// Ranges of deleted rows are those of the newest state; a view of an earlier time visits all.
    @Override
    public void scan(Bytes after, RowVisitor visitor) {
        scanFrom(after.isEmpty() ? after : DeletedRanges.after(after), visitor);
    }

    /// Like [#scan], from this routing key on.
    void scanFrom(Bytes from, RowVisitor visitor) {
        boolean isNewest = asOf.equals(HybridTime.MAX);
        DeletedRanges.Run run = deletedRanges.newRun();
        try (RowCursor walk = new RowCursor(blocks)) {
            boolean more = walk.seek(from);
            while (more) {
                Bytes key = walk.routingKey;
                Optional<Row> visible = unlessExpired(walk.row, times.liveAt());
                // Commit checks use the ranges too, so a reader's time must not add rows to them.
                Optional<Row> row = unlessExpired(walk.row, times.log());
                DeletedRanges.Range range =
                        isNewest && row.isEmpty() ? deletedRanges.at(key, asOf) : null;
                if (range != null) {
                    run.add(range);
                    if (range.end().isEmpty()) break;
                    more = walk.seek(range.end());
                    continue;
                }
                boolean goesOn =
                        visible.isPresent() ? visitor.row(visible.get()) : visitor.deletedRow(key);
                if (isNewest && (!goesOn || row.isPresent())) run.end(key);
                if (!goesOn) return;
                if (row.isEmpty()) run.add(key);
                more = walk.next();
            }
        }
        if (isNewest) run.end(Bytes.EMPTY);
    }

    /// Looks for ranges around new deletions: walks on from each of them to the next row with a
    /// value, over at most `limit` rows in all, and only while it `mayGoOn`.
    void findDeletedRanges(int limit, BooleanSupplier mayGoOn) {
        RangeSearch search = new RangeSearch(limit, mayGoOn);
        for (Bytes key : deletedRanges.takeUnchecked()) {
            if (search.left <= 0 || !mayGoOn.getAsBoolean()) return;
            if (deletedRanges.at(key, asOf) == null) scanFrom(key, search);
        }
    }

    private static final class RangeSearch implements RowVisitor {
        private final BooleanSupplier mayGoOn;
        private int left;

        RangeSearch(int limit, BooleanSupplier mayGoOn) {
            this.mayGoOn = mayGoOn;
            left = limit;
        }

        @Override
        public boolean row(Row row) {
            left--;
            return false;
        }

        @Override
        public boolean deletedRow(Bytes routingKey) {
            return --left > 0 && mayGoOn.getAsBoolean();
        }
    }

    private Optional<Row> row(Bytes routingKey, KvStore.Cursor cursor) {
        return row(partitioning.key(routingKey), StoreKeys.stamp(cursor.key()), cursor.value());
    }

    /// The row of a stored version; empty for a deletion.
    static Optional<Row> row(Bytes key, HybridTime time, Bytes stored) {
        if (isDeleted(stored)) return Optional.empty();
        return Optional.of(
                new Row(
                        key,
                        stored.slice(
                                stored.at(0) == EXPIRING ? 1 + Long.BYTES : 1, stored.length()),
                        time,
                        Bytes.EMPTY,
                        expiry(stored)));
    }

    /// Walks over the rows, deleted ones included: those of the store, and over them the overlay.
    private final class RowCursor implements AutoCloseable {
        private final StoredRowCursor stored;
        private boolean hasStored;
        private Iterator<Map.Entry<Bytes, Optional<Row>>> pending = Collections.emptyIterator();
        private Map.@Nullable Entry<Bytes, Optional<Row>> change;
        private Bytes routingKey = Bytes.EMPTY;
        private Optional<Row> row = Optional.empty();

        RowCursor(CachedVersions.Blocks cached) {
            stored = new StoredRowCursor(new CachedVersions(store, cached, asOf, false));
        }

        /// Moves to the first row at or after this routing key; false if there is none.
        boolean seek(Bytes from) {
            hasStored = stored.seek(from);
            pending = overlay.get().tailMap(from).entrySet().iterator();
            change = pending.hasNext() ? pending.next() : null;
            return next();
        }

        boolean next() {
            Map.Entry<Bytes, Optional<Row>> ours = change;
            if (!hasStored && ours == null) return false;
            int order =
                    !hasStored ? -1 : ours == null ? 1 : ours.getKey().compareTo(stored.routingKey);
            if (ours != null && order <= 0) {
                routingKey = ours.getKey();
                row = ours.getValue();
                change = pending.hasNext() ? pending.next() : null;
            } else {
                routingKey = stored.routingKey;
                row = stored.row;
            }
            if (order >= 0) hasStored = stored.next();
            return true;
        }

        @Override
        public void close() {
            stored.close();
        }
    }

    /// Walks over the rows of the store, one step for each row.
    private final class StoredRowCursor implements AutoCloseable {
        private KvStore.@Nullable Cursor cursor;
        private final CachedVersions versions;
        private int laterRows;
        private Bytes routingKey = Bytes.EMPTY;
        private Optional<Row> row = Optional.empty();

        StoredRowCursor(CachedVersions versions) {
            this.versions = versions;
        }

        boolean seek(Bytes from) {
            close();
            cursor = span.scan(versions, span.from(from));
            return next();
        }

        /// Moves to the next row that has a version at the view's time.
        boolean next() {
            while (cursor != null && cursor.next()) {
                boolean isLater = StoreKeys.stamp(cursor.key()).isAfter(asOf);
                if (isLater && ++laterRows <= MAX_UNCOUNTED) continue;
                routingKey = StoreKeys.routingKey(cursor.key());
                row = isLater ? Optional.empty() : row(routingKey, cursor);
                return true;
            }
            return false;
        }

        @Override
        public void close() {
            if (cursor != null) cursor.close();
            cursor = null;
        }
    }
}
