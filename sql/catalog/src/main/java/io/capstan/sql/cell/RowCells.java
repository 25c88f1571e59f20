package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvOwners;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.KeyEncoding;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.ValueEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Converts between the rows of an available table and their cells.
///
/// | what | cells |
/// | --- | --- |
/// | the row | a marker, which only inserts write; without it the row does not exist |
/// | a column | [ColumnValues], one for each concurrent write |
/// | a counter | its assigned value in that form, and an element for each total |
/// | a reference to an available parent | also [ReferenceNotes] |
/// | a set | NULL or the empty array in that form, and an element for each member |
public final class RowCells {
    /// The timestamps of a load count its steps. As nanoseconds these would be in the first hour of
    /// 1970.
    static final long MAX_LOAD_TIMESTAMP = 1L << 40;

    private final TableDefinition table;
    private final MergedColumns merged;
    private final List<CellIndex> indexes;
    private final CellConstraints constraints;

    public RowCells(TableDefinition table) {
        this.table = table;
        merged = MergedColumns.of(table);
        constraints = CellConstraints.of(table);
        indexes =
                table.allIndexes().stream()
                        .flatMap(index -> CellIndex.of(table, index).stream())
                        .toList();
    }

    public TableDefinition table() {
        return table;
    }

    public CellConstraints constraints() {
        return constraints;
    }

    public List<CellIndex> indexes() {
        return indexes;
    }

    /// The index that has this key; empty for the key of a row.
    public Optional<CellIndex> indexOf(Bytes key) {
        return indexes.stream()
                .filter(index -> index.stored().storageId() == key.intAt(0))
                .findFirst();
    }

    /// That of a row or an index entry; null if that does not exist. A plain insert's comes first,
    /// and then that of the earliest conditional one.
    public static @Nullable Cell marker(Cells cells) {
        Cell earliest = null;
        for (Cell cell : cells.all()) {
            if (cell.column() != Cell.ROW) break;
            if (cell.kind() != Cell.Kind.VALUE) continue;
            if (cell.element().isEmpty()) return cell;
            if (earliest == null || cell.timestamp() < earliest.timestamp()) earliest = cell;
        }
        return earliest;
    }

    static List<Cell> ofColumn(Cells cells, int column) {
        List<Cell> all = cells.all();
        int from = 0;
        for (int above = all.size(); from < above; ) {
            int middle = (from + above) >>> 1;
            if (all.get(middle).column() < column) from = middle + 1;
            else above = middle;
        }
        int until = from;
        while (until < all.size() && all.get(until).column() == column) until++;
        return all.subList(from, until);
    }

    /// Removes all of a row that no table has any more, also its slots and records.
    public static Cells erasure(Cells cells) {
        return Cells.of(
                Cell.rowDeletion(cells.all().stream().mapToLong(Cell::timestamp).max().orElse(0)));
    }

    public static long newestTimestamp(Cells cells) {
        long newest = 0;
        for (Cell cell : cells.all()) newest = Math.max(newest, ColumnValue.timestampOf(cell));
        return newest;
    }

    /// Whether nothing but a [load][#replacing] has written them.
    public static boolean areOnlyLoaded(Cells cells) {
        return newestTimestamp(cells) <= MAX_LOAD_TIMESTAMP;
    }

    /// The row in the format of other tables; null if it does not exist.
    public @Nullable Bytes row(Cells cells) {
        if (marker(cells) == null) return null;
        WireWriter out = new WireWriter().u8(ValueEncoding.ROW_FORMAT);
        for (TableColumn column : table.columns())
            out.varint(column.number()).raw(field(cells, column));
        return out.take();
    }

    Bytes field(Cells cells, TableColumn column) {
        Bytes base = base(cells, column);
        if (!merged.contains(column.number())) return base;
        List<Cell> elements = elements(cells, column);
        if (elements.isEmpty()) return base;
        SqlType type = column.type();
        if (merged.counters().contains(column.number()))
            return RowFields.encode(
                    type,
                    Counters.sum(
                            type,
                            ColumnValues.of(cells, column.number()).winner(),
                            elements,
                            constraints.boundOf(column.number())));
        List<@Nullable Object> members = new ArrayList<>();
        for (Cell cell : elements) members.add(RowFields.decode(type.element(), cell.value()));
        return RowFields.encode(type, ArrayValue.of(members));
    }

    Bytes base(Cells cells, TableColumn column) {
        ColumnValue value = ColumnValues.of(cells, column.number()).winner();
        if (value != null)
            return Objects.requireNonNull(
                    merged.contains(column.number()) ? value.field() : value.content());
        return RowFields.encode(
                column.type(), merged.contains(column.number()) ? null : column.missingValue());
    }

