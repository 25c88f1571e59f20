package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.SeenRows;
import io.capstan.core.version.VersionedRow;
import java.util.Collections;
import java.util.NavigableSet;

/// Walks over merged rows, jumps over ranges of deleted ones, and records the ranges that it finds
/// ([DeletedRanges]).
///
/// A deletion belongs to a range only if its mutation is held here. A read repair brings rows
/// without their mutations, and of those nobody can tell which other replicas hold them.
final class LiveRowScan {
    /// Receives what the walk meets; each method returns whether to go on. A row for which it
    /// returns false does not count as visited.
    interface Visitor {
        /// A row with a value, or a deleted one that is to be listed.
        boolean row(Bytes routingKey, VersionedRow row, boolean isLive);

        /// A deleted row that is passed over.
        boolean skipped(Bytes routingKey, VersionedRow row);

        /// Many deleted rows that are passed over at once.
        void skipped(SeenRows summary);
    }

    private final MergedRows rows;
    private final DeletedRanges ranges;
    private final HybridTime now;

    LiveRowScan(MergedRows rows, DeletedRanges ranges, HybridTime now) {
        this.rows = rows;
        this.ranges = ranges;
        this.now = now;
    }

    /// Walks from the routing key `from` on. `listed`: deleted rows that are not passed over.
    void walk(Bytes from, NavigableSet<Bytes> listed, Visitor visitor) {
        DeletedRanges.Run run = ranges.newRun();
        try (MergedRowCursor cursor = rows.cursor()) {
            boolean more = cursor.seek(from);
            while (more) {
                Bytes key = cursor.routingKey();
                VersionedRow row = cursor.row();
                boolean isLive = isLive(row, now);
                DeletedRanges.Range range = isLive ? null : ranges.at(key, now);
                if (range != null && !listed.contains(key)) {
                    run.add(range);
                    visitor.skipped(range.seen());
                    Bytes next = listed.higher(key);
                    boolean stays = next != null && range.contains(next);
                    if (!stays && range.end().isEmpty()) break;
                    more = cursor.seek(stays ? next : range.end());
                    continue;
                }
                boolean isKnown = !isLive && isHeld(row, rows.held());
                boolean goesOn =
                        (isKnown && !listed.contains(key))
                                ? visitor.skipped(key, row)
                                : visitor.row(key, row, isLive);
                if (!goesOn || !isKnown) run.end(key);
                if (!goesOn) return;
                if (isKnown) run.add(key, row, deletedSince(row));
                more = cursor.next();
            }
        }
        run.end(Bytes.EMPTY);
    }

    /// Looks for ranges around new deletions: walks on from each of them to the next row with a
    /// value, over at most `limit` rows in all.
    void findRanges(int limit) {
        RangeSearch search = new RangeSearch(limit);
        for (Bytes key : ranges.takeUnchecked()) {
            if (search.left <= 0) return;
            if (ranges.at(key, now) == null) walk(key, Collections.emptyNavigableSet(), search);
        }
    }

    private static final class RangeSearch implements Visitor {
        private int left;

        RangeSearch(int limit) {
            left = limit;
        }

        @Override
        public boolean row(Bytes routingKey, VersionedRow row, boolean isLive) {
            left--;
            return false;
        }

        @Override
        public boolean skipped(Bytes routingKey, VersionedRow row) {
            return --left > 0;
        }

        @Override
        public void skipped(SeenRows summary) {}
    }

    static boolean isLive(VersionedRow row, HybridTime now) {
        for (RowVersion version : row.versions()) if (version.isLive(now)) return true;
        return false;
    }

    static boolean isHeld(VersionedRow row, DotSet held) {
        for (RowVersion version : row.versions()) if (!held.contains(version.dot())) return false;
        return true;
    }

    /// The time from which on no version of the row has a value.
    static HybridTime deletedSince(VersionedRow row) {
        HybridTime since = HybridTime.ZERO;
        for (RowVersion version : row.versions()) since = HybridTime.max(since, version.expiry());
        return since;
    }
}
