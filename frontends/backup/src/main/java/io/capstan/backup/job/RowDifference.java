package io.capstan.backup.job;

import io.capstan.backup.row.SavedRow;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.kernel.cell.Cells;
import java.util.List;
import java.util.function.BiConsumer;

/// Sums up how the present rows of a table differ from the saved ones.
final class RowDifference implements BiConsumer<SavedRow, SavedRow> {
    private final boolean hasCells;
    private boolean hasOthers;
    private boolean lacksSome;

    RowDifference(TablePolicy policy) {
        hasCells = TablePlan.hasCells(policy);
    }

    @Override
    public void accept(SavedRow current, SavedRow saved) {
        hasOthers |= !includes(saved, current);
        lacksSome |= !includes(current, saved);
    }

    /// Whether the table holds data that the saved one lacks.
    boolean hasOthers() {
        return hasOthers;
    }

    /// Whether a restore would add something and take nothing, as after one that was interrupted.
    boolean onlyLacksSome() {
        return lacksSome && !hasOthers;
    }

    /// A large row of cells is restored in parts.
    private boolean includes(SavedRow whole, SavedRow part) {
        if (valueBytes(whole).containsAll(valueBytes(part))) return true;
        if (!hasCells || whole.isDeleted()) return false;
        return Cells.decode(valueBytes(part).getFirst()).all().stream()
                .allMatch(Cells.decode(valueBytes(whole).getFirst())::contains);
    }

    /// Without expiries, which a value may have got anew from the table's ttl.
    private static List<Bytes> valueBytes(SavedRow row) {
        return row.values().stream().map(SavedRow.Value::bytes).toList();
    }
}
