package io.capstan.sql.replication;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.replication.PendingChange.Row;
import io.capstan.sql.replication.PendingChange.Step;
import io.capstan.sql.spill.EntrySorter;
import io.capstan.sql.store.KvPage;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sorts changes into the order of the stream, on disk if they are many.
///
/// A feed catches up in the order of keys, so none of a backlog can be sent until all of it is
/// read. Beyond `maxBytes`, the latest seconds are therefore **postponed**: dropped here, and read
/// again later.
final class ChangeSorter {
    private static final long MILLIS_PER_SECOND = 1_000;

    private final MemoryBudget memory;
    private final long maxBytes;
    private final NavigableMap<Long, Long> bytesBySecond = new TreeMap<>();
    private MemoryBudget share;
    private EntrySorter sorter;
    private long bytes;
    private HybridTime earliest = HybridTime.MAX;
    private HybridTime postponedFrom = HybridTime.MAX;

    ChangeSorter(MemoryBudget memory, long maxBytes) {
        this.memory = memory;
        this.maxBytes = maxBytes;
        share = memory.newShare();
        sorter = new EntrySorter(share);
    }

    void truncate(HybridTime time) {
        add(new PendingChange(time, Step.TRUNCATE, 0, null, null, false));
    }

    void insert(HybridTime time, int tableOid, Row row) {
        add(new PendingChange(time, Step.INSERT, tableOid, null, row, false));
    }

    void delete(HybridTime time, int tableOid, Row row, boolean isReplaced) {
        add(new PendingChange(time, Step.DELETE, tableOid, row, null, isReplaced));
    }

    void update(
            HybridTime time,
            int tableOid,
            Row before,
            Row after,
            boolean isReplaced,
            boolean changesUniqueColumn) {
        add(
                new PendingChange(
                        time,
                        changesUniqueColumn ? Step.UPDATE_UNIQUE : Step.UPDATE,
                        tableOid,
                        before,
                        after,
                        isReplaced));
    }

    void transientPiece(HybridTime time, Bytes piece) {
        add(new PendingChange(time, Step.TRANSIENT, 0, null, new Row(piece, Bytes.EMPTY), false));
    }

    private void add(PendingChange change) {
        if (postponedFrom.isAfter(change.time())) add(change.encode());
    }

    private void add(KvPage.Entry entry) {
        HybridTime time = PendingChange.timeOf(entry);
        long size = (long) entry.key().length() + entry.value().length();
        sorter.addAll(List.of(entry));
        earliest = HybridTime.min(earliest, time);
        bytesBySecond.merge(time.millis() / MILLIS_PER_SECOND, size, Long::sum);
        bytes += size;
        while (bytes > maxBytes && bytesBySecond.size() > 1) {
            var latest = bytesBySecond.pollLastEntry();
            bytes -= latest.getValue();
            postponedFrom = HybridTime.ofMillis(latest.getKey() * MILLIS_PER_SECOND);
        }
    }

    /// It lacks changes from this time on; [HybridTime#MAX] if it lacks none.
    HybridTime postponedFrom() {
        return postponedFrom;
    }

    /// Call it when it is empty, before the postponed changes come again.
    void resume() {
        postponedFrom = HybridTime.MAX;
    }

    /// Of its first change; [HybridTime#MAX] if it is empty.
    HybridTime earliest() {
        return earliest;
    }

    /// Removes the changes up to this time, in their order, and then gives null. Add none until
    /// then.
    Supplier<@Nullable PendingChange> take(HybridTime until) {
        MemoryBudget taken = share;
        EntrySorter.Cursor sorted = sorter.sorted();
        share = memory.newShare();
        sorter = new EntrySorter(share);
        bytesBySecond.clear();
        bytes = 0;
        earliest = HybridTime.MAX;
        return () -> {
            for (KvPage.Entry entry = sorted.next(); entry != null; entry = sorted.next()) {
                HybridTime time = PendingChange.timeOf(entry);
                if (!time.isAfter(until)) return PendingChange.decode(entry);
                if (!postponedFrom.isAfter(time)) break;
                add(entry);
            }
            taken.releaseAll();
            return null;
        };
    }
}
