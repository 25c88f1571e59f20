package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyHash;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.cell.Cell;
import io.capstan.sql.store.Slots;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The cells with which one write replaces the [ColumnValues] of a row.
///
/// Invariants
/// 1. It removes from the slots only values that it has read, and records each that had lost.
/// 2. Only a later value that does not yield, or the row's deletion, removes a winner. So a value
///    that has lost to one of these never wins again, and needs no index entry.
final class ValueWrites {
    /// A write puts so many bytes of values into slots, and further values into base cells.
    /// Otherwise concurrent writers could fill the row.
    static final int MAX_SLOT_BYTES = 16 << 10;

    /// Such a value is hardly longer than the hash that would stand for it.
    private static final int SMALL_BYTES = 32;

    final List<Cell> cells = new ArrayList<>();
    final List<Conflict> conflicts = new ArrayList<>();
    private final RowCells format;
    private final RowEdit edit;
    private final CellWriter writer;
    private final long timestamp;
    private @Nullable Bytes newSlot;
    private int slotBytes;

    ValueWrites(RowCells format, RowEdit edit, CellWriter writer, long timestamp) {
        this.format = format;
        this.edit = edit;
        this.writer = writer;
        this.timestamp = timestamp;
    }

    /// Lost values stay in their slots: a full disk takes only writes without any value, so there
    /// can be no record.
    void deleteRow() {
        cells.add(Cell.rowDeletion(timestamp - 1));
        for (int column :
                edit.seen().all().stream()
                        .filter(ColumnValue::isInSlot)
                        .map(Cell::column)
                        .distinct()
                        .toList()) {
            if (column == ConflictRecords.COLUMN) continue;
            ColumnValues old = ColumnValues.of(edit.seen(), column);
            for (ColumnValue value : old.all())
                if (!format.isConflict(old, value)) remove(value.cell());
        }
    }

    /// Conditional inserts each have their own marker, because the earliest counts.
    void markRow(boolean yields) {
        cells.add(Cell.value(Cell.ROW, yields ? newSlot() : Bytes.EMPTY, Bytes.EMPTY, timestamp));
    }

    void putInBase(int column, Bytes field) {
        cells.add(Cell.value(column, Bytes.EMPTY, encode(0, field), timestamp));
    }

    /// `flags` are those of [ColumnValue].
    void put(int column, Bytes content, int flags) {
        boolean yields = (flags & ColumnValue.YIELDS) != 0;
        if (!yields) removeAll(column);
        Slots slots = writer.slots();
        boolean isLarge =
                !yields
                        && content.length() > SMALL_BYTES
                        && slotBytes + content.length() > MAX_SLOT_BYTES;
        if (slots == null || isLarge) putInBase(column, content);
        if (slots == null) return;
        if (!isLarge) slotBytes += content.length();
        // A value that yields cannot be in the base cell. Equal large ones in a new row share a
        // slot instead, for which nobody gets a ticket.
        boolean isShared = yields && content.length() > MAX_SLOT_BYTES && edit.seen().isEmpty();
        Cell cell =
                Cell.value(
                        column,
                        isShared
                                ? Slots.tagOf("").concat(Bytes.ofLong(KeyHash.of(content)))
                                : slotIn(column, yields, slots),
                        isLarge
                                ? encode(
                                        flags | ColumnValue.IN_BASE,
                                        Bytes.ofLong(KeyHash.of(content)))
                                : encode(flags, content),
                        ColumnValue.ABOVE_DELETIONS + timestamp);
        if (!isShared) slots.keepTicket(ticketOf(cell));
        cells.add(cell);
    }

    private void removeAll(int column) {
        ColumnValues old = ColumnValues.of(edit.seen(), column);
        for (ColumnValue value : old.all()) {
            // Before cluster version 15 nothing is in a slot, and nothing may be recorded.
            if (format.isConflict(old, value)
                    && (writer.slots() != null || ColumnValue.isInSlot(value.cell())))
                conflicts.add(old.conflictOf(value));
            remove(value.cell());
        }
        Cell base = edit.seen().find(column, Bytes.EMPTY);
        if (base != null && base.kind() == Cell.Kind.VALUE) remove(base);
    }

    private void remove(Cell seen) {
        cells.add(tombstoneOf(seen));
    }

    /// It has the timestamp of the cell, so the next value in that slot stays.
    static Cell tombstoneOf(Cell seen) {
        return Cell.tombstone(seen.column(), seen.element(), seen.timestamp());
    }

    private Bytes slotIn(int column, boolean yields, Slots slots) {
        for (Cell seen : RowCells.ofColumn(edit.seen(), column)) {
            if (!ColumnValue.isInSlot(seen)) continue;
            boolean isFree =
                    !yields
                            || seen.kind() == Cell.Kind.TOMBSTONE
                            || cells.contains(tombstoneOf(seen));
            if (isFree && slots.takeTicket(ticketOf(seen))) return seen.element();
        }
        return newSlot();
    }

    private Bytes newSlot() {
        if (newSlot == null) newSlot = Objects.requireNonNull(writer.slots()).newSlot();
        return newSlot;
    }

    private long ticketOf(Cell cell) {
        return KeyHash.of(
                new WireWriter()
                        .raw(edit.key())
                        .i32(cell.column())
                        .raw(cell.element())
                        .i64(cell.timestamp())
                        .take());
    }

    private Bytes encode(int flags, Bytes content) {
        return new WireWriter(Integer.BYTES + content.length())
                .i32((writer.random() & ~ColumnValue.FLAGS) | flags)
                .raw(content)
                .take();
    }
}
