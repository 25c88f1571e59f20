package io.capstan.replication.merge;

import io.capstan.core.cell.Cell;
import io.capstan.core.cell.CellRows;
import io.capstan.core.cell.Cells;
import io.capstan.core.crdt.CrdtWrite;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.wire.MalformedDataException;

/// Recognizes the deletions that travel as values, so that a full disk takes them too: those of
/// cells, and of whole CRDTs.
final class Deletions {
    private Deletions() {}

    static boolean areAllOf(Command command, ConflictRule rule) {
        try {
            if (command instanceof Command.Merge merge)
                return rule == ConflictRule.CELLS
                        && !merge.rows().isEmpty()
                        && merge.rows().stream()
                                .map(CellRows::cellsOf)
                                .allMatch(Deletions::hasNoValue);
            return !command.writes().isEmpty()
                    && command.writes().stream().allMatch(write -> deletes(write, rule));
        } catch (MalformedDataException | IllegalArgumentException _) {
            return false;
        }
    }

    private static boolean deletes(Mutation write, ConflictRule rule) {
        if (rule == ConflictRule.CRDT) return CrdtWrite.deletesKey(write);
        return rule == ConflictRule.CELLS
                && write instanceof Mutation.Put put
                && hasNoValue(Cells.decodeUntrusted(put.value()));
    }

    private static boolean hasNoValue(Cells cells) {
        return cells.all().stream()
                .noneMatch(cell ->
                        cell.kind() == Cell.Kind.VALUE || cell.kind() == Cell.Kind.INCREMENT);
    }
}
