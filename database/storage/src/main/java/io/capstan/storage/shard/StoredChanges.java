package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.protocol.RowVisitor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/// Finds the changes of a feed among a shard's stored versions. These lie in the order of their
/// keys, the newest of each row first. So a step covers some rows for a whole period of time, and
/// returns the span that it has completed.
final class StoredChanges {
    /// The most changes of one row in a step; a row with more takes several steps.
    private static final int MAX_VERSIONS_OF_A_ROW = 256;

    /// After passing so many versions of a row, a seek is cheaper than further steps.
    private static final int WALK = 8;

    private record Version(HybridTime time, Bytes stored) {}

    private final Supplier<KvStore.View> store;
    private final VersionSpan shard;
    private final Partitioning partitioning;
    private final Function<HybridTime, PointInTimeView> views;

    /// `views` gives the rows as of a time.
    StoredChanges(
            Supplier<KvStore.View> store,
            VersionSpan shard,
            Partitioning partitioning,
            Function<HybridTime, PointInTimeView> views) {
        this.store = store;
        this.shard = shard;
        this.partitioning = partitioning;
        this.views = views;
    }

    Bytes key(Bytes routingKey) {
        return partitioning.key(routingKey);
    }

    /// The row just before this time, unless it had expired by then.
    Optional<Row> before(Bytes routingKey, HybridTime time) {
        return views.apply(time.previous())
                .lookUp(routingKey, time.previous())
                .filter(row -> !row.isExpiredAt(time));
    }

    /// Adds the first rows of the span as of its time to the page.
    FeedSpan scan(FeedSpan span, ChangePage page) {
        ScanStep step = new ScanStep(span.range(), page);
        views.apply(span.time()).scanFrom(span.range().from(), step);
        return FeedSpan.completeUntil(new KeyRange(span.range().from(), step.end), span.time());
    }

    private final class ScanStep implements RowVisitor {
        private final KeyRange range;
        private final ChangePage page;
        private Bytes end;

        ScanStep(KeyRange range, ChangePage page) {
            this.range = range;
            this.page = page;
            end = range.until();
        }

        @Override
        public boolean row(Row row) {
            Bytes routingKey = partitioning.routingKey(row.key());
            if (!takes(routingKey)) return false;
            if (page.wants(routingKey)) page.add(FeedChange.scanned(row));
            return true;
        }

        @Override
        public boolean deletedRow(Bytes routingKey) {
            return takes(routingKey);
        }

        private boolean takes(Bytes routingKey) {
            if (!range.contains(routingKey)) return false;
            if (page.isFull()) {
                end = routingKey;
                return false;
            }
            page.countExamined();
            return true;
        }
    }

    /// Adds the changes of the span's first rows, from its time up to `target`, to the page.
    FeedSpan changes(FeedSpan span, HybridTime target, ChangePage page) {
        Bytes from = span.range().from();
        try (Walk walk = new Walk(span.range(), page)) {
            while (walk.hasVersion) {
                Bytes row = StoreKeys.routingKey(walk.key);
                if (page.isFull()) return FeedSpan.completeUntil(new KeyRange(from, row), target);
                if (page.wants(row) && !addAll(row, walk.collect(row, span.time(), target), page))
                    return row.equals(from)
                            ? oldestChanges(row, span.time(), target, page)
                            : FeedSpan.completeUntil(new KeyRange(from, row), target);
                walk.skipTo(StoreKeys.afterVersions(shard.section(), row));
            }
        }
        return FeedSpan.completeUntil(span.range(), target);
    }

    /// Returns false if the versions were too many.
    private static boolean addAll(Bytes row, Optional<List<Version>> newestFirst, ChangePage page) {
        for (Version each : newestFirst.orElse(List.of()).reversed())
            page.addVersion(row, each.time(), each.stored());
        return newestFirst.isPresent();
    }

    /// A row has too many changes for one page, and the store can only go from the newest to the
    /// oldest. So this halves the period until its first part has some changes, but not too many.
    private FeedSpan oldestChanges(Bytes row, HybridTime after, HybridTime until, ChangePage page) {
        KeyRange only = new KeyRange(row, DeletedRanges.after(row));
        long noneUntil = after.value();
        long tooManyUntil = until.value();
        while (true) {
            HybridTime middle = new HybridTime(noneUntil + (tooManyUntil - noneUntil) / 2);
            try (Walk walk = new Walk(only, page)) {
                Optional<List<Version>> found = walk.collect(row, after, middle);
                if (!addAll(row, found, page)) tooManyUntil = middle.value();
                else if (found.orElseThrow().isEmpty()) noneUntil = middle.value();
                else return FeedSpan.completeUntil(only, middle);
            }
        }
    }

    /// Goes through the stored versions of a range of rows.
    private final class Walk implements AutoCloseable {
        private final VersionSpan span;
        private final ChangePage page;
        private KvStore.Cursor cursor;
        private boolean hasVersion;
        private Bytes key = Bytes.EMPTY;

        Walk(KeyRange range, ChangePage page) {
            this.page = page;
            span = new VersionSpan(shard.section(), range);
            cursor = span.scan(store.get(), span.from());
            next();
        }

        private void next() {
            page.countExamined();
            hasVersion = cursor.next();
            if (hasVersion) key = cursor.key();
        }

        /// Moves to the first version at or after this key of the store.
        void skipTo(Bytes storeKey) {
            for (int walked = 0; hasVersion && key.compareTo(storeKey) < 0; walked++) {
                if (walked == WALK) {
                    cursor.close();
                    cursor = span.scan(store.get(), storeKey);
                }
                next();
            }
        }

        /// The versions of the row in (after, until], the newest first; empty if there are several
        /// and the page has no room for them.
        Optional<List<Version>> collect(Bytes row, HybridTime after, HybridTime until) {
            skipTo(StoreKeys.version(shard.section(), row, until));
            Bytes end = StoreKeys.version(shard.section(), row, after);
            List<Version> found = new ArrayList<>();
            long bytes = 0;
            for (; hasVersion && key.compareTo(end) < 0; next()) {
                Bytes stored = cursor.value();
                bytes += ChangePage.bytesOf(row, stored.length());
                if (!found.isEmpty()
                        && (bytes > page.remainingBytes() || found.size() == MAX_VERSIONS_OF_A_ROW))
                    return Optional.empty();
                found.add(new Version(StoreKeys.stamp(key), stored));
            }
            return Optional.of(found);
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