    static List<Cell> elements(Cells cells, TableColumn column) {
        return ofColumn(cells, column.number()).stream()
                .filter(cell ->
                        !ColumnValue.isInSlot(cell)
                                && cell.kind() == Cell.Kind.VALUE
                                && !cell.element().isEmpty())
                .toList();
    }

    /// Sets lose nothing, and a generated column loses only what the columns of its expression do.
    boolean isConflict(ColumnValues values, ColumnValue value) {
        int column = value.cell().column();
        return values.isLost(value)
                && table.position(column) >= 0
                && !merged.sets().contains(column)
                && !(table.column(column).defaultValue() instanceof ColumnDefault.Generated);
    }

    /// The members of a set by their keys, which are in the order of the values.
    public static SortedMap<Bytes, @Nullable Object> members(
            TableColumn column, @Nullable Object set) {
        SortedMap<Bytes, @Nullable Object> members = new TreeMap<>();
        if (!(set instanceof ArrayValue array)) return members;
        if (array.dimensions().size() > 1)
            throw SqlErrors.of(
                    SqlState.ARRAY_SUBSCRIPT_ERROR,
                    "set \"%s\" cannot have several dimensions",
                    column.name());
        for (Object member : array.elements()) members.putIfAbsent(keyOf(column, member), member);
        return members;
    }

    /// The members that the array has twice, as `tags || 'x'` has if `x` was there.
    public static List<Intent> repeatedMembers(TableColumn column, @Nullable Object set) {
        if (!(set instanceof ArrayValue array)) return List.of();
        List<Intent> repeated = new ArrayList<>();
        var seen = new TreeSet<Bytes>();
        for (Object member : array.elements()) {
            Bytes key = keyOf(column, member);
            if (!seen.add(key))
                repeated.add(new Intent(Intent.Kind.ADDS_MEMBER, column.number(), key));
        }
        return repeated;
    }

    private static Bytes keyOf(TableColumn column, @Nullable Object member) {
        var key = new WireWriter(16);
        KeyEncoding.write(key, column.type().element(), member, false, false);
        return key.take();
    }

    /// What makes the edit take effect; empty if it changes nothing.
    public Optional<KvCells.RowWrite> write(RowEdit edit, CellWriter writer) {
        var difference =
                new CellDifference(this, merged, constraints.withOrderedIntents(edit), writer);
        Cells cells = difference.cells();
        if (cells.isEmpty()) return Optional.empty();
        int bytes =
                cells.encodedBytesAtMost() > RequestLimits.MAX_VALUE_BYTES
                        ? cells.encode().length()
                        : 0;
        if (bytes > RequestLimits.MAX_VALUE_BYTES)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "row is too big: size %s, maximum size %s",
                    bytes,
                    RequestLimits.MAX_VALUE_BYTES);
        List<Mutation.Put> added = new ArrayList<>();
        List<Mutation.Put> removed = new ArrayList<>();
        for (CellIndex index : indexes) {
            if (edit.row() != null && !difference.written.get(index.column())) continue;
            added.addAll(index.entries(edit.key(), edit.row(), difference.timestamp));
            removed.addAll(
                    index.deletions(
                            edit.key(), row(edit.seen()), edit.row(), difference.timestamp - 1));
        }
        return Optional.of(
                new KvCells.RowWrite(
                        table.storage().keyspace().name(),
                        table.version(),
                        storedKey(edit.key()),
                        edit.seen(),
                        cells,
                        added,
                        removed,
                        difference.conflicts,
                        Bytes.EMPTY));
    }

    /// For a load: the row, which replaces all with lower timestamps, and its index entries. Null
    /// deletes it. Timestamps begin at 1.
    public List<Mutation.Put> replacing(
            Bytes key, @Nullable Bytes row, long timestamp, Supplier<KvOwners.Members> members) {
        Cells cells =
                new CellDifference(
                                this,
                                merged,
                                new RowEdit(key, Cells.NONE, row, row, List.of()),
                                new CellWriter(timestamp, 0, null))
                        .cells();
        for (CounterBound bound : constraints.bounds())
            cells = cells.merge(Regrant.ofNewRow(bound, cells, members.get().of(storedKey(key))));
        List<Mutation.Put> puts = new ArrayList<>();
        puts.add(
                new Mutation.Put(
                        storedKey(key),
                        cells.merge(Cells.of(Cell.rowDeletion(timestamp - 1))).encode()));
        for (CellIndex index : indexes) puts.addAll(index.entries(key, row, timestamp));
        return puts;
    }

    private Bytes storedKey(Bytes key) {
        return CellIndex.storedKey(table, table.primaryKey().orElseThrow(), key);
    }
}
