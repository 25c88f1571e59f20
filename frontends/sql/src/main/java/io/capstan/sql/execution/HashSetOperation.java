package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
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
        Map<List<@Nullable Object>, Long> counts = countRightRows(execution);
        RowCursor rows = left.open(execution, Filter.withSpareRows(demand));
        return Cursor.over(() -> nextRow(rows, counts), slots, execution);
    }

    private Map<List<@Nullable Object>, Long> countRightRows(Execution execution) {
        MemoryBudget memory = execution.renewMemory(memorySlot);
        Map<List<@Nullable Object>, Long> counts = new LinkedHashMap<>();
        RowCursor rows = right.open(execution, ALL_ROWS);
        for (var row = rows.next(); row != null; row = rows.next()) {
            if (counts.merge(Expressions.hashKey(right.outputs(), row), 1L, Long::sum) == 1) {
                memory.reserveHashEntry(row);
            }
        }
        return counts;
    }

    private @Nullable Object @Nullable [] nextRow(
            RowCursor rows, Map<List<@Nullable Object>, Long> counts) {
        for (var row = rows.next(); row != null; row = rows.next()) {
            List<@Nullable Object> key = Expressions.hashKey(left.outputs(), row);
            long count = counts.getOrDefault(key, 0L);
            if (all && count > 0) {
                counts.put(key, count - 1);
            }
            if ((count > 0) == intersect) {
                return row;
            }
        }
        return null;
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of(
                "HashSetOp " + (intersect ? "Intersect" : "Except") + (all ? " All" : ""),
                left.root(),
                right.root());
    }
}
