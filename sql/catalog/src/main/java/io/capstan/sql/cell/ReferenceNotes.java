package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.type.ValueEncoding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What a row remembers of its references by one foreign key to an available parent: the present
/// one, the one before, and those of concurrent writes. So a sweep can tell a parent from a later
/// one with the same key, and return an orphan to another of its parents.
///
/// Invariants
/// 1. A write of the reference writes its note, with the same timestamp, unless it neither changes
///    the reference nor finds a note.
/// 2. Only a change of the reference, or the row's deletion, removes the notes of other references.
public record ReferenceNotes(RowCells format, ForeignKey key) {
    /// In the place of a parent's insertion that no writer has seen. It is later than any deletion.
    public static final long UNKNOWN = Long.MAX_VALUE;

    /// No table has a column with this number.
    static final int COLUMN = ConflictRecords.COLUMN + 1;

    private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES;
    private static final Bytes FORMER = Bytes.wrap(new byte[] {1});

    /// The cell's element has the key's oid, the parent's insertion and the encoded reference.
    public record Note(Cell cell) {
        /// The timestamp of the parent's marker, as the writer has read it.
        public long insertion() {
            return cell.element().longAt(Integer.BYTES);
        }

        /// Whether a writer has moved the row away from there.
        public boolean isFormer() {
            return cell.value().equals(FORMER);
        }

        private Bytes reference() {
            return cell.element().slice(HEADER_BYTES, cell.element().length());
        }
    }

    /// Whether the row has any, which proves the cluster's version.
    public static boolean areIn(Cells row) {
        return !RowCells.ofColumn(row, COLUMN).isEmpty();
    }

    /// The timestamp of the latest insert of a row that exists.
    public static long insertionOf(Cells parent) {
        return RowCells.ofColumn(parent, Cell.ROW).stream()
                .filter(cell -> cell.kind() == Cell.Kind.VALUE)
                .mapToLong(Cell::timestamp)
                .max()
                .orElse(UNKNOWN);
    }

    /// All insertions of the row up to this timestamp are deleted. The deletions of a load only
    /// order its steps.
    public static long deletedUntil(Cells parent) {
        if (RowCells.marker(parent) == null) return UNKNOWN;
        Cell first = parent.all().getFirst();
        return first.kind() == Cell.Kind.ROW_DELETION
                        && first.timestamp() > RowCells.MAX_LOAD_TIMESTAMP
                ? first.timestamp()
                : Long.MIN_VALUE;
    }

    private List<Note> in(Cells row) {
        return RowCells.ofColumn(row, COLUMN).stream()
                .filter(cell ->
                        cell.kind() == Cell.Kind.VALUE && cell.element().intAt(0) == key.oid())
                .map(Note::new)
                .toList();
    }

    private Bytes referenceOf(Cells row) {
        var out = new WireWriter();
        key.columns().forEach(number -> out.raw(format.field(row, format.table().column(number))));
        return out.take();
    }

    private List<Note> presentIn(Cells row) {
        Bytes reference = referenceOf(row);
        return in(row).stream()
                .filter(note -> !note.isFormer() && note.reference().equals(reference))
                .toList();
    }

    /// The timestamp of the write that has given the row its reference.
    private long writtenAt(Cells row) {
        int column = CellIndex.of(format.table(), key).column();

        ColumnValue value = column == Cell.ROW ? null : ColumnValues.of(row, column).winner();
        return value == null
                ? Objects.requireNonNull(RowCells.marker(row)).timestamp()
                : value.timestamp();
    }

    /// The latest insertion of its parent that a writer of the row's reference has seen.
    public long insertionSeenBy(Cells row) {
        List<Note> present = presentIn(row);
        long writtenAt = writtenAt(row);
        return present.stream().anyMatch(note -> note.cell.timestamp() >= writtenAt)
                ? present.stream().mapToLong(Note::insertion).max().orElseThrow()
                : UNKNOWN;
    }

    /// The row's other references: first those of concurrent writes, each kind with the latest
    /// first.
    public List<Note> othersIn(Cells row) {
        Bytes reference = referenceOf(row);
        return in(row).stream()
                .filter(note -> !note.reference().equals(reference))
                .sorted(
                        Comparator.comparing(Note::isFormer)
                                .thenComparingLong(note -> -note.cell.timestamp()))
                .toList();
    }

    /// In the order of the key's columns.
    public List<@Nullable Object> values(Note note) {
        var in = new WireReader(note.reference());
        List<@Nullable Object> values = new ArrayList<>();
        for (int number : key.columns())
            values.add(ValueEncoding.read(in, format.table().column(number).type()));
        return values;
    }

    /// The cells that go with a `write` of the reference.
    ///
    /// @param insertion that of the parent which the transaction has found, or [#UNKNOWN]
    public Cells goingWith(RowEdit edit, Cells write, long insertion) {
        long timestamp = RowCells.newestTimestamp(write);
        Cells before = edit.inserted() == null ? edit.seen() : Cells.NONE;
        Bytes reference = referenceOf(Objects.requireNonNull(edit.row()));
        boolean moves = edit.inserted() == null && !referenceOf(before).equals(reference);
        List<Cell> cells = new ArrayList<>();
        List<Note> present = presentIn(before);
        if (moves) {
            in(before).forEach(note -> cells.add(ValueWrites.tombstoneOf(note.cell)));
            cells.add(note(referenceOf(before), insertionSeenBy(before), FORMER, timestamp));
        } else if (insertion != UNKNOWN)
            present.forEach(note -> cells.add(ValueWrites.tombstoneOf(note.cell)));
        else
            present.forEach(
                    note -> cells.add(note(reference, note.insertion(), Bytes.EMPTY, timestamp)));
        if (moves || insertion != UNKNOWN)
            cells.add(note(reference, insertion, Bytes.EMPTY, timestamp));
        return Cells.of(cells);
    }

    private Bytes referenceOf(Bytes row) {
        RowFields fields = RowFields.of(format.table(), row);
        var out = new WireWriter();
        key.columns().forEach(number -> out.raw(fields.encoded(format.table().column(number))));
        return out.take();
    }

    private Cell note(Bytes reference, long insertion, Bytes state, long timestamp) {
        return Cell.value(
                COLUMN,
                new WireWriter().i32(key.oid()).i64(insertion).raw(reference).take(),
                state,
                timestamp);
    }

    /// Those that a copy of the table needs: of a row that has another parent to return to.
    public Cells toCopy(Cells row) {
        return RowCells.marker(row) == null || othersIn(row).isEmpty()
                ? Cells.NONE
                : Cells.of(in(row).stream().map(Note::cell).toList());
    }
}
