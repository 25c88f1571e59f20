package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.VirtualTable;
import java.util.Iterator;
import java.util.List;

/// The operators that produce all rows of something, without an input.
public sealed interface SourceOperator extends Operator {
    /// A stored table.
    record OfTable(TableColumns table) implements SourceOperator {
        @Override
        public Cursor newCursor(Execution execution, int demand) {
            return RangesOfTable.whole(table).newCursor(execution, demand);
        }

        @Override
        public ExplainDescription describe() {
            return ExplainDescription.of("Seq Scan on " + table.label()).reading(List.of(table));
        }
    }

    /// A virtual table. All its scans in a statement share `stateSlot`, which keeps the rows.
    record OfVirtualTable(VirtualTable table, SlotList slots, int stateSlot)
            implements SourceOperator {
        @Override
        public Cursor newCursor(Execution execution, int demand) {
            if (execution.get(stateSlot) == null) {
                execution.set(stateSlot, new HeldRows(table.rows(execution.context())));
            }
            return HeldRows.scan(execution, stateSlot, slots);
        }

        @Override
        public ExplainDescription describe() {
            return ExplainDescription.of("Virtual Scan on " + table.name());
        }
    }

    /// The [HeldRows] in `stateSlot`.
    record OfHeldRows(String title, SlotList slots, int stateSlot) implements SourceOperator {
        @Override
        public Cursor newCursor(Execution execution, int demand) {
            return HeldRows.scan(execution, stateSlot, slots);
        }

        @Override
        public ExplainDescription describe() {
            return ExplainDescription.of(title);
        }
    }

    /// VALUES, or the one empty row of a SELECT without FROM.
    record OfValues(List<List<Expression>> rows, SlotList slots) implements SourceOperator {
        @Override
        public boolean isReplayable() {
            return rows.stream().allMatch(Replay::allowsAll);
        }

        @Override
        public Cursor newCursor(Execution execution, int demand) {
            Iterator<List<Expression>> remaining = rows.iterator();
            return Cursor.over(
                    () ->
                            remaining.hasNext()
                                    ? Expressions.evaluate(remaining.next(), execution)
                                    : null,
                    slots,
                    execution);
        }

        @Override
        public ExplainDescription describe() {
            return ExplainDescription.of(rows.size() == 1 ? "Result" : "Values Scan")
                    .using(rows.stream().flatMap(List::stream).toList());
        }
    }

    static Operator oneRow() {
        return new OfValues(List.of(List.of()), SlotList.of(List.of()));
    }
}
