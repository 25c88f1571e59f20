package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// WITH RECURSIVE: runs `step` on the rows of the previous round until a round finds none.
///
/// @param workingSlot where `step` finds the [HeldRows] of the previous round
public record RecursiveUnion(
        Subplan initial, Subplan step, boolean all, SlotList slots, int workingSlot, int memorySlot)
        implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        var seen = new SeenRows(initial.outputs(), execution.renewMemory(memorySlot));
        return new Cursor() {
            private RowCursor round = initial.open(execution, ALL_ROWS);

            // The CommonTableScan above holds the same values and counts their memory.
            private List<@Nullable Object[]> found = new ArrayList<>();

            @Override
            public boolean next() {
                while (!nextInRound()) {
                    if (found.isEmpty()) {
                        return false;
                    }
                    execution.set(workingSlot, new HeldRows(found));
                    found = new ArrayList<>();
                    round = step.open(execution, ALL_ROWS);
                }
                return true;
            }

            private boolean nextInRound() {
                for (var row = round.next(); row != null; row = round.next()) {
                    if (all || seen.add(row)) {
                        found.add(row);
                        slots.load(execution, row);
                        return true;
                    }
                }
                return false;
            }
        };
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of("Recursive Union", initial.root(), step.root());
    }
}
