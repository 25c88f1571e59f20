package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The conflicts of one row whose values have left their slots. They are cells of that row, so the
/// write that removes a value also records it.
final class ConflictRecords {
    /// No table has a column with this number.
    static final int COLUMN = 1 << 20;

    static final int LIFETIME_SECONDS = 7 * 24 * 3600;

    /// A row with so many records, or bytes of them, only counts further conflicts. What a sweep
    /// evicts is recorded in full nevertheless.
    static final int MAX_RECORDS = 32;

    private static final int MAX_BYTES = 64 << 10;

    private final long nowSeconds;
    private final Map<Bytes, Cell> byId = new TreeMap<>();
    private int bytes;

    ConflictRecords(Cells row, long nowSeconds) {
        this.nowSeconds = nowSeconds;
        for (Cell cell : RowCells.ofColumn(row, COLUMN)) if (cell.isLive(nowSeconds)) note(cell);
    }

    private void note(Cell record) {
        if (byId.put(record.element(), record) == null) bytes += record.value().length();
    }

    List<Conflict> all() {
        return byId.values().stream().map(cell -> Conflict.decode(cell.value())).toList();
    }

    boolean has(Conflict conflict) {
        return byId.containsKey(conflict.id());
    }

    /// The cells that record these conflicts, in at most `roomBytes` beside the count of the
    /// others.
    List<Cell> add(List<Conflict> conflicts, long timestamp, int roomBytes) {
        int maxBytes = Math.min(MAX_BYTES, bytes + roomBytes);
        Map<Bytes, Cell> added = new TreeMap<>();
        for (Conflict conflict : conflicts) {
            Conflict stored = conflict.isEviction() ? conflict : fitting(conflict, maxBytes);
            Cell record =
                    Cell.value(
                                    COLUMN,
                                    stored.id(),
                                    stored.encode(),
                                    ColumnValue.ABOVE_DELETIONS + timestamp)
                            .expiring(LIFETIME_SECONDS, nowSeconds);
            note(record);
            added.put(record.element(), record);
        }
        return List.copyOf(added.values());
    }

    private Conflict fitting(Conflict conflict, int maxBytes) {
        if (conflict.kind() != Conflict.Kind.DISCARDED && byId.size() < MAX_RECORDS)
            for (Conflict form : conflict.recordableForms())
                if (bytes + form.encode().length() <= maxBytes) return form;
        return discarding(conflict);
    }

    private Conflict discarding(Conflict conflict) {
        Cell earlier = byId.get(Bytes.EMPTY);
        long count =
                conflict.count() + (earlier == null ? 0 : Conflict.decode(earlier.value()).count());
        return new Conflict(
                Cell.ROW,
                Conflict.Kind.DISCARDED,
                count,
                new Conflict.Side(Bytes.EMPTY, conflict.lost().unixNanos(), null),
                Conflict.Side.NONE);
    }
}
