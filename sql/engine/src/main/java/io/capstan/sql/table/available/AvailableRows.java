package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellIndex;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.CounterBound;
import io.capstan.sql.cell.Intent;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.cell.RowEdit;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.ReadLevel;
import io.capstan.sql.table.transaction.RowStore;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An available table as one statement reads and writes it. There are no locks; writes wait in
/// [AvailableWrites].
///
/// Invariants
/// 1. A write is compared with the very cells that [#lock] has returned.
/// 2. A scan returns only those index entries that their rows confirm.
public final class AvailableRows implements RowStore {
    /// The statement remembers so many bytes of the rows that it has read last, and reads others
    /// again.
    private static final long MAX_RECENT_BYTES = 4 << 20;

    /// The most entries of a page of an index, whose rows are all fetched.
    private static final int MAX_ENTRIES = 256;

    private final AvailableWrites writes;
    private final RowCells format;
    private final Claims claims;
    private final TableDefinition table;
    private final Map<Bytes, RowEdit> locked = new LinkedHashMap<>();
    private final LinkedHashMap<Bytes, RowEdit> recent = new LinkedHashMap<>();
    private long recentBytes;

    /// From then on, rows are read at a majority.
    private boolean hasReadClaims;

    final Map<Bytes, List<Intent>> intents = new LinkedHashMap<>();
    long lockedBytes;

    /// That of its own statement, also if a cursor is fetched later.
    private final ReadLevel level;

    AvailableRows(AvailableWrites writes, TableDefinition table, ReadLevel level) {
        this.level = level;
        this.writes = writes;
        this.table = table;
        format = new RowCells(table);
        claims = new Claims(table);
    }

    RowCells format() {
        return format;
    }

    void forgetReads() {
        recent.clear();
        recentBytes = 0;
    }

    @Override
    public List<@Nullable Bytes> getAll(List<Bytes> keys) {
        return claims.read(keys, some -> forClaims().getClaims(some), rows -> values(find(rows)));
    }

    private OrderedWrites forClaims() {
        hasReadClaims = true;
        return writes.ordered(format);
    }

    private static List<@Nullable Bytes> values(List<RowEdit> rows) {
        List<@Nullable Bytes> values = new ArrayList<>(rows.size());
        for (RowEdit row : rows) values.add(row.row());
        return values;
    }

    List<RowEdit> find(List<Bytes> keys) {
        Map<Bytes, RowEdit> found = new LinkedHashMap<>();
        Map<Bytes, Bytes> missing = new LinkedHashMap<>();
        for (Bytes key : keys) {
            RowEdit known = writes.held().get(key);
            if (known == null) known = locked.getOrDefault(key, recent.get(key));
            if (known != null) found.put(key, known);
            else if (key.length() + CellKeys.HEADER_BYTES > RequestLimits.MAX_KEY_BYTES)
                found.put(key, remember(key, Cells.NONE));
            else missing.put(key, CellLayout.storedKey(table, key));
        }
        if (!missing.isEmpty()) {
            Supplier<List<Cells>> read =
                    () -> writes.getAll(table, List.copyOf(missing.values()), level);
            Iterator<Cells> stored =
                    (hasReadClaims ? writes.ordered(format).inOrder(read) : read.get()).iterator();
            for (Bytes key : missing.keySet()) found.put(key, remember(key, stored.next()));
        }
        return keys.stream().map(key -> Objects.requireNonNull(found.get(key))).toList();
    }

    private RowEdit remember(Bytes key, Cells cells) {
        var row = new RowEdit(key, cells, null, format.row(cells), List.of());
        RowEdit earlier = recent.putLast(key, row);
        recentBytes += HeldRows.sizeOf(row) - (earlier == null ? 0 : HeldRows.sizeOf(earlier));
        while (recentBytes > MAX_RECENT_BYTES && recent.size() > MAX_ENTRIES)
            recentBytes -= HeldRows.sizeOf(recent.pollFirstEntry().getValue());
        return row;
    }

    @Override
    public KvPage scan(KvScan scan) {
        CellIndex index = format.indexOf(scan.from()).orElse(null);
        return index == null ? scanRows(scan) : scanIndex(index, scan);
    }

    private KvPage scanRows(KvScan scan) {
        KvPage page = CellLayout.scan(table, scan, stored -> writes.scan(stored, level));
        SortedMap<Bytes, RowEdit> rows = new TreeMap<>();
        for (KvPage.Entry row : page.entries())
            rows.put(
                    CellLayout.routingKey(table, row.key()),
                    remember(row.key(), Cells.decode(row.value())));
        within(writes.held().rowsOf(table), CellLayout.withRoutingKeys(table, scan), page)
                .forEach((place, key) -> {
                    RowEdit own = writes.held().get(key);
                    if (own != null && CellLayout.includes(scan, key)) rows.put(place, own);
                });
        List<KvPage.Entry> present = new ArrayList<>();
        for (RowEdit row : rows.values())
            if (row.row() != null) present.add(new KvPage.Entry(row.key(), row.row()));
        return new KvPage(present, page.continuation());
    }

