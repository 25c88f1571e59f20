package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.SlotList;

/// FULL JOIN: a left join, followed by the right rows that found no match.
public record FullJoin(
        Operator left,
        SlotList leftSlots,
        Operator right,
        SlotList rightSlots,
        HashMatch match,
        int memorySlot)
        implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        var table = new JoinTable(rightSlots, match, execution.renewMemory(memorySlot), execution);
        var _ = table.fill(right, true);
        table.noteMatches();
        Cursor outer = left.open(execution, demand);
        return new Cursor() {
            private Cursor inner = Cursor.EMPTY;
            private boolean leftFinished;

            @Override
            public boolean next() {
                return inner.next() || (!leftFinished && nextOuterRow());
            }

            private boolean nextOuterRow() {
                if (!outer.next()) {
                    leftFinished = true;
                    leftSlots.setNull(execution);
                    inner = Cursor.over(table.unmatched(), rightSlots, execution);
                    return inner.next();
                }
                inner = table.probe();
                if (!inner.next()) {
                    inner = Cursor.EMPTY;
                    rightSlots.setNull(execution);
                }
                return true;
            }
        };
    }

    @Override
    public ExplainDescription describe() {
        String title = match.buildKeys().isEmpty() ? "Nested Loop Full Join" : "Hash Full Join";
        return match.describe(ExplainDescription.of(title, left, right));
    }
}
