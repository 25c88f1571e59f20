package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.SeenRows;
import io.capstan.core.version.VersionedRow;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Remembers where a shard has many deleted rows next to each other, so that a scan jumps over
/// them. Deleted rows may have to stay in the store for long, and a table that is used as a queue
/// has little else in front of its first row.
///
/// Every scan that passes deleted rows records them as a [Run]. After every [#CHECK_EVERY]
/// deletions the shard also walks on from each of them, so that the first scan finds the ranges of
/// a queue. In a table partitioned by hash, deletions are scattered, and the first scan has to find
/// them. The ranges are kept only in memory: after a restart the next scan finds them again.
///
/// Invariant: no row in a range has a value at or after its `since`. Every write is reported here.
final class DeletedRanges {
    /// Fewer deleted rows than this are not worth a jump.
    static final int MIN_ROWS = 32;

    /// Beyond this number of ranges the shortest ones are forgotten, and the least length doubles.
    /// Then at least as many rows with a value lie between them, so scans find some soon.
    static final int MAX_RANGES = 4_096;

    /// After how many deletions outside of all ranges the shard looks for ranges around them.
    static final int CHECK_EVERY = 256;

    /// How many rows such a search visits at most for each deletion; scans find what it leaves out.
    private static final int MAX_SEARCHED_PER_DELETION = 8;

    /// It also ends after so many bytes, because it runs on the loop and passes the deleted rows'
    /// former values.
    static final int MAX_SEARCHED_BYTES = 2 << 20;

    /// The rows from `first` up to but without `end` (empty: to the end of the shard); `last` is at
    /// or after the last of them, and `rows` about their number.
    record Range(Bytes first, Bytes last, Bytes end, long rows, SeenRows seen, HybridTime since) {
        boolean contains(Bytes key) {
            return first.compareTo(key) <= 0 && (end.isEmpty() || key.compareTo(end) < 0);
        }

        private Range with(SeenRows more, HybridTime deletedSince) {
            return new Range(
                    first, last, end, rows, seen.merge(more), HybridTime.max(since, deletedSince));
        }
    }

    private final TreeMap<Bytes, Range> ranges = new TreeMap<>();

    /// Keys of deleted rows around which nobody has looked yet.
    private final TreeSet<Bytes> unchecked = new TreeSet<>();

    private long minRows = MIN_ROWS;
    private boolean searches = true;

    /// The range that holds only rows without a value at this time, and this key; null if none is
    /// known.
    @Nullable Range at(Bytes key, HybridTime time) {
        Map.Entry<Bytes, Range> before = ranges.floorEntry(key);
        if (before == null || !before.getValue().contains(key)) return null;
        return before.getValue().since().isAfter(time) ? null : before.getValue();
    }

    // ---- writes -----------------------------------------------------------------------------

    /// The row has a value now, or may have one for others: it is in no range any more.
    void rowWritten(Bytes key) {
        if (!unchecked.isEmpty() && key.compareTo(unchecked.last()) <= 0) unchecked.remove(key);
        Map.Entry<Bytes, Range> before = ranges.floorEntry(key);
        if (before == null || !before.getValue().contains(key)) return;
        Range cut = before.getValue();
        ranges.remove(cut.first());
        if (key.compareTo(cut.last()) > 0) {
            put(new Range(cut.first(), cut.last(), key, cut.rows(), cut.seen(), cut.since()));
            return;
        }
        long half = cut.rows() / 2;
        if (!key.equals(cut.first()))
            put(new Range(cut.first(), key, key, half, cut.seen(), cut.since()));
        put(new Range(after(key), cut.last(), cut.end(), half, cut.seen(), cut.since()));
    }

    /// False only if [#rowWritten] would do nothing for any key from `first` to `last`.
    boolean concern(Bytes first, Bytes last) {
        Bytes deleted = unchecked.ceiling(first);
        if (deleted != null && deleted.compareTo(last) <= 0) return true;
        Map.Entry<Bytes, Range> before = ranges.floorEntry(last);
        return before != null
                && (before.getKey().compareTo(first) >= 0 || before.getValue().contains(first));
    }

