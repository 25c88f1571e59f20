package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.ChunkedValue;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.table.ChunkReader;
import io.capstan.sql.table.KeyFormat;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.RowStore;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Compares the indexes and constraints of one table with its rows, in the statement's snapshot. It
/// takes no locks, and holds one page of rows at a time.
///
/// Each row looks up the entries that it should have. Then each index is counted: with 10 entries,
/// of which rows found 8, it has 2 that belong to no row.
public final class TableCheck {
    private static final int PAGE_ROWS = 1024;

    /// Parents are read so many at a time, because unlike a page they have no limit in bytes.
    private static final int PARENT_ROWS = 128;

    /// Two equal rows that both lack their entry are found only among so many bytes of missing
    /// keys. Beyond that, REINDEX names them.
    private static final int MAX_MISSING_KEY_BYTES = 1 << 20;

    private final WriteContext context;
    private final WritableTable table;
    private final StoredTable stored;
    private final RowRules rules;
    private final RowStore store;
    private final TableDamage damage;
    private final Map<Integer, Long> foundEntries = new LinkedHashMap<>();
    private final Set<Bytes> missingUniqueKeys = new TreeSet<>();
    private int missingKeyBytes;
    private long referencedChunks;

    public TableCheck(WriteContext context, TableDefinition definition) {
        this.context = context;
        table = context.writable(definition);
        stored = table.stored();
        rules = new RowRules(table, context);
        store = context.transaction().rows(definition);
        damage = new TableDamage(stored, rules);
    }

    /// `progress` gets the number of rows or entries after each page.
    public List<TableDamage.Problem> run(LongConsumer progress) {
        pages(stored.definition().storage().id())
                .forEachPage(page -> {
                    context.functions().checkInterrupt();
                    checkPage(page);
                    progress.accept(page.size());
                });
        for (BoundIndex index : table.indexes())
            if (index.definition().isValid() && !table.definition().hasCells())
                countEntries(index.definition(), progress);
        Keyspace keyspace = stored.definition().storage().keyspace();
        // A transaction that writes deletes its old chunks only when it commits.
        if (keyspace.transactional()
                && keyspace.ordered()
                && !stored.definition().storage().isKeyValueTable()
                && !context.transaction().chunks().hasDiscarded()) {
            long surplus =
                    count(StorageKeys.chunksOf(stored.definition().storage().id()), progress)
                            - referencedChunks;
            if (surplus > 0) damage.surplusChunks(surplus);
        }
        return damage.problems();
    }

    private KvCursor pages(int storageId) {
        return new KvCursor(
                store::scan,
                KeyFormat.Span.ofPrefix(StorageKeys.prefix(storageId))
                        .scan(stored.definition(), PAGE_ROWS));
    }

    /// Values in chunks do not count towards a page, but each can have many index entries.
    private void checkPage(List<KvPage.Entry> page) {
        List<KeyedRow> rows = new ArrayList<>();
        long bytes = 0;
        for (KvPage.Entry entry : page) {
            KeyedRow row = hasWholeValues(entry) ? read(entry.key(), entry.value()) : null;
            if (row == null) {
                damage.unreadableRow(entry.key());
                continue;
            }
            rows.add(row);
            bytes += RowBatches.heapBytes(row.values());
            if (bytes < RowBatches.MAX_HEAP_BYTES) continue;
            checkRows(rows);
            rows = new ArrayList<>();
            bytes = 0;
        }
        if (!rows.isEmpty()) checkRows(rows);
    }

    private void checkRows(List<KeyedRow> rows) {
        rows.forEach(this::checkValues);
        if (!table.definition().hasCells()) checkEntries(rows);
        for (TableLink link : table.parents())
            if (link.key().validated())
                link.byHolder(rows, KeyedRow::values, context).forEach(this::checkParents);
    }

    private boolean hasWholeValues(KvPage.Entry row) {
        if (!stored.format().hasChunks(row.value())) return true;
        try {
            List<ChunkedValue> values =
                    ChunkedValue.allIn(
                            stored.definition().storage().keyspace().name(),
                            row.key(),
                            row.value());
            for (ChunkedValue value : values) referencedChunks += value.chunkCount();
            return values.stream()
                    .allMatch(value ->
                            new ChunkReader(context, store).withContent(value, 1, _ -> true));
        } catch (MalformedDataException _) {
            return false;
        }
    }

    /// Null if the bytes are no row of the table, or not the one with this key.
    private @Nullable KeyedRow read(Bytes key, Bytes value) {
        try {
            KeyedRow row = rules.keyed(stored.decode(key, value, context));
            return row.key().equals(key) ? row : null;
        } catch (MalformedDataException _) {
            return null;
        } catch (SqlException error) {
            if (isCausedByValue(error)) return null;
            throw error;
        }
    }

    private void checkValues(KeyedRow row) {
        List<TableColumn> columns = stored.definition().columns();
        for (int i = 0; i < columns.size(); i++)
            if (row.values()[i] == null && columns.get(i).notNull())
                damage.nullValue(columns.get(i), row);
        for (WritableTable.Check check : table.checks())
            if (check.definition().validated() && violates(check, row))
                damage.failedCheck(check.definition(), row);
    }

