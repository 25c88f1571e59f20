package io.capstan.replication.merge;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.kernel.cell.CellRows;
import io.capstan.kernel.cell.Cells;
import io.capstan.kernel.cell.Debit;
import io.capstan.kernel.cell.ForgottenDeletions;
import io.capstan.kernel.cell.Increments;
import io.capstan.kernel.cell.RowRoom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A client's write to a table with `conflict=cells`, checked and decoded. Only its own cells
/// travel to the replicas. `room` is the context of [RowRoom] that all its puts have, or empty.
public record CellWrite(Map<Bytes, Cells> rows, Bytes room) {

    /// Throws [MalformedDataException] if the operation is not made of valid cells.
    public static CellWrite of(Command.ConditionalWrite operation) {
        Map<Bytes, Cells> rows = new LinkedHashMap<>();
        Bytes room = Bytes.EMPTY;
        for (Mutation each : operation.mutations()) {
            if (rows.isEmpty()) room = roomOf(each);
            if (!room.equals(roomOf(each)))
                throw new MalformedDataException(
                        "only some of the puts ask for room, or were promised it");
            rows.merge(each.key(), cellsOf(each), Cells::merge);
        }
        return new CellWrite(rows, room);
    }

    private static Bytes roomOf(Mutation put) {
        return RowRoom.isContext(put.context()) ? put.context() : Bytes.EMPTY;
    }

    boolean onlyAsks() {
        return room.equals(RowRoom.ASKING);
    }

    boolean hasIncrements() {
        return rows.values().stream().anyMatch(Increments::areIn);
    }

    boolean isPromised() {
        return room.equals(RowRoom.PROMISED);
    }

    /// Whether it must be checked against [ForgottenDeletions]. A promised write was, when it
    /// asked.
    boolean isLate(long nowMillis) {
        for (Cells cells : rows.values())
            if (ForgottenDeletions.isLate(cells, nowMillis)) return !isPromised();
        return false;
    }

    private static Cells cellsOf(Mutation write) {
        if (!(write instanceof Mutation.Put put) || put.expires())
            throw new MalformedDataException("deletions and lifetimes are cells too");
        if (!CellKeys.isKey(put.key()))
            throw new MalformedDataException("the key has no token and partition key");
        Cells cells = Cells.decodeUntrusted(put.value());
        if (cells.hasRangeDeletion() && !CellKeys.isHead(put.key()))
            throw new MalformedDataException("only a head row deletes ranges");
        if (Debit.isContext(put.context()) && Debit.isWellFormed(cells)) return cells;
        if (Debit.isContext(put.context()))
            throw new MalformedDataException("a debit is one cell with a positive amount");
        if (Increments.areIn(cells) == put.context().equals(roomOf(put)))
            throw new MalformedDataException("exactly the puts with increments have a context");
        return cells;
    }

    /// Whether the coordinator must look at its own rows first: for its totals, or because rows can
    /// grow without end by such writes.
    public boolean needsRows() {
        for (Cells cells : rows.values()) if (RowRoom.mayGrow(cells)) return true;
        return onlyAsks();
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
