package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellIndex;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.ShortenedKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.VersionCopy;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvConversions;
import io.capstan.sql.store.KvConversions.Change;
import io.capstan.sql.store.KvIngest;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.available.AvailableStorage;
import io.capstan.sql.table.transaction.Database;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Makes the new storage of a table follow the rows of its old one. Nobody else uses the new
/// storage yet, and the two definitions differ in nothing else.
///
/// Invariant: once the last state of every row was copied, the new indexes match the rows.
public final class RowCopier {
    /// So many rows are read together, and held with their index entries.
    private static final int ROWS_PER_STEP = 4096;

    private final Database database;
    private final KvConversions store;
    private final StoredTable source;
    private final WritableTable target;
    private final RowRules rules;
    private final KvIngest ingest;
    private final ChunkCopier chunks;
    private final Optional<RowCells> sourceCells;

    /// Far below the timestamps of users, so that their writes win whatever the clocks say.
    private long cellTimestamp;

    /// `keepAlive` runs between the chunks of large values.
    public RowCopier(
            WriteContext context, TableDefinition from, TableDefinition to, Runnable keepAlive) {
        database = context.transaction().database();
        store = database.store().conversions();
        source = context.writable(from).stored();
        target = new WritableTable(context.names().with(context.names().catalog().with(to)), to);
        rules = new RowRules(target, context);
        sourceCells = Optional.of(from).filter(TableDefinition::hasCells).map(RowCells::new);

        ingest = database.store().ingest(keyspaceOf(target.stored()), database.waitLimit());
        chunks = new ChunkCopier(context, source, target.stored(), ingest, keepAlive);
    }

    /// The old rows lie in this range, perhaps among other keys.
    public KeyRange sourceKeys() {
        if (sourceCells.isPresent()) return KeyRange.ALL;
        int id = source.definition().storage().id();
        Bytes prefix = StorageKeys.prefix(id);
        return PartitionedKeys.formatOf(keyspaceOf(source), id)
                .map(PartitionedKeys::range)
                .orElse(new KeyRange(prefix, prefix.prefixEnd()));
    }

    /// Takes keys and values as they are stored. Returns how many were rows of the table.
    public int copy(List<Change> changes) {
        Map<Bytes, Change> latest = new TreeMap<>();
        for (Change change : changes) asRow(change).ifPresent(row -> latest.put(row.key(), row));
        latest.values().stream()
                .gather(Gatherers.windowFixed(ROWS_PER_STEP))
                .forEachOrdered(rows -> {
                    database.waitLimit().check();
                    write(hasUniqueIndex() && sourceCells.isEmpty() ? newest(rows) : rows);
                });
        return latest.size();
    }

    private Optional<Change> asRow(Change stored) {
        Bytes key =
                sourceCells.isPresent()
                        ? CellLayout.sqlKey(stored.key())
                        : PartitionedKeys.original(stored.key());
        if (!key.startsWith(StorageKeys.prefix(source.definition().storage().id())))
            return Optional.empty();
        Bytes value = stored.value();
        if (value != null && sourceCells.isPresent())
            value = sourceCells.get().row(Cells.decode(value));
        if (value != null && VersionCopy.isCopy(key, value)) return Optional.empty();
        return Optional.of(new Change(key, value, stored.isFirst(), stored.expiry()));
    }

    private boolean hasUniqueIndex() {
        return target.indexes().stream()
                .anyMatch(index -> index.definition().isUnique() && !index.definition().isHidden());
    }

    /// A feed has no order between rows. An old state of one row could take the unique entry that
    /// another has got since, and remove it with its next change.
    private List<Change> newest(List<Change> rows) {
        Iterator<@Nullable Bytes> values = read(source, rows.stream().map(Change::key).toList());
        List<Change> newest = new ArrayList<>();
        for (Change row : rows) {
            Bytes value = values.next();
            if (value == null || !VersionCopy.isCopy(row.key(), value))
                newest.add(new Change(row.key(), value, row.isFirst()));
        }
        return newest;
    }

    private void write(List<Change> rows) {
        Map<Bytes, @Nullable Bytes> copied = copiedBefore(rows);
        Set<Bytes> removed = ownEntries(copied);
        boolean hasCells = target.definition().hasCells();
        Map<Bytes, @Nullable Bytes> values = new LinkedHashMap<>();
        List<BoundIndex.Entry> entries = new ArrayList<>();
        for (Change row : rows) {
            Bytes before = hasCells ? null : copied.get(targetKey(row));
            Bytes value = targetValue(row, before);
            chunks.removeUnused(targetKey(row), before, value);
            if (value == null || hasCells) values.put(targetKey(row), value);
            else ingest.put(storedKey(targetKey(row)), value, row.expiry());
            for (BoundIndex.Entry entry : entriesOf(targetKey(row), value))
                if (hasCells || (sourceCells.isPresent() && entry.needsCheck())) entries.add(entry);
                else {
                    removed.remove(entry.key());
                    ingest.put(storedKey(entry.key()), entry.value());
                }
        }
        removed.forEach(key -> values.put(key, null));
        stillClaimed(entries).forEach(entry -> values.put(entry.key(), entry.value()));
        if (hasCells) {
            // Index entries of earlier states stay; readers of cells verify each entry.
            new AvailableStorage(database, target.definition()).write(values, ++cellTimestamp);
            return;
        }
        values.forEach((key, value) -> {
            if (value == null) ingest.delete(storedKey(key));
            else ingest.put(storedKey(key), value);
        });
        ingest.flush();
    }

