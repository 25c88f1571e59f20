package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The rows and index entries of all temporary tables of a session, in its memory. Nobody else can
/// reach them, so a lock only reads.
///
/// Writes take effect at once, and leave a record by which a rollback undoes them. Both count as
/// the session's share of `sql.memory`.
final class TemporaryRows implements RowStore {
    /// A node of the tree, and the objects around its key and value.
    private static final int ENTRY_BYTES = 128;

    private static final int UNDO_BYTES = 32;

    /// A page ends after so many bytes.
    private static final int MAX_PAGE_BYTES = 1 << 20;

    private record Undo(Bytes key, @Nullable Bytes before) {}

    private final NavigableMap<Bytes, Bytes> rows = new TreeMap<>();
    private List<Undo> undo = new ArrayList<>();
    private @Nullable StatementMemory memory;
    private long limitBytes = Long.MAX_VALUE;
    private long usedBytes;

    void chargeTo(StatementMemory account, long maxBytes) {
        memory = account;
        limitBytes = maxBytes;
    }

    @Override
    public List<@Nullable Bytes> getAll(List<Bytes> keys) {
        List<@Nullable Bytes> values = new ArrayList<>(keys.size());
        for (Bytes key : keys) values.add(rows.get(key));
        return values;
    }

    @Override
    public List<@Nullable Bytes> lock(List<Bytes> keys, RowLock lock) {
        return getAll(keys);
    }

    @Override
    public KvPage scan(KvScan scan) {
        Bytes from = scan.continuation() == null ? scan.from() : scan.continuation();
        List<KvPage.Entry> page = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<Bytes, Bytes> row : rows.tailMap(from, true).entrySet()) {
            if (!scan.to().isEmpty() && row.getKey().compareTo(scan.to()) >= 0) break;
            if (page.size() >= scan.limit() || bytes > MAX_PAGE_BYTES)
                return new KvPage(page, row.getKey());
            page.add(new KvPage.Entry(row.getKey(), row.getValue()));
            bytes += row.getValue().length();
        }
        return new KvPage(page, null);
    }

    @Override
    public KvPage scanVerified(KvScan scan) {
        return scan(scan);
    }

    @Override
    public boolean limitsWrites() {
        return false;
    }

    @Override
    public void write(Map<Bytes, @Nullable Bytes> values) {
        values.forEach((key, value) -> {
            charge(sizeOf(key, value) + UNDO_BYTES);
            Bytes kept = key.compact();
            undo.add(new Undo(kept, set(kept, value == null ? null : value.compact())));
        });
    }

    private @Nullable Bytes set(Bytes key, @Nullable Bytes value) {
        return value == null ? rows.remove(key) : rows.put(key, value);
    }

    int savepoint() {
        return undo.size();
    }

    void rollbackTo(int savepoint) {
        while (undo.size() > savepoint) {
            Undo last = undo.removeLast();
            charge(-sizeOf(last.key(), set(last.key(), last.before())) - UNDO_BYTES);
        }
    }

    void commit() {
        if (undo.isEmpty()) return;
        for (Undo each : undo) charge(-sizeOf(each.key(), each.before()) - UNDO_BYTES);
        undo = new ArrayList<>();
    }

    /// Removes the rows of all other storage ids for good. No write may wait for its commit.
    void retain(Set<Integer> storageIds) {
        for (Bytes key = rows.ceilingKey(Bytes.EMPTY); key != null; ) {
            Bytes prefix = key.slice(0, StorageKeys.PREFIX_BYTES);
            if (!storageIds.contains(prefix.intAt(0))) {
                Map<Bytes, Bytes> unused = rows.subMap(prefix, prefix.prefixEnd());
                unused.forEach((each, value) -> charge(-sizeOf(each, value)));
                unused.clear();
            }
            key = rows.ceilingKey(prefix.prefixEnd());
        }
    }

    long bytesOf(int storageId) {
        Bytes prefix = StorageKeys.prefix(storageId);
        return rows.subMap(prefix, prefix.prefixEnd()).entrySet().stream()
                .mapToLong(row -> sizeOf(row.getKey(), row.getValue()))
                .sum();
    }

    private static long sizeOf(Bytes key, @Nullable Bytes value) {
        return value == null ? 0 : (long) ENTRY_BYTES + key.length() + value.length();
    }

    private void charge(long bytes) {
        if (bytes > 0 && usedBytes + bytes > limitBytes)
            throw SqlErrors.of(
                            SqlState.OUT_OF_MEMORY,
                            "out of memory: the temporary tables of a session can hold at most %s kB",
                            limitBytes >> 10)
                    .withHint("Use an ordinary table, or raise the node's setting sql.memory.");
        if (memory != null) memory.adjust(bytes);
        usedBytes += bytes;
    }
}
