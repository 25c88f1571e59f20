package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.spill.RowList;

/// WITH RECURSIVE: runs `step` on the rows of the previous round until a round finds none.
///
/// @param workingSlot where `step` finds the [HeldRows] of the previous round
public record RecursiveUnion(
        Subplan initial, Subplan step, boolean all, SlotList slots, int workingSlot, int memorySlot)
        implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        MemoryBudget memory = execution.renewMemory(memorySlot);
        var seen = new SeenRows(initial.outputs(), memory);
        return new Cursor() {
            private RowCursor round = initial.open(execution, ALL_ROWS);

            private MemoryBudget workingMemory = memory.newShare();
            private MemoryBudget foundMemory = memory.newShare();
            private RowList found = new RowList(foundMemory);

            @Override
            public boolean next() {
                while (!nextInRound()) {
                    if (found.isEmpty()) {
                        return false;
                    }
                    execution.set(workingSlot, new HeldRows(found));
                    workingMemory.releaseAll();
                    workingMemory = foundMemory;
                    foundMemory = memory.newShare();
                    found = new RowList(foundMemory);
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