    /// An available source has no snapshot for [#newest]. Its claims show which states are old.
    private List<BoundIndex.Entry> stillClaimed(List<BoundIndex.Entry> entries) {
        if (sourceCells.isEmpty() || entries.isEmpty()) return entries;
        Iterator<@Nullable Bytes> owners =
                read(source, entries.stream().map(this::claimOf).toList());
        List<BoundIndex.Entry> claimed = new ArrayList<>();
        for (BoundIndex.Entry entry : entries)
            if (entry.value().equals(owners.next())) claimed.add(entry);
        return claimed;
    }

    private Bytes claimOf(BoundIndex.Entry entry) {
        IndexDefinition old =
                source.definition().allIndexes().stream()
                        .filter(index -> index.oid() == entry.index().definition().oid())
                        .findFirst()
                        .orElseThrow();
        return StorageKeys.prefix(old.storageId()).concat(CellIndex.pointer(entry.key()));
    }

    /// The earlier states of these rows in the target, if anything else depends on them.
    private Map<Bytes, @Nullable Bytes> copiedBefore(List<Change> rows) {
        Map<Bytes, @Nullable Bytes> copied = new TreeMap<>();
        if (target.indexes().isEmpty() && !chunks.hasCopied()) return copied;
        List<Bytes> keys =
                rows.stream().filter(row -> !row.isFirst()).map(this::targetKey).toList();
        Iterator<@Nullable Bytes> values = read(target.stored(), keys);
        for (Bytes key : keys) copied.put(key, values.next());
        return copied;
    }

    /// Leaves out the unique entries that other rows have taken since.
    private Set<Bytes> ownEntries(Map<Bytes, @Nullable Bytes> copied) {
        Set<Bytes> own = new TreeSet<>();
        List<BoundIndex.Entry> unique = new ArrayList<>();
        for (Bytes key : copied.keySet())
            for (BoundIndex.Entry entry : entriesOf(key, copied.get(key))) {
                if (entry.index().definition().isUnique()) unique.add(entry);
                else own.add(entry.key());
            }
        Iterator<@Nullable Bytes> owners =
                read(target.stored(), unique.stream().map(BoundIndex.Entry::key).toList());
        for (BoundIndex.Entry entry : unique)
            if (Objects.equals(entry.value(), owners.next())) own.add(entry.key());
        return own;
    }

    private List<BoundIndex.Entry> entriesOf(Bytes key, @Nullable Bytes value) {
        return value == null || target.indexes().isEmpty()
                ? List.of()
                : rules.keyed(chunks.decode(key, value)).entries();
    }

    private Iterator<@Nullable Bytes> read(StoredTable table, List<Bytes> keys) {
        if (table.definition().hasCells())
            return new AvailableStorage(database, table.definition()).lockForWrite(keys).iterator();
        String keyspace = keyspaceOf(table);
        return store.getAll(
                        keyspace,
                        keys.stream().map(key -> PartitionedKeys.stored(keyspace, key)).toList())
                .iterator();
    }

    /// Fails for a shortened key, unless the target can have these too.
    private @Nullable Bytes targetValue(Change row, @Nullable Bytes before) {
        Bytes key = targetKey(row);
        Bytes value = chunks.copy(row, key, before);
        if (value != null
                && value.length() > RequestLimits.MAX_VALUE_BYTES
                && sourceCells.isPresent())
            throw SqlErrors.of(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "concurrent writes have made row %s of table \"%s\" too big to copy: size %s, maximum size %s",
                            rules.describeKey(
                                    target.definition().primaryKey().orElseThrow(),
                                    chunks.decode(key, value)),
                            source.name(),
                            value.length(),
                            RequestLimits.MAX_VALUE_BYTES)
                    .withHint(
                            "Shorten one of its values, or delete the row, and run the statement again.");
        if (value != null && ShortenedKeys.isLong(key)) {
            var _ = rules.keyed(chunks.decode(key, value));
        }
        return value;
    }

    private Bytes targetKey(Change row) {
        return target.stored()
                .rowKey(row.key().slice(StorageKeys.PREFIX_BYTES, row.key().length()));
    }

    private Bytes storedKey(Bytes key) {
        return PartitionedKeys.stored(keyspaceOf(target.stored()), key);
    }

    static String keyspaceOf(StoredTable table) {
        return table.definition().storage().keyspace().name();
    }
}
