package io.capstan.sql.table;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.transaction.KeyRanges;
import io.capstan.sql.cell.HashedPrefix;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.ProgramOutput;
import io.capstan.sql.layout.Replacements;
import io.capstan.sql.layout.ShortenedKeys;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.nearest.VectorIndex;
import io.capstan.sql.relation.Index;
import io.capstan.sql.relation.IndexRange;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.relation.ScanPages;
import io.capstan.sql.relation.SearchRadius;
import io.capstan.sql.relation.StatementContext;
import io.capstan.sql.relation.TableReader;
import io.capstan.sql.relation.TokenQuery;
import io.capstan.sql.relation.Traffic;
import io.capstan.sql.routine.Rows;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.store.BucketScan;
import io.capstan.sql.store.KeyBuckets;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvShards;
import io.capstan.sql.store.PushdownMode;
import io.capstan.sql.store.RangeScan;
import io.capstan.sql.store.ScanProgram;
import io.capstan.sql.store.ScanSource;
import io.capstan.sql.table.transaction.CountedRows;
import io.capstan.sql.table.transaction.RowStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the rows of a stored table. After each page of a secondary index it fetches the rows that
/// the entries point to, unless the entries have all wanted columns. That costs a round trip if the
/// rows have not come with the page.
record StoredTableReader(
        StoredTable table,
        RowStore store,
        FetchSize fetchSize,
        StatementMemory memory,
        PushdownMode pushdown,
        TableContext session)
        implements TableReader {
    /// A statement has one part of a scan on its way for each such share of the node's free memory.
    private static final long FREE_BYTES_PER_PART = 16 << 20;

    /// The results of a scan, for which the statement is charged.
    private interface Entries {
        RangeScan.@Nullable Result next(Supplier<ScanProgram> program);
    }

    @Override
    public RowCursor scan(BitSet columns, int expectedRows) {
        return scan(table.indexes().getFirst().inAnyOrder(), IndexRange.ALL, columns, expectedRows);
    }

    @Override
    public ScanPages pages(Index index, List<IndexRange> ranges, BitSet columns, int expectedRows) {
        List<KeyRange> keys = new ArrayList<>();
        for (IndexRange range : ranges)
            for (KeyFormat.Span span :
                    index.primary()
                            ? table.format().spans(range)
                            : table.keyFormat(index).spans(range))
                if (span.to().isEmpty() || span.from().compareTo(span.to()) < 0)
                    keys.add(new KeyRange(span.from(), span.to()));
        Entries scan = entries(index, keys, columns, expectedRows);
        boolean runsPrograms = index.primary() || (columns.isEmpty() && table.acceptsIndexCounts());
        return new ScanPages() {
            private @Nullable LongKeyOrder order;
            private RangeScan.@Nullable Result postponed;

            @Override
            public @Nullable Page next(Supplier<ScanProgram> program) {
                RangeScan.Result result =
                        postponed != null
                                ? postponed
                                : scan.next(runsPrograms ? program : () -> ScanProgram.NONE);
                postponed = null;
                if (result instanceof RangeScan.Entries(List<KvPage.Entry> page))
                    return new Rows(decoded(index, ordered(page), columns));
                if (order == null || !order.holdsAny())
                    return result instanceof RangeScan.Output(Bytes bytes)
                            ? new Output(bytes)
                            : null;
                // An output without rows can lie between two parts with the same head.
                if (result instanceof RangeScan.Output(Bytes bytes)
                        && ProgramOutput.hasExaminedNothing(bytes)) return new Output(bytes);
                postponed = result;
                return new Rows(decoded(index, order.release(), columns));
            }

            private List<KvPage.Entry> ordered(List<KvPage.Entry> page) {
                for (int i = 0; order == null && i < page.size(); i++)
                    if (LongKeyOrder.concerns(page.get(i)))
                        order =
                                new LongKeyOrder(
                                        keys, index, memory, entries -> wholeKeys(index, entries));
                return order == null ? page : order.add(page);
            }
        };
    }

    private List<@Nullable Bytes> wholeKeys(Index index, List<KvPage.Entry> entries) {
        List<@Nullable Bytes> whole = new ArrayList<>();
        TableStorage storage = table.definition().storage();
        if (storage.isKeyValueTable() || !storage.keyspace().transactional()) {
            entries.forEach(entry -> whole.add(entry.key()));
            return whole;
        }
        List<Bytes> rowKeys =
                entries.stream()
                        .map(entry -> index.primary() ? entry.key() : table.rowKey(entry.value()))
                        .toList();
        for (@Nullable Object[] row : decode(rowKeys, fetch(rowKeys), table.allColumns()))
            whole.add(row == null ? null : table.wholeKeyIn(index, row, session));
        return whole;
    }

    /// The entries of an index, or the rows if it is the primary one.
    private Entries entries(
            Index index, List<KeyRange> wholeKeys, BitSet columns, int expectedRows) {
        List<KeyRange> keys = new ArrayList<>();
        for (KeyRange range : wholeKeys) keys.add(ShortenedKeys.widen(range.from(), range.until()));
        BatchScan batch = session.batchScanOf(table.oid());
        if (batch != null) {
            Iterator<List<KvPage.Entry>> pages =
                    batch.pages(table.definition(), KeyRanges.union(keys), store, memory);
            return _ -> pages.hasNext() ? new RangeScan.Entries(pages.next()) : null;
        }
        Optional<List<KeyRange>> inOrder =
                table.hashedColumns() == 0 ? Optional.empty() : byHashedPrefix(keys);
        int openParts =
                Math.clamp(memory.freeBytes() / FREE_BYTES_PER_PART, 1, RangeScan.MAX_OPEN_PARTS);
        ScanSource source = store.forPlan(!index.primary() && !table.covers(index, columns));
        var request =
                new RangeScan.Request(
                        table.keyspaceOf(index.primary() && inOrder.isEmpty()),
                        inOrder.isPresent() ? inOrder.get() : KeyRanges.union(keys),
                        index.backward(),
                        expectedRows,
                        openParts,
                        pushdown);
        if (index.merges()) {
            SortedMap<Integer, List<KeyRange>> byBucket = byBucket(keys);
            if (byBucket.size() > 1)
                return merged(new BucketScan(source, request, byBucket.values()));
        }
        var scan = new RangeScan(source, request);
        return program -> nextCharged(scan, program);
    }

    /// The ranges of neighbouring buckets may touch, but stay apart.
    private static SortedMap<Integer, List<KeyRange>> byBucket(List<KeyRange> ranges) {
        SortedMap<Integer, List<KeyRange>> byBucket = new TreeMap<>();
        for (KeyRange range : ranges)
            byBucket.computeIfAbsent(KeyBuckets.in(range.from()), _ -> new ArrayList<>())
                    .add(range);
        byBucket.replaceAll((_, its) -> KeyRanges.union(its));
        return byBucket;
    }

    /// The output of a program has no keys by which it could be merged.
    private Entries merged(BucketScan scan) {
        return _ -> {
            List<KvPage.Entry> page = scan.nextPage();
            memory.chargePeak(scan.heldBytes());
            return page.isEmpty() ? null : new RangeScan.Entries(page);
        };
    }

    /// The union of the ranges, which can be read in order like those of an index; empty if one has
    /// several prefixes. Those of the prefixes 7 and 8 touch, but stay apart.
    private Optional<List<KeyRange>> byHashedPrefix(List<KeyRange> ranges) {
        SortedMap<Bytes, List<KeyRange>> byPrefix = new TreeMap<>();
        for (KeyRange range : ranges) {
            Optional<Bytes> prefix =
                    HashedPrefix.ofRange(table.definition(), range.from(), range.until());
            if (prefix.isEmpty()) return Optional.empty();
            byPrefix.computeIfAbsent(prefix.get(), _ -> new ArrayList<>()).add(range);
        }
        return Optional.of(
                byPrefix.values().stream().flatMap(its -> KeyRanges.union(its).stream()).toList());
    }

    /// The answers that are on their way are taken to be as large as this one.
    private RangeScan.@Nullable Result nextCharged(RangeScan scan, Supplier<ScanProgram> program) {
        RangeScan.Result result = scan.next(program);
        long bytes =
                switch (result) {
                    case null -> 0;
                    case RangeScan.Output(Bytes output) -> output.length();
                    case RangeScan.Entries(List<KvPage.Entry> page) -> FetchSize.sizeBytes(page);
                };
        memory.chargePeak(bytes * (1 + scan.openParts()));
        if (result instanceof RangeScan.Entries(List<KvPage.Entry> page))
            session.scanned(page.size());
        if (result instanceof RangeScan.Output(Bytes output))
            session.scanned(ProgramOutput.examinedRows(output));
        return result;
    }

    private RowCursor decoded(Index index, List<KvPage.Entry> entries, BitSet columns) {
        if (table.covers(index, columns)
                && entries.stream()
                        .allMatch(entry -> IndexEntries.isWhole(entry.key(), entry.value())))
            return new IndexEntries(table, index).rows(entries, columns);
        return decoded(entries, index.primary(), columns);
    }

    @Override
    public @Nullable RowCursor search(TokenQuery query, BitSet columns, Runnable checkInterrupt) {
        List<Bytes> found =
                new InvertedSearch(store, table.keyspaceOf(false), memory, checkInterrupt)
                        .run(query);
        return found == null ? null : rowsAt(found, columns);
    }

    @Override
    public RowCursor nearest(String name, Object query, SearchRadius radius, BitSet columns) {
        VectorIndex index = table.vectorIndex(name);
        if (!index.hasPoint(query)) return TableReader.super.nearest(name, query, radius, columns);
        var search = new NearestSearch(table, index, store, session, query, radius);
        return new RowCursor() {
            private RowCursor batch = () -> null;

            @Override
            public @Nullable Object @Nullable [] next() {
                while (true) {
                    @Nullable Object[] row = batch.next();
                    if (row != null) return row;
                    List<Bytes> pointers = search.nextBatch();
                    if (pointers.isEmpty()) return null;
                    batch = rowsAt(pointers, columns);
                }
            }
        };
    }

    private RowCursor rowsAt(List<Bytes> pointers, BitSet columns) {
        return decoded(
                pointers.stream().map(pointer -> new KvPage.Entry(Bytes.EMPTY, pointer)).toList(),
                false,
                columns);
    }

    private RowCursor decoded(List<KvPage.Entry> entries, boolean areRows, BitSet columns) {
        Deque<KvPage.Entry> page = new ArrayDeque<>(entries);
        Deque<KvPage.Entry> fetched = areRows ? page : new ArrayDeque<>();
        return () -> {
            while (fetched.isEmpty()) {
                if (page.isEmpty()) return null;
                fetched.addAll(rowsOf(nextEntries(page)));
            }
            KvPage.Entry row = fetched.removeFirst();
            return decode(row.key(), row.value(), columns);
        };
    }

    private List<KvPage.Entry> nextEntries(Deque<KvPage.Entry> page) {
        List<KvPage.Entry> entries = new ArrayList<>();
        for (int left = Math.min(fetchSize.rows(), page.size()); left > 0; left--)
            entries.add(page.removeFirst());
        return entries;
    }

    /// Charges for the rows as they arrive.
    private List<@Nullable Bytes> fetch(List<Bytes> keys) {
        List<@Nullable Bytes> values = new ArrayList<>(0);
        long bytes = 0;
        while (values.size() < keys.size()) {
            int end = Math.min(keys.size(), values.size() + fetchSize.rows());
            boolean isAll = values.isEmpty() && end == keys.size();
            List<@Nullable Bytes> part =
                    store.getAll(isAll ? keys : keys.subList(values.size(), end));
            bytes += fetchSize.measure(part);
            memory.chargePeak(bytes);
            if (isAll) return part;
            values.addAll(part);
        }
        return values;
    }

    /// A row can be gone if waiting for a lock has moved the snapshot since the entry was read.
    private List<KvPage.Entry> rowsOf(List<KvPage.Entry> entries) {
        List<Bytes> keys = entries.stream().map(entry -> table.rowKey(entry.value())).toList();
        List<@Nullable Bytes> values = fetch(keys);
        List<KvPage.Entry> rows = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            Bytes value = values.get(i);
            if (value != null) rows.add(new KvPage.Entry(keys.get(i), value));
        }
        return rows;
    }

    @Override
    public List<@Nullable Object @Nullable []> lookup(
            Index index, List<Object[]> keys, BitSet columns) {
        if (table.covers(index, columns)) return lookUpEntries(index, keys, columns);
        if (index.equals(RowLocations.INDEX.index())) return lookUpTids(keys);
        return lookUpRows(
                index.primary() ? encode(keys) : findRowKeys(table.keyFormat(index), keys),
                columns);
    }

    private List<@Nullable Object @Nullable []> lookUpRows(List<Bytes> rowKeys, BitSet columns) {
        return decode(rowKeys, readPossible(rowKeys, this::fetch), columns);
    }

    private List<@Nullable Object @Nullable []> lookUpTids(List<Object[]> tids) {
        var locations = new RowLocations(table);
        List<Bytes> keys = tids.stream().map(tid -> locations.keyToLookUp((Bytes) tid[0])).toList();
        List<@Nullable Object @Nullable []> rows =
                decode(keys, readPossible(keys, this::fetch), table.allColumns());
        for (int i = 0; i < rows.size(); i++) {
            @Nullable Object[] row = rows.get(i);
            if (row != null && !locations.isCurrent((Bytes) tids.get(i)[0], row)) rows.set(i, null);
        }
        return rows;
    }

    private List<@Nullable Object @Nullable []> lookUpEntries(
            Index index, List<Object[]> keys, BitSet columns) {
        List<Bytes> entryKeys = keys.stream().map(table.keyFormat(index)::key).toList();
        List<@Nullable Object @Nullable []> rows = new ArrayList<>(keys.size());
        for (Bytes value : readPossible(entryKeys, store::getAll)) {
            Bytes key = entryKeys.get(rows.size());
            if (value != null && !IndexEntries.isWhole(key, value))
                return lookUpRows(findRowKeys(table.keyFormat(index), keys), columns);
            rows.add(
                    value == null ? null : new IndexEntries(table, index).row(key, value, columns));
        }
        return rows;
    }

    @Override
    public boolean becomePartner(boolean hasRead) {
        if (!store.scansAtShards() || session.batchScanOf(table.oid()) != null) return false;
        if (!hasRead) {
            var _ =
                    store.forPlan(false)
                            .scan(
                                    KeyFormat.Span.ofPrefix(table.rowKey(Bytes.EMPTY))
                                            .scan(table.definition(), 1));
        }
        return true;
    }

    @Override
    public TableReader counting(Traffic traffic, StatementContext context) {
        if (table.definition().storage().isTemporary()) return this;
        Keyspace keyspace = table.definition().storage().keyspace();
        List<KvShards.Shard> shards = ((TableContext) context).shardsOf(keyspace);
        return new StoredTableReader(
                table,
                new CountedRows(store, table.definition(), shards, traffic),
                fetchSize,
                memory,
                pushdown,
                session);
    }

    @Override
    public boolean keysCanChange() {
        return !table.hasRowId() && table.definition().storage().keyspace().transactional();
    }

    @Override
    public boolean mayReplaceMovedRow(List<@Nullable Object[]> rows) {
        return store.anyMoved(rows.stream().map(table::keyOf).toList());
    }

    @Override
    public void prepareToLock() {
        store.prepareToLock();
    }

    @Override
    public List<@Nullable Object @Nullable []> lock(List<Object[]> primaryKeys, RowLock lock) {
        return lockKeys(encode(primaryKeys), lock);
    }

    List<@Nullable Object @Nullable []> lockKeys(List<Bytes> keys, RowLock lock) {
        try {
            List<@Nullable Bytes> values =
                    readPossible(keys, possible -> lockPresent(possible, lock));
            if (suggestChangedTable(values, lock)) store.requireSameTable();
            if (session.view().choosesRowsByOthers()
                    && keysCanChange()
                    && lock.waitPolicy() != RowLock.WaitPolicy.SKIP_LOCKED)
                requireNoneReplaced(keys, values, lock);
            for (Bytes value : values)
                if (value != null && table.format().hasChunks(value))
                    session.transaction().chunks().noteReferences(table.definition());
            return decode(keys, values, table.allColumns());
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.LOCK_NOT_AVAILABLE
                    || lock.waitPolicy() != RowLock.WaitPolicy.NOWAIT) throw failure;
            throw SqlErrors.of(
                    SqlState.LOCK_NOT_AVAILABLE,
                    "could not obtain lock on row in relation \"%s\"",
                    table.name());
        }
    }

    /// A new row under the key of a deleted one is not the row that a subquery has chosen. It has a
    /// [mark][Replacements] only if one transaction did both, so a DELETE that searches its own
    /// table distrusts every change.
    private void requireNoneReplaced(List<Bytes> keys, List<@Nullable Bytes> values, RowLock lock) {
        boolean distrustsAll =
                lock.equals(RowLock.FOR_DELETE)
                        && session.view().choosesRowsBy(table.definition())
                        && session.canRestart();
        Map<Bytes, Bytes> suspects = new LinkedHashMap<>();
        for (int i = 0; i < keys.size(); i++) {
            Bytes value = values.get(i);
            if (value != null && (distrustsAll || Replacements.isMarked(value)))
                suspects.put(keys.get(i), value);
        }
        if (session.transaction().rowLocks().areNewerThanSnapshot(table.definition(), suspects))
            session.rowVanished();
    }

    private List<@Nullable Bytes> lockPresent(List<Bytes> keys, RowLock lock) {
        List<@Nullable Bytes> values =
                !lock.concernsKey()
                        ? store.lock(keys, lock)
                        : lock.exclusive()
                                ? new ParentLocks(table, store, session).lock(keys, lock)
                                : new KeyShareLocks(table, store, session).lock(keys, lock);
        // A skipped row looks like an absent one here, so the store has seen to these.
        if (lock.waitPolicy() == RowLock.WaitPolicy.SKIP_LOCKED) return values;
        List<Bytes> absent = new ArrayList<>(0);
        for (int i = 0; i < keys.size(); i++) if (values.get(i) == null) absent.add(keys.get(i));
        if (!absent.isEmpty()) store.undoLock(absent);
        return values;
    }

    @Override
    public boolean locksWithoutRisk(Object[] primaryKey, RowLock lock) {
        if (lock.concernsKey() && !table.referencedKeys().isEmpty()) return false;
        Bytes key = table.format().key(primaryKey);
        return isImpossible(key) || store.locksWithoutRisk(key, lock);
    }

    @Override
    public void undoLock(Object[] primaryKey, RowLock lock) {
        Bytes key = table.format().key(primaryKey);
        if (lock.concernsKey()) new ParentLocks(table, store, session).undoLock(key);
        else store.undoLock(List.of(key));
    }

    private boolean suggestChangedTable(List<@Nullable Bytes> locked, RowLock lock) {
        for (Bytes value : locked) {
            if (value == null
                    ? lock.waitPolicy() != RowLock.WaitPolicy.SKIP_LOCKED
                    : table.format().isOfLaterDefinition(value)) return true;
        }
        return false;
    }

    private List<Bytes> encode(List<Object[]> primaryKeys) {
        if (primaryKeys.size() == 1) return List.of(table.format().key(primaryKeys.getFirst()));
        List<Bytes> keys = new ArrayList<>(primaryKeys.size());
        for (Object[] key : primaryKeys) keys.add(table.format().key(key));
        return keys;
    }

    /// The empty key stands for a missing entry.
    private List<Bytes> findRowKeys(KeyFormat index, List<Object[]> keys) {
        List<Bytes> rowKeys = new ArrayList<>();
        for (Bytes entry :
                readPossible(keys.stream().map(index::key).toList(), store::getEntries)) {
            rowKeys.add(entry == null ? Bytes.EMPTY : table.rowKey(entry));
        }
        return rowKeys;
    }

    /// Answers null for keys that no row can have, which the store would refuse.
    private static List<@Nullable Bytes> readPossible(
            List<Bytes> keys, Function<List<Bytes>, List<@Nullable Bytes>> read) {
        boolean anyImpossible = false;
        for (int i = 0; i < keys.size(); i++) anyImpossible |= isImpossible(keys.get(i));
        if (!anyImpossible) return read.apply(keys);
        List<Bytes> possible = keys.stream().filter(key -> !isImpossible(key)).toList();
        Iterator<@Nullable Bytes> found = read.apply(possible).iterator();
        List<@Nullable Bytes> values = new ArrayList<>();
        for (Bytes key : keys) values.add(isImpossible(key) ? null : found.next());
        return values;
    }

    private static boolean isImpossible(Bytes key) {
        return key.isEmpty() || key.length() > RequestLimits.MAX_KEY_BYTES;
    }

    private List<@Nullable Object @Nullable []> decode(
            List<Bytes> keys, List<@Nullable Bytes> values, BitSet columns) {
        List<@Nullable Object @Nullable []> rows = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            Bytes value = values.get(i);
            rows.add(value == null ? null : decode(keys.get(i), value, columns));
        }
        return rows;
    }

    private @Nullable Object[] decode(Bytes key, Bytes value, BitSet columns) {
        RowFormat format = table.format();
        return format.hasChunks(value)
                ? format.decode(key, value, columns, new ChunkReader(session, store)::unread)
                : format.decode(key, value, columns);
    }
}
