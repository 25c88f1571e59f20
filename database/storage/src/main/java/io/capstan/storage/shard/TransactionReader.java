package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.compat.ReleasedSteps;
import io.capstan.core.request.Query;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.kernel.protocol.RowVisitor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads a shard's rows as of one time for transactions, and compares them with earlier reads.
public final class TransactionReader {
    /// The rows of a page, and what a commit needs to check them.
    public record ScannedPage(List<Row> rows, PageRead read) {}

    /// Fewer keys are read one by one, through the cache.
    static final int MIN_WALKED_KEYS = 128;

    private final PointInTimeView view;
    private final Partitioning partitioning;

    TransactionReader(PointInTimeView view, Partitioning partitioning) {
        this.view = view;
        this.partitioning = partitioning;
    }

    /// Gets rows, best in the order of their keys.
    public interface RowGetter extends AutoCloseable {
        Optional<Row> get(Bytes key);

        @Override
        default void close() {}
    }

    public Optional<Row> get(Bytes key) {
        return view.get(key);
    }

    /// Whether it reads these rows with a cursor, and so without the row cache.
    public static boolean walksOver(RowsToRead target) {
        return target instanceof RowsToRead.Page
                || (target instanceof RowsToRead.Keys(List<Bytes> keys)
                        && keys.size() >= MIN_WALKED_KEYS);
    }

    /// For about so many keys.
    public RowGetter getter(int keys) {
        return keys < MIN_WALKED_KEYS ? this::get : view.new KeyWalk();
    }

    /// Reads a page, which ends at the routing key `shardEnd` at the latest.
    public ScannedPage scan(RowsToRead.Page page, Bytes shardEnd) {
        PageCollector collector = new PageCollector(page, shardEnd);
        view.scanFrom(page.start(), collector);
        PageRead read =
                new PageRead(
                        page.keys(),
                        new KeyRange(page.start(), collector.end),
                        collector.hash.value(),
                        collector.examined);
        return new ScannedPage(collector.rows, read);
    }

    /// Describes the first of these reads that would return something else now.
    public Optional<String> firstChange(List<KeyRead> keys, List<PageRead> pages) {
        try (RowGetter rows = getter(keys.size())) {
            for (KeyRead read : keys)
                if (!rows.get(read.key())
                        .map(Row::version)
                        .orElse(HybridTime.ZERO)
                        .equals(ReleasedSteps.expectedBy(read)))
                    return Optional.of("key " + read.key());
        }
        for (PageRead page : pages)
            if (hasChanged(page)) return Optional.of("the range " + page.keys());
        return Optional.empty();
    }

    /// The hash of a page with these rows, in the order of their routing keys.
    public static long hashOf(List<Row> rows) {
        RunningDigest hash = new RunningDigest(0);
        for (Row row : rows) addTo(hash, row);
        return hash.value();
    }

    private static void addTo(RunningDigest hash, Row row) {
        addTo(hash, row.key(), row.version());
    }

    static void addTo(RunningDigest hash, Bytes key, HybridTime version) {
        hash.add(key).add(version.value());
    }

    /// Only rows with a value decide, because replicas collect deleted ones at different times.
    private boolean hasChanged(PageRead page) {
        PageHasher hasher =
                new PageHasher(page.keys(), page.routingKeys().until()) {
                    @Override
                    boolean isFull() {
                        return matches > page.examinedRows();
                    }
                };
        view.scanFrom(page.routingKeys().from(), hasher);
        return hasher.hash.value() != page.hash();
    }

    /// Hashes the rows in a range of keys, up to the routing key `end` or until it is full.
    private abstract class PageHasher implements RowVisitor {
        final RunningDigest hash = new RunningDigest(0);
        Bytes end;
        int examined;
        int matches;
        private final KeyRange keys;

        PageHasher(KeyRange keys, Bytes end) {
            this.keys = keys;
            this.end = end;
        }

        abstract boolean isFull();

        void add(Row row) {
            matches++;
            addTo(hash, row);
        }

        @Override
        public boolean row(Row row) {
            Bytes routingKey = partitioning.routingKey(row.key());
            if (isPastEnd(routingKey)) return false;
            if (keys.contains(row.key())) add(row);
            return continuesAfter(routingKey);
        }

        @Override
        public boolean deletedRow(Bytes routingKey) {
            return !isPastEnd(routingKey) && continuesAfter(routingKey);
        }

        private boolean isPastEnd(Bytes routingKey) {
            return !end.isEmpty() && routingKey.compareTo(end) >= 0;
        }

        private boolean continuesAfter(Bytes routingKey) {
            examined++;
            if (!isFull()) return true;
            end = DeletedRanges.after(routingKey);
            return false;
        }
    }

    private final class PageCollector extends PageHasher {
        final List<Row> rows = new ArrayList<>();
        private final int limit;
        private long bytes;

        PageCollector(RowsToRead.Page page, Bytes shardEnd) {
            super(
                    page.keys(),
                    partitioning == Partitioning.RANGE
                            ? earlier(page.keys().until(), shardEnd)
                            : shardEnd);
            limit = Math.min(page.limit(), Query.MAX_ROWS);
        }

        @Override
        boolean isFull() {
            return matches >= limit
                    || bytes >= Query.MAX_BYTES
                    || examined >= TransactionLimits.MAX_PART_ROWS;
        }

        @Override
        void add(Row row) {
            super.add(row);
            rows.add(row);
            bytes += row.key().length() + row.value().length();
        }
    }

    /// The earlier of two ends; an empty one is no bound.
    private static Bytes earlier(Bytes one, Bytes other) {
        return one.isEmpty() || (!other.isEmpty() && other.compareTo(one) < 0) ? other : one;
    }
}
