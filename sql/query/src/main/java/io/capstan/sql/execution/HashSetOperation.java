package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.spill.HashSorter;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// INTERSECT or EXCEPT: passes the left rows that occur, or do not occur, on the right. With `all`,
/// each right row matches one left row. Without, a [Distinct] follows.
public record HashSetOperation(
        boolean intersect, boolean all, Subplan left, Subplan right, SlotList slots, int memorySlot)
        implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        MemoryBudget owner = execution.renewMemory(memorySlot);
        var counts = new Counts(owner.newShare());
        RowCursor rightRows = right.open(execution, ALL_ROWS);
        for (var row = rightRows.next(); row != null; row = rightRows.next()) {
            counts.add(row);
            if (counts.memory.isFull()) {
                var sorter = new HashSorter(owner, execution);
                sort(rightRows, true, sorter);
                sort(left.open(execution, ALL_ROWS), false, sorter);
                var later = new Counts(owner.newShare());
                return Cursor.over(inBatches(sorter.batches(), counts, later), slots, execution);
            }
        }
        RowCursor rows = left.open(execution, Filter.withSpareRows(demand));
        return Cursor.over(() -> nextRow(rows, counts), slots, execution);
    }

    /// How often each right row occurs and has not been matched.
    private final class Counts {
        final Map<List<@Nullable Object>, Long> byKey = new LinkedHashMap<>();
        final MemoryBudget memory;

        Counts(MemoryBudget memory) {
            this.memory = memory;
        }

        void add(@Nullable Object[] row) {
            if (byKey.merge(key(right, row), 1L, Long::sum) == 1) memory.reserveHashEntry(row);
        }

        boolean match(@Nullable Object[] leftRow) {
            List<@Nullable Object> key = key(left, leftRow);
            long count = byKey.getOrDefault(key, 0L);
            if (all && count > 0) byKey.put(key, count - 1);
            return count > 0;
        }
    }

    private List<@Nullable Object> key(Subplan side, @Nullable Object[] row) {
        return Expressions.hashKey(side.outputs(), Arrays.copyOf(row, slots.size()));
    }

    private @Nullable Object @Nullable [] nextRow(RowCursor rows, Counts counts) {
        for (var row = rows.next(); row != null; row = rows.next()) {
            if (counts.match(row) == intersect) return row;
        }
        return null;
    }

    private void sort(RowCursor rows, boolean isRight, HashSorter sorter) {
        for (var row = rows.next(); row != null; row = rows.next())
            sorter.add(key(isRight ? right : left, row), HashSorter.appended(row, isRight));
    }

    /// In each batch the right rows come first. `first` has those that fitted into memory.
    private RowCursor inBatches(HashSorter.Batches batches, Counts first, Counts later) {
        var _ = batches.nextBatch();
        return () -> {
            while (true) {
                @Nullable Object[] row = batches.nextRow();
                if (row == null) {
                    later.byKey.clear();
                    later.memory.releaseAll();
                    if (!batches.nextBatch()) return null;
                } else if (Boolean.TRUE.equals(row[slots.size()])) {
                    later.add(row);
                } else if ((first.match(row) || later.match(row)) == intersect) {
                    return row;
                }
            }
        };
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of(
                "HashSetOp " + (intersect ? "Intersect" : "Except") + (all ? " All" : ""),
                left.root(),
                right.root());
    }
}
