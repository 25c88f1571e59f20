package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The rows of an uncorrelated subquery for `(a, b) IN (...)`. It reads them once. Each pass then
/// returns at most one row, which decides the comparison: an equal one, or else one that differs
/// only where either side is null, and so makes the result unknown.
public record HashedSubquery(Operator input, SlotList slots, HashMatch match, StateCache cache)
        implements Operator {
    /// One row for each key.
    private record Rows(
            Map<List<@Nullable Object>, @Nullable Object[]> complete,
            Map<List<@Nullable Object>, @Nullable Object[]> withNulls) {}

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        Rows rows = cache.get(execution, Rows.class, memory -> read(memory, execution));
        if (rows.complete().isEmpty() && rows.withNulls().isEmpty()) {
            return Cursor.EMPTY;
        }
        List<@Nullable Object> key = match.probeKey(execution);
        @Nullable Object[] row =
                key.contains(null)
                        ? firstPossible(rows.complete(), key, execution)
                        : rows.complete().get(key);
        if (row == null) {
            row = firstPossible(rows.withNulls(), key, execution);
        }
        return row == null
                ? Cursor.EMPTY
                : Cursor.over(RowCursor.of(Collections.singletonList(row)), slots, execution);
    }

    private Rows read(MemoryBudget memory, Execution execution) {
        var rows = new Rows(new LinkedHashMap<>(), new LinkedHashMap<>());
        Cursor all = input.open(execution, ALL_ROWS);
        while (all.next()) {
            List<@Nullable Object> key =
                    match.buildKey(Expressions.evaluate(match.buildKeys(), execution));
            @Nullable Object[] row = slots.save(execution);
            if ((key.contains(null) ? rows.withNulls() : rows.complete()).putIfAbsent(key, row)
                    == null) {
                memory.reserveHashEntry(row);
            }
        }
        return rows;
    }

    private static @Nullable Object @Nullable [] firstPossible(
            Map<List<@Nullable Object>, @Nullable Object[]> rows,
            List<@Nullable Object> key,
            Execution execution) {
        for (var entry : rows.entrySet()) {
            execution.step();
            if (mayBeEqual(entry.getKey(), key)) {
                return entry.getValue();
            }
        }
        return null;
    }

    private static boolean mayBeEqual(List<@Nullable Object> one, List<@Nullable Object> other) {
        for (int i = 0; i < one.size(); i++) {
            Object value = one.get(i);
            if (value != null && other.get(i) != null && !value.equals(other.get(i))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public ExplainDescription describe() {
        return match.describe(ExplainDescription.of("Hash", input));
    }
}
