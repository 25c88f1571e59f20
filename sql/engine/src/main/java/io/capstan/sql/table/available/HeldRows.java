package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.sql.cell.CellIndex;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.cell.RowEdit;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.UndoLog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The rows of available tables that a transaction has written. They wait at the node until its
/// commit.
final class HeldRows {
    /// The objects around a row, and around each cell that was read.
    private static final int ROW_BYTES = 256;

    private static final int CELL_BYTES = 96;

    /// `format` has the definition for which it was written.
    record HeldRow(RowCells format, RowEdit edit, @Nullable HeldRow earlier) {}

    private final Map<Bytes, HeldRow> rows = new LinkedHashMap<>();
    private final List<HeldRow> history = new ArrayList<>();

    /// By storage id, for scans: the key of the row at each place. Some may be out of date.
    private final Map<Integer, Places> places = new TreeMap<>();

    private final UndoLog undo;
    private long bytes;

    private static final class Places {
        final SortedMap<Bytes, Bytes> rowKeys = new TreeMap<>();

        /// How much of the history they include.
        int writes;
    }

    HeldRows(UndoLog undo) {
        this.undo = undo;
    }

    static long sizeOf(RowEdit edit) {
        return ROW_BYTES
                + (long) CELL_BYTES * edit.seen().all().size()
                + edit.key().length()
                + (edit.row() == null ? 0 : edit.row().length());
    }

    @Nullable RowEdit get(Bytes key) {
        HeldRow held = rows.get(key);
        return held == null ? null : held.edit;
    }

    Collection<HeldRow> all() {
        return rows.values();
    }

    long heapBytes() {
        return bytes;
    }

    void put(RowCells format, RowEdit edit) {
        if (history.size() == KvTransaction.MAX_ROWS
                || bytes + sizeOf(edit) > KvTransaction.MAX_BYTES)
            throw SqlErrors.of(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "a transaction can write at most %s rows of quorum and multi-primary tables, and %s MiB",
                            KvTransaction.MAX_ROWS,
                            KvTransaction.MAX_BYTES >> 20)
                    .withHint("Split the work into several transactions.");
        history.add(new HeldRow(format, edit, rows.get(edit.key())));
        rows.put(edit.key(), history.getLast());
        bytes += sizeOf(edit);
        undo.addChange(this::undoLast);
    }

    private void undoLast() {
        HeldRow undone = history.removeLast();
        rows.compute(undone.edit.key(), (_, _) -> undone.earlier);
        bytes -= sizeOf(undone.edit);
        for (Places known : places.values()) known.writes = Math.min(known.writes, history.size());
    }

    SortedMap<Bytes, Bytes> rowsOf(TableDefinition table) {
        return placesIn(
                table,
                table.storage().id(),
                edit -> List.of(CellLayout.routingKey(table, edit.key())));
    }

    SortedMap<Bytes, Bytes> entriesOf(CellIndex index) {
        return placesIn(
                index.table(),
                index.stored().storageId(),
                edit -> index.keys(edit.key(), edit.row()));
    }

    private SortedMap<Bytes, Bytes> placesIn(
            TableDefinition table, int storageId, Function<RowEdit, List<Bytes>> placesOf) {
        Places known = places.computeIfAbsent(storageId, _ -> new Places());
        for (; known.writes < history.size(); known.writes++) {
            RowEdit edit = history.get(known.writes).edit;
            if (edit.key().intAt(0) == table.storage().id())
                placesOf.apply(edit).forEach(place -> known.rowKeys.put(place, edit.key()));
        }
        return known.rowKeys;
    }
}
