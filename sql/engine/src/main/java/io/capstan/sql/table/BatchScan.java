package io.capstan.sql.table;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.transaction.KeyRanges;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.table.transaction.RowStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The rows of its target that one batch of an UPDATE or DELETE sees: the next ones in the order of
/// their storage, in one of the target's tables. The statement's first scan of that table chooses
/// them. To the statement, the target has no other rows.
///
/// Invariant: the batch changes only these rows of the target, and keeps their keys. The batches of
/// a run share no key, so no row is changed twice.
public final class BatchScan {
    /// A batch ends early once its rows take this much memory, or a quarter of what is free.
    private static final long MAX_BYTES = 16 << 20;

    /// The target with its partitions or children, by oid.
    private final NavigableMap<Integer, TableDefinition> tables = new TreeMap<>();

    private final BatchRun.Position start;
    private final int maxRows;

    /// Null if no table is left.
    private final @Nullable TableDefinition current;

    private final List<List<KvPage.Entry>> pages = new ArrayList<>();
    private final Set<Bytes> keys = new LinkedHashSet<>();
    private @Nullable List<KeyRange> ranges;

    /// Null if the current table has no further rows for the statement.
    private @Nullable Bytes rest;

    public BatchScan(List<TableDefinition> target, BatchRun.Position start, int maxRows) {
        target.forEach(table -> tables.put(table.oid(), table));
        this.start = start;
        this.maxRows = maxRows;
        current = firstWithRows(start.tableOid());
    }

    private @Nullable TableDefinition firstWithRows(int leastOid) {
        for (TableDefinition table : tables.tailMap(leastOid).values())
            if (!table.isPartitioned()) return table;
        return null;
    }

    /// Whether the statement has asked for rows of a table in which the position is lost. It has
    /// then got none.
    public boolean hasMissedRows() {
        return ranges != null && hasLostPosition();
    }

    /// Whether the table's rows have got other keys or another order since the last batch.
    private boolean hasLostPosition() {
        return current != null
                && !from().isEmpty()
                && !start.equals(BatchRun.Position.in(current, start.from()));
    }

    private Bytes from() {
        return isCurrent(start.tableOid()) ? start.from() : Bytes.EMPTY;
    }

    private boolean isCurrent(int tableOid) {
        return current != null && current.oid() == tableOid;
    }

    public boolean isTarget(int tableOid) {
        return tables.containsKey(tableOid);
    }

    /// The most rows that the batch sees in this table of the target.
    public int maxRowsOf(int tableOid) {
        return isCurrent(tableOid) ? maxRows : 0;
    }

    /// Whether the batch may replace this row of the target. Null stands for no row.
    public boolean allows(
            StoredTable table,
            @Nullable Object @Nullable [] before,
            @Nullable Object @Nullable [] after) {
        if (before == null) return false;
        Bytes key = table.keyOf(before);
        return keys.contains(key) && (after == null || table.keyOf(after).equals(key));
    }

    /// `wanted` are all ranges that the statement needs, in ascending order.
    Iterator<List<KvPage.Entry>> pages(
            TableDefinition table, List<KeyRange> wanted, RowStore store, StatementMemory memory) {
        if (!isCurrent(table.oid())) return Collections.emptyIterator();
        if (ranges == null) {
            if (!hasLostPosition()) rest = read(table, wanted, store, memory);
            ranges = wanted;
        }
        Invariant.check(ranges.equals(wanted), "a batch reads other ranges than before");
        return pages.iterator();
    }

    private @Nullable Bytes read(
            TableDefinition table, List<KeyRange> wanted, RowStore store, StatementMemory memory) {
        Keyspace keyspace = table.storage().keyspace();
        boolean isOrdered = keyspace.ordered();
        long maxBytes = Math.min(MAX_BYTES, memory.freeBytes() / 4);
        long bytes = 0;
        for (KeyRange range : isOrdered ? KeyRanges.from(wanted, from()) : wanted) {
            KvScan bounds = KvScan.of(keyspace.name(), range, 1);
            Bytes continuation = isOrdered || from().isEmpty() ? null : from();
            do {
                int limit = Math.min(maxRows - keys.size(), pageRows(bytes, maxBytes));
                KvPage page =
                        store.scan(
                                new KvScan(
                                        keyspace.name(),
                                        bounds.from(),
                                        bounds.to(),
                                        limit,
                                        continuation));
                continuation = page.continuation();
                List<KvPage.Entry> rows =
                        page.entries().stream().filter(row -> range.contains(row.key())).toList();
                if (rows.isEmpty()) continue;
                pages.add(rows);
                rows.forEach(row -> keys.add(row.key()));
                bytes += FetchSize.sizeBytes(rows);
                if (keys.size() < maxRows && bytes < maxBytes) continue;
                memory.adjust(bytes);
                return isOrdered
                        ? rows.getLast().key().concat(Bytes.wrap(new byte[1]))
                        : continuation;
            } while (continuation != null);
        }
        memory.adjust(bytes);
        return null;
    }

    /// As many as are likely to fit, judged by the rows so far.
    private int pageRows(long bytes, long maxBytes) {
        return keys.isEmpty()
                ? FetchSize.FIRST_ROWS
                : Math.clamp((maxBytes - bytes) * keys.size() / bytes, 1, KvCursor.MAX_PAGE_ROWS);
    }

    int readRows() {
        return keys.size();
    }

    /// Null after the last batch. A statement that has not scanned the current table can change
    /// none of its rows, as when its condition rules out a partition.
    BatchRun.@Nullable Position next() {
        if (current == null) return null;
        if (rest != null) return BatchRun.Position.in(current, rest);
        TableDefinition following = firstWithRows(current.oid() + 1);
        return following == null ? null : BatchRun.Position.before(following.oid());
    }
}
