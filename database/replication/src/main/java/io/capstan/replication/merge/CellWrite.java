package io.capstan.replication.merge;

import io.capstan.core.Bytes;
import io.capstan.core.cell.Cell;
import io.capstan.core.cell.CellKeys;
import io.capstan.core.cell.CellRows;
import io.capstan.core.cell.Cells;
import io.capstan.core.cell.Increments;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.MalformedDataException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A client's write to a table with `conflict=cells`, checked and decoded. Only its own cells
/// travel to the replicas.
public record CellWrite(Map<Bytes, Cells> rows) {
    /// A write of more bytes to one row could fill that row in a few steps.
    private static final int LARGE_BYTES = 16 << 10;

    /// Throws [MalformedDataException] if the operation is not made of valid cells.
    public static CellWrite of(Command.ConditionalWrite operation) {
        Map<Bytes, Cells> rows = new LinkedHashMap<>();
        for (Mutation each : operation.mutations())
            rows.merge(each.key(), cellsOf(each), Cells::merge);
        return new CellWrite(rows);
    }

    private static Cells cellsOf(Mutation write) {
        if (!(write instanceof Mutation.Put put) || put.expires())
            throw new MalformedDataException("deletions and lifetimes are cells too");
        if (!CellKeys.isKey(put.key()))
            throw new MalformedDataException("the key has no token and partition key");
        Cells cells = Cells.decodeUntrusted(put.value());
        if (cells.hasRangeDeletion() && !CellKeys.isHead(put.key()))
            throw new MalformedDataException("only a head row deletes ranges");
        if (Increments.areIn(cells) == put.context().isEmpty())
            throw new MalformedDataException("exactly the puts with increments have a context");
        return cells;
    }

    /// Whether the coordinator must look at its own rows first: for its totals, or because rows can
    /// grow without end by such writes.
    public boolean needsRows() {
        for (Cells cells : rows.values()) if (mayGrow(cells)) return true;
        return false;
    }

    private static boolean mayGrow(Cells cells) {
        int bytes = 0;
        int replacedColumn = Cell.ROW;
        for (Cell cell : cells.all()) {
            if (cell.kind() == Cell.Kind.COLUMN_DELETION) replacedColumn = cell.column();
            if (cell.kind() == Cell.Kind.INCREMENT) return true;
            boolean isPart =
                    !cell.element().isEmpty()
                            || (cell.kind() == Cell.Kind.RANGE_DELETION && !cell.value().isEmpty());
            if (isPart && (cell.column() == Cell.ROW || cell.column() != replacedColumn))
                return true;
            bytes += cell.element().length() + cell.value().length();
        }
        return bytes > LARGE_BYTES;
    }

    public List<VersionedRow> toRows(MutationHeader header) {
        List<VersionedRow> versions = new ArrayList<>(rows.size());
        rows.forEach((key, cells) ->
                versions.add(
                        new VersionedRow(
                                key,
                                CellRows.withCells(
                                        header.version(new Mutation.Delete(key), VectorClock.EMPTY),
                                        cells))));
        return versions;
    }
}
