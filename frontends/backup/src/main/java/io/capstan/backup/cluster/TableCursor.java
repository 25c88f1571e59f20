package io.capstan.backup.cluster;

import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireWriter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads a range of a table's routing keys, one page at a time.
final class TableCursor implements RowCursor {
    /// Small enough not to hold up the other requests of a node.
    static final int PAGE_ROWS = 1024;

    private final Partitioning partitioning;
    private final Duration ttl;
    private final Predicate<Row> isSaved;
    private final KeyRange range;
    private final Function<Bytes, CapstanClient.Page> pages;
    private final Deque<Row> rows = new ArrayDeque<>();

    /// Null after the last page.
    private @Nullable Bytes continuation;

    TableCursor(
            String table,
            TablePolicy policy,
            KeyRange range,
            Function<Bytes, CapstanClient.Page> pages) {
        isSaved = TableDescriptions.savedRows(table, policy);
        this.range = range;
        continuation = range.from();
        partitioning = policy.partitioning();
        ttl = policy.quorum().map(QuorumPolicy::ttl).orElse(Duration.ZERO);
        this.pages = pages;
    }

    /// For pages that begin after their routing key, as those outside transactions do.
    TableCursor withExclusivePages() {
        Bytes from = range.from();
        if (from.isEmpty()) return this;
        continuation = from.slice(0, from.length() - 1);
        int last = from.at(from.length() - 1) & 0xff;
        // No key lies just before such a one. The few rows in between are dropped.
        if (last > 0) continuation = new WireWriter().raw(continuation).u8(last - 1).i64(-1).take();
        return this;
    }

    @Override
    public @Nullable SavedRow next() {
        while (rows.isEmpty()) {
            if (continuation == null) return null;
            CapstanClient.Page page = pages.apply(continuation);
            for (Row row : page.rows()) if (isSaved.test(row) && isInRange(row)) rows.add(row);
            continuation = page.more().isEmpty() || isPastRange(page.more()) ? null : page.more();
        }
        Bytes key = rows.getFirst().key();
        List<SavedRow.Value> values = new ArrayList<>(1);
        while (!rows.isEmpty() && rows.getFirst().key().equals(key))
            values.add(value(rows.removeFirst()));
        return new SavedRow(partitioning.routingKey(key), values);
    }

    /// The table's ttl becomes the value's own expiry, so that a restore does not prolong its life.
    private SavedRow.Value value(Row row) {
        if (row.expiry().equals(HybridTime.MAX))
            return new SavedRow.Value(row.value(), HybridTime.ZERO);
        boolean usesTtl = !row.hasOwnExpiry() && !ttl.isZero();
        return new SavedRow.Value(
                row.value(), usesTtl ? row.version().plusMillis(ttl.toMillis()) : row.expiry());
    }

    private boolean isInRange(Row row) {
        return range.equals(KeyRange.ALL) || range.contains(partitioning.routingKey(row.key()));
    }

    private boolean isPastRange(Bytes routingKey) {
        return !range.until().isEmpty() && routingKey.compareTo(range.until()) >= 0;
    }
}
