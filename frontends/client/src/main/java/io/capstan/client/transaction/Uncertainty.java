package io.capstan.client.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult.RowsRead;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.RowsToRead;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// What is known of the [SnapshotFreshness] of one snapshot.
///
/// Until the snapshot is *settled*, its time may have to move forward. That is invisible if the
/// rows that it has read are the same at the later time, so these reads are kept.
final class Uncertainty {
    /// Before a further read the snapshot is settled, which bounds the work that a restart repeats.
    private static final int MAX_READS = 16;

    /// The same once the kept rows have this size.
    private static final long MAX_BYTES = 1 << 20;

    /// The limits where settling would leave the region.
    private static final int MAX_REGIONAL_READS = 256;

    private static final long MAX_REGIONAL_BYTES = 4 << 20;

    /// One request with its answer.
    record EarlierRead(TableId table, RowsToRead target, RowsRead answer) {
        RowsToRead.Recheck asRecheck() {
            return recheckOf(target, answer);
        }
    }

    private final List<TableId> freshTables = new ArrayList<>(1);
    private final List<EarlierRead> reads = new ArrayList<>(0);
    private long bytes;
    private boolean isSettled;

    boolean isSettled() {
        return isSettled;
    }

    boolean isFull(boolean hasDistantLeaders) {
        return hasDistantLeaders
                ? reads.size() >= MAX_REGIONAL_READS || bytes >= MAX_REGIONAL_BYTES
                : reads.size() >= MAX_READS || bytes >= MAX_BYTES;
    }

    /// Whether the time is known to include all earlier commits to the table.
    boolean isFresh(TableId table) {
        return freshTables.contains(table);
    }

    void addFresh(TableId table) {
        freshTables.add(table);
    }

    void settle(List<TableId> tables) {
        freshTables.addAll(tables);
        isSettled = true;
        reads.clear();
    }

    void remember(TableId table, RowsToRead target, RowsRead answer) {
        if (isSettled) return;
        reads.add(new EarlierRead(table, target, answer));
        for (Row row : answer.rows()) bytes += row.key().length() + row.value().length();
    }

    List<EarlierRead> reads() {
        return List.copyOf(reads);
    }

    void forgetReads() {
        reads.clear();
    }

    private static RowsToRead.Recheck recheckOf(RowsToRead target, RowsRead answer) {
        if (!(target instanceof RowsToRead.Keys asked))
            return new RowsToRead.Recheck(List.of(), answer.page().stream().toList());
        Map<Bytes, KeyRead> versions = new LinkedHashMap<>();
        asked.keys().forEach(key -> versions.put(key, new KeyRead(key, HybridTime.ZERO)));
        answer.rows()
                .forEach(row -> versions.put(row.key(), new KeyRead(row.key(), row.version())));
        answer.unread().forEach(versions::remove);
        return new RowsToRead.Recheck(List.copyOf(versions.values()), List.of());
    }
}
