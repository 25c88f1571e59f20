package io.capstan.replication.merge;

import io.capstan.core.Bytes;
import io.capstan.core.crdt.CrdtWrite;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.CellRows;
import io.capstan.kernel.cell.Cells;
import io.capstan.kernel.cell.RecordedWrites;

/// Recognizes the deletions that travel as values, so that a full disk takes them too: those of
/// cells, their [RecordedWrites], and those of whole CRDTs.
final class Deletions {
    private Deletions() {}

    static boolean areAllOf(Command command, ConflictRule rule) {
        try {
            if (command instanceof Command.Merge merge)
                return !merge.rows().isEmpty()
                        && merge.rows().stream().allMatch(row -> deletes(row, rule));
            return !command.writes().isEmpty()
                    && command.writes().stream().allMatch(write -> deletes(write, rule));
        } catch (MalformedDataException | IllegalArgumentException _) {
            return false;
        }
    }

    static boolean areRecordedIn(Bytes value) {
        try {
            return RecordedWrites.decode(value).parts().stream()
                    .flatMap(part -> part.rows().stream())
                    .allMatch(put -> hasNoValue(Cells.decodeUntrusted(put.value()), false));
        } catch (MalformedDataException | IllegalArgumentException _) {
            return false;
        }
    }

    private static boolean deletes(VersionedRow row, ConflictRule rule) {
        if (rule == ConflictRule.CELLS) return hasNoValue(CellRows.cellsOf(row), true);
        return rule == ConflictRule.LWW
                && row.versions().stream()
                        .flatMap(version -> version.value().stream())
                        .allMatch(Deletions::areRecordedIn);
    }

    private static boolean deletes(Mutation write, ConflictRule rule) {
        if (rule == ConflictRule.CRDT) return CrdtWrite.deletesKey(write);
        if (rule == ConflictRule.LWW)
            return write instanceof Mutation.Put put && areRecordedIn(put.value());
        return rule == ConflictRule.CELLS
                && write instanceof Mutation.Put put
                && hasNoValue(Cells.decodeUntrusted(put.value()), true);
    }

    private static boolean hasNoValue(Cells cells, boolean mayBeRecord) {
        return cells.all().stream()
                .noneMatch(cell ->
                        (cell.kind() == Cell.Kind.VALUE
                                        && !(mayBeRecord
                                                && cell.column() == Cell.ROW
                                                && areRecordedIn(cell.value())))
                                || cell.kind() == Cell.Kind.INCREMENT);
    }
}
