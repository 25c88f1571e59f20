package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.inverted.InvertedPart;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.type.KeyEncoding;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What an available table stores of an index: its first parts, as long as they are columns of the
/// primary key or one other `column`. Columns merge separately, so nobody might have written the
/// entry for a combination of two. An index whose columns are [tied][TiedColumns] has all, and any
/// of them stands for the others.
///
/// Invariants
/// 1. Whoever writes the column's cell has written its entries before, with that timestamp.
/// 2. An entry is deleted only up to the timestamp of a write that has replaced the cell. So the
///    winning cell has its entries. Others may remain, and readers compare each with its row.
///
/// @param column [Cell#ROW] if all parts are of the primary key
public record CellIndex(TableDefinition table, IndexDefinition stored, int column) {
    /// Empty if it begins with an expression, a counter or a set.
    public static Optional<CellIndex> of(TableDefinition table, IndexDefinition index) {
        if (index.isPrimary()
                || index.kind() == IndexDefinition.Kind.REFERENCED
                || !index.isMaintained()) return Optional.empty();
        List<Integer> key = table.primaryKey().map(IndexDefinition::columns).orElse(List.of());
        List<IndexDefinition.Part> parts = new ArrayList<>();
        int column = Cell.ROW;
        for (IndexDefinition.Part part : usableParts(table, index)) {
            boolean changes = !key.contains(part.column());
            if (changes && column != Cell.ROW && !index.isHidden() && !index.tiesColumns()) break;
            if (changes) column = part.column();
            parts.add(part);
        }
        if (parts.isEmpty()) return Optional.empty();
        return Optional.of(
                new CellIndex(
                        table,
                        index.copy(
                                        index.oid(),
                                        index.name(),
                                        IndexDefinition.Kind.PLAIN,
                                        0,
                                        index.storageId(),
                                        parts,
                                        null)
                                .with(index.state()),
                        column));
    }

    /// Those before the first expression, counter or set.
    static List<IndexDefinition.Part> usableParts(TableDefinition table, IndexDefinition index) {
        MergedColumns merged = MergedColumns.of(table);
        return index.parts().stream()
                .takeWhile(part -> part.expression() == null && !merged.contains(part.column()))
                .toList();
    }

    /// Whether the index has several columns beside the primary key, and tying them would change no
    /// merge: they are tied already, or only ordered writes change them.
    public static boolean canTie(TableDefinition table, IndexDefinition index) {
        if (!table.hasCells()
                || index.isPrimary()
                || index.isHidden()
                || table.primaryKey().isEmpty()) return false;
        List<Integer> key = table.primaryKey().orElseThrow().columns();
        List<Integer> columns =
                usableParts(table, index).stream()
                        .map(IndexDefinition.Part::column)
                        .filter(column -> !key.contains(column))
                        .distinct()
                        .toList();
        return columns.size() > 1
                && (CellConstraints.of(table).claimed().containsAll(columns)
                        || TiedColumns.of(table).stream()
                                .anyMatch(tied -> columns.stream().allMatch(tied::get)));
    }

    /// The index that finds the children of a foreign key.
    public static CellIndex of(TableDefinition child, ForeignKey key) {
        return child.allIndexes().stream()
                .filter(index ->
                        index.kind() == IndexDefinition.Kind.REFERENCING
                                && index.columns().equals(key.columns()))
                .findFirst()
                .flatMap(index -> of(child, index))
                .orElseThrow();
    }

    /// Whether the write that goes with an entry of this timestamp has reached the row, or could no
    /// longer win there.
    public boolean isOvertaken(long timestamp, Cells row) {
        ColumnValue winner = column == Cell.ROW ? null : ColumnValues.of(row, column).winner();
        return (winner != null
                        && winner.timestamp() >= timestamp
                        && !winner.has(ColumnValue.YIELDS))
                || row.all().stream()
                        .anyMatch(cell ->
                                (cell.kind() == Cell.Kind.ROW_DELETION
                                                && cell.timestamp() >= timestamp)
                                        || (cell.column() == column
                                                && ColumnValue.timestampOf(cell) == timestamp));
    }

    /// Whether two states of a row have their indexed values from the same write.
    public boolean hasSameWriter(Cells one, Cells other) {
        return Objects.equals(RowCells.marker(one), RowCells.marker(other))
                && (column == Cell.ROW
                        || Objects.equals(
                                ColumnValues.of(one, column).winner(),
                                ColumnValues.of(other, column).winner()));
    }

    /// The value of a row's entries.
    public static Bytes pointer(Bytes rowKey) {
        return rowKey.slice(StorageKeys.PREFIX_BYTES, rowKey.length());
    }

    /// With what the entry that a write adds begins, before its pointer; empty if it adds none.
    public Optional<Bytes> writtenPrefix(Bytes rowKey, KvCells.RowWrite write) {
        return write.newEntries().stream()
                .map(put -> CellLayout.sqlKey(put.key()))
                .filter(entry -> entry.intAt(0) == stored.storageId())
                .map(entry -> entry.slice(0, entry.length() - pointer(rowKey).length()))
                .findFirst();
    }

    /// The keys of a row's entries.
    public List<Bytes> keys(Bytes rowKey, @Nullable Bytes row) {
        if (row == null) return List.of();
        RowFields fields = RowFields.of(table, row);
        List<SqlType> types =
                stored.columns().stream().map(number -> table.column(number).type()).toList();
        List<Bytes> keys = new ArrayList<>();
        WireWriter whole = new WireWriter().i32(stored.storageId());
        for (int i = 0; i < types.size(); i++) {
            IndexDefinition.Part part = stored.parts().get(i);
            Object value = fields.value(table.column(part.column()));
            if (!stored.method().isInverted())
                KeyEncoding.write(
                        whole,
                        part.keyType(types.get(i)),
                        value,
                        part.descending(),
                        part.nullsFirst());
            else if (value != null)
                keys.addAll(InvertedPart.of(stored, types).get(i).keysOf(value));
        }
        if (!stored.method().isInverted()) keys.add(whole.take());
        keys.replaceAll(key -> key.concat(pointer(rowKey)));
        return keys;
    }

    public List<Mutation.Put> entries(Bytes rowKey, @Nullable Bytes row, long timestamp) {
        Bytes cells =
                Cells.of(Cell.value(Cell.ROW, Bytes.EMPTY, pointer(rowKey), timestamp)).encode();
        return keys(rowKey, row).stream()
                .map(key -> new Mutation.Put(storedKey(table, stored, key), cells))
                .toList();
    }

    List<Mutation.Put> deletions(
            Bytes rowKey, @Nullable Bytes before, @Nullable Bytes after, long timestamp) {
        var keys = new TreeSet<>(keys(rowKey, before));
        keys(rowKey, after).forEach(keys::remove);
        Bytes cells = Cells.of(Cell.rowDeletion(timestamp)).encode();
        return keys.stream()
                .map(key -> new Mutation.Put(CellLayout.storedKey(table, key), cells))
                .toList();
    }

    /// Refuses a key that leaves no room for the byte with which a scan continues after it.
    static Bytes storedKey(TableDefinition table, IndexDefinition index, Bytes key) {
        Bytes stored = CellLayout.storedKey(table, key);
        if (stored.length() < RequestLimits.MAX_KEY_BYTES) return stored;
        throw SqlErrors.of(
                SqlState.PROGRAM_LIMIT_EXCEEDED,
                "index row size %s exceeds maximum %s for index \"%s\"",
                stored.length(),
                RequestLimits.MAX_KEY_BYTES - 1,
                index.name());
    }
}