    /// The row is deleted.
    void rowDeleted(Bytes key, SeenRows deletion, HybridTime since) {
        Map.Entry<Bytes, Range> before = ranges.floorEntry(key);
        if (before != null && before.getValue().contains(key))
            ranges.put(before.getKey(), before.getValue().with(deletion, since));
        else if (searches) unchecked.add(key);
    }

    /// Leaves it to scans to find the ranges among these writes' deletions.
    void withoutSearch(Runnable writes) {
        searches = false;
        try {
            writes.run();
        } finally {
            searches = true;
        }
    }

    /// Whether there are enough new deletions to look for ranges around them.
    boolean isCheckDue() {
        return unchecked.size() >= CHECK_EVERY;
    }

    /// A busy node applies thousands of deletions in one batch, so the limit grows with them.
    int searchLimit() {
        return MAX_SEARCHED_PER_DELETION * unchecked.size();
    }

    /// The keys to walk on from, ascending.
    List<Bytes> takeUnchecked() {
        List<Bytes> keys = List.copyOf(unchecked);
        unchecked.clear();
        return keys;
    }

    // ---- finding ----------------------------------------------------------------------------

    Run newRun() {
        return new Run();
    }

    /// Deleted rows that a walk meets one after the other.
    final class Run {
        private @Nullable Bytes first;
        private Bytes last = Bytes.EMPTY;

        /// Where the last range ends that the walk has met.
        private @Nullable Bytes known;

        private long rows;
        private SeenRows.Builder seen = new SeenRows.Builder();
        private HybridTime since = HybridTime.ZERO;

        void add(Bytes key) {
            if (first == null) first = key;
            last = key;
            rows++;
        }

        void add(Bytes key, VersionedRow row, HybridTime deletedSince) {
            add(key);
            seen.add(row);
            since = HybridTime.max(since, deletedSince);
        }

        void add(Range range) {
            if (first == null || range.first().compareTo(first) < 0) first = range.first();
            if (range.last().compareTo(last) > 0) last = range.last();
            if (range.end().isEmpty() || range.end().compareTo(last) > 0) known = range.end();
            rows += range.rows();
            seen.add(range.seen());
            since = HybridTime.max(since, range.since());
        }

        /// The walk has reached this key, which is not part of the run; empty: the shard's end.
        void end(Bytes key) {
            Bytes knownEnd = known;
            if (first != null)
                record(first, knownEnd != null && isWithinKnown(key) ? knownEnd : key);
            first = null;
            last = Bytes.EMPTY;
            known = null;
            rows = 0;
            seen = new SeenRows.Builder();
            since = HybridTime.ZERO;
        }

        /// Whether the walk ends in the middle of a range that it had met.
        private boolean isWithinKnown(Bytes key) {
            return known != null && !key.isEmpty() && (known.isEmpty() || key.compareTo(known) < 0);
        }

        private void record(Bytes from, Bytes end) {
            Map.Entry<Bytes, Range> before = ranges.lowerEntry(from);
            if (before != null && before.getValue().end().equals(from)) {
                add(before.getValue());
                from = before.getKey();
            }
            (end.isEmpty() ? ranges.tailMap(from, true) : ranges.subMap(from, true, end, false))
                    .clear();
            put(new Range(from, last, end, rows, seen.build(), since));
        }
    }

    private void put(Range range) {
        if (range.rows() < minRows) return;
        ranges.put(range.first(), range);
        while (ranges.size() > MAX_RANGES) {
            minRows *= 2;
            ranges.values().removeIf(each -> each.rows() < minRows);
        }
    }

    /// The first routing key that can follow.
    static Bytes after(Bytes key) {
        return key.concat(ZERO);
    }

    private static final Bytes ZERO = Bytes.wrap(new byte[1]);
}