    private boolean violates(WritableTable.Check check, KeyedRow row) {
        try {
            return rules.violates(check, row.values());
        } catch (SqlException error) {
            if (isCausedByValue(error)) return true;
            throw error;
        }
    }

    /// Class 22 is "data exception", such as a division by zero.
    private static boolean isCausedByValue(SqlException error) {
        return error.state().code().startsWith("22");
    }

    private void checkEntries(List<KeyedRow> rows) {
        List<Bytes> keys =
                rows.stream()
                        .flatMap(row -> row.entries().stream())
                        .map(BoundIndex.Entry::key)
                        .toList();
        Iterator<@Nullable Bytes> pointers = store.getAll(keys).iterator();
        for (KeyedRow row : rows) {
            for (BoundIndex.Entry entry : row.entries()) {
                IndexDefinition index = entry.index().definition();
                Bytes pointer = pointers.next();
                if (!index.isValid()) continue;
                if (entry.value().equals(pointer)) foundEntries.merge(index.oid(), 1L, Long::sum);
                else if (entry.needsCheck() && isDuplicate(entry, pointer))
                    damage.duplicate(index, row);
                else damage.missingEntry(index, row);
            }
        }
    }

    /// Whether another row has this unique key: the one that the index points to, or one that the
    /// index lacks too.
    private boolean isDuplicate(BoundIndex.Entry entry, @Nullable Bytes pointer) {
        if (pointer != null) {
            Bytes key = stored.rowKey(pointer);
            Bytes value = store.getAll(List.of(key)).getFirst();
            KeyedRow other = value == null ? null : read(key, value);
            if (other != null
                    && Objects.equals(entry.key(), other.uniqueKeyIn(entry.index().definition())))
                return true;
        }
        if (missingUniqueKeys.contains(entry.key())) return true;
        if (missingKeyBytes < MAX_MISSING_KEY_BYTES && missingUniqueKeys.add(entry.key()))
            missingKeyBytes += entry.key().length();
        return false;
    }

    private void countEntries(IndexDefinition index, LongConsumer progress) {
        long surplus =
                count(index.storageId(), progress) - foundEntries.getOrDefault(index.oid(), 0L);
        if (surplus > 0) damage.surplusEntries(index, surplus);
    }

    private long count(int storageId, LongConsumer progress) {
        long count = 0;
        KvCursor entries = pages(storageId);
        for (var page = entries.nextPage(); !page.isEmpty(); page = entries.nextPage()) {
            context.functions().checkInterrupt();
            count += page.size();
            progress.accept(page.size());
        }
        return count;
    }

    private void checkParents(TableLink link, List<KeyedRow> rows) {
        Map<Bytes, List<KeyedRow>> children = new LinkedHashMap<>();
        for (KeyedRow row : rows) {
            @Nullable Object[] key = link.keyOfChild(row.values());
            if (!TableLink.hasNull(key))
                children.computeIfAbsent(link.parentEntry(key), _ -> new ArrayList<>()).add(row);
            else if (link.key().matchFull() && !isAllNull(key)) damage.missingParent(link, row);
        }
        children.keySet().removeAll(withParentRow(link, List.copyOf(children.keySet())));
        children.values()
                .forEach(orphans -> orphans.forEach(row -> damage.missingParent(link, row)));
    }

    private static boolean isAllNull(@Nullable Object[] key) {
        for (Object value : key) if (value != null) return false;
        return true;
    }

    /// Reads the parents' rows, because their entries may have outlived them.
    private Set<Bytes> withParentRow(TableLink link, List<Bytes> entries) {
        StoredTable parent = context.writable(link.holder()).stored();
        RowStore parents = context.transaction().rows(link.holder());
        List<Bytes> keys = new ArrayList<>();
        // The hidden copy of a primary key has the same bytes after its storage id.
        if (link.referencedIndex().isPrimary())
            for (Bytes entry : entries)
                keys.add(parent.rowKey(entry.slice(StorageKeys.PREFIX_BYTES, entry.length())));
        else
            for (Bytes pointer : parents.getAll(entries))
                if (pointer != null) keys.add(parent.rowKey(pointer));
        Set<Bytes> found = new TreeSet<>();
        for (int from = 0; from < keys.size(); from += PARENT_ROWS)
            addEntries(link, keys.subList(from, Math.min(keys.size(), from + PARENT_ROWS)), found);
        return found;
    }

    private void addEntries(TableLink link, List<Bytes> keys, Set<Bytes> found) {
        StoredTable parent = context.writable(link.holder()).stored();
        Iterator<@Nullable Bytes> values =
                context.transaction().rows(link.holder()).getAll(keys).iterator();
        for (Bytes key : keys) {
            Bytes value = values.next();
            try {
                if (value != null)
                    found.add(
                            link.parentEntry(link.keyOfParent(parent.decode(key, value, context))));
            } catch (MalformedDataException _) {
                // The check of the parent names this row; its children count as orphans.
            }
        }
    }
}