    private KvPage scanIndex(CellIndex index, KvScan scan) {
        KvPage page =
                CellLayout.scan(
                        table,
                        new KvScan(
                                scan.keyspace(),
                                scan.from(),
                                scan.to(),
                                Math.min(scan.limit(), MAX_ENTRIES),
                                scan.continuation()),
                        stored -> writes.scan(stored, level));
        SortedMap<Bytes, Bytes> rowKeys =
                new TreeMap<>(within(writes.held().entriesOf(index), scan, page));
        for (KvPage.Entry entry : page.entries()) {
            Cell pointer = RowCells.marker(Cells.decode(entry.value()));
            if (pointer != null) rowKeys.put(entry.key(), rowKey(table, pointer.value()));
        }
        // A row may have moved within the page since its entry was read.
        SortedMap<Bytes, Bytes> pointers = new TreeMap<>();
        for (RowEdit row : find(rowKeys.values().stream().distinct().toList()))
            for (Bytes key : index.keys(row.key(), row.row()))
                pointers.put(key, CellIndex.pointer(row.key()));
        return replacing(page, scan, pointers);
    }

    /// A page of an index as it would be if these rows had their `earlier` values.
    public static KvPage withEarlierRows(
            TableDefinition table, KvScan scan, KvPage page, Map<Bytes, @Nullable Bytes> earlier) {
        CellIndex index = new RowCells(table).indexOf(scan.from()).orElseThrow();
        SortedMap<Bytes, Bytes> pointers = new TreeMap<>();
        for (KvPage.Entry entry : page.entries())
            if (!earlier.containsKey(rowKey(table, entry.value())))
                pointers.put(entry.key(), entry.value());
        for (Bytes row : earlier.keySet())
            for (Bytes key : index.keys(row, earlier.get(row)))
                pointers.put(key, CellIndex.pointer(row));
        return replacing(page, scan, pointers);
    }

    private static KvPage replacing(KvPage page, KvScan scan, SortedMap<Bytes, Bytes> pointers) {
        return new KvPage(
                within(pointers, scan, page).entrySet().stream()
                        .map(entry -> new KvPage.Entry(entry.getKey(), entry.getValue()))
                        .toList(),
                page.continuation());
    }

    static Bytes rowKey(TableDefinition table, Bytes pointer) {
        return StorageKeys.prefix(table.storage().id()).concat(pointer);
    }

    private static SortedMap<Bytes, Bytes> within(
            SortedMap<Bytes, Bytes> places, KvScan scan, KvPage page) {
        Bytes start = Objects.requireNonNullElse(scan.continuation(), scan.from());
        Bytes end = Objects.requireNonNullElse(page.continuation(), scan.to());
        return end.isEmpty()
                ? places.tailMap(start)
                : places.subMap(start, end.compareTo(start) < 0 ? start : end);
    }

    /// No commit verifies it. [MarkedParents] keeps new children away instead.
    @Override
    public KvPage scanVerified(KvScan scan) {
        return scan(scan);
    }

    @Override
    public List<@Nullable Bytes> lock(List<Bytes> keys, RowLock lock) {
        return claims.read(keys, some -> forClaims().lockClaims(some), this::keep);
    }

    @Override
    public void confirmLock(Bytes key) {
        if (claims.isClaim(key)) writes.ordered(format).confirmClaim(key);
        else if (format.constraints().ordersWrites()) {
            var _ = writes.ordered(format).order(find(List.of(key)));
        }
    }

    void confirmShortage(Bytes key, CounterBound bound) {
        RowEdit row = find(List.of(key)).getFirst();
        if (row.inserted() == null
                && !format.constraints()
                        .assigns(row.with(row.row(), intents.getOrDefault(key, List.of())), bound))
            writes.ordered(format).confirmShortage(row, bound);
    }

    private List<@Nullable Bytes> keep(List<Bytes> keys) {
        List<RowEdit> rows = find(keys);
        for (RowEdit row : rows)
            if (writes.held().get(row.key()) == null && locked.put(row.key(), row) == null)
                lockedBytes += HeldRows.sizeOf(row);
        return values(rows);
    }

    @Override
    public void write(Map<Bytes, @Nullable Bytes> values) {
        writes.requireWritable(table);
        OrderedWrites ordered = format.constraints().ordersWrites() ? writes.ordered(format) : null;
        List<RowEdit> toOrder = new ArrayList<>(0);
        for (RowEdit row :
                find(
                        ordered == null
                                ? List.copyOf(values.keySet())
                                : claims.rowsAmong(values.keySet()))) {
            RowEdit next =
                    row.with(
                            values.get(row.key()),
                            Objects.requireNonNullElse(intents.remove(row.key()), List.of()));
            if (ordered != null && ordered.isOrdered(row, next)) toOrder.add(next);
            else writes.hold(format, next);
            if (locked.remove(row.key()) != null) lockedBytes -= HeldRows.sizeOf(row);
        }
        if (ordered == null) return;
        for (RowEdit edit : ordered.order(toOrder)) writes.hold(format, edit);
        for (Bytes key : values.keySet())
            if (claims.isClaim(key)) ordered.writeClaim(key, values.get(key));
    }
}
