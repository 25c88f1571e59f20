package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of an uncorrelated subquery for `(a, b) IN (...)`. It reads them once. Each pass then
/// returns at most one row, which decides the comparison: an equal one, or else one that differs
/// only where either side is null, and so makes the result unknown.
public record HashedSubquery(Operator input, SlotList slots, HashMatch match, StateCache cache)
        implements Operator {
    private record Rows(JoinTable complete, JoinTable withNulls) {}

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        Rows rows = cache.get(execution, Rows.class, memory -> read(memory, execution));
        if (rows.complete().isEmpty() && rows.withNulls().isEmpty()) {
            return Cursor.EMPTY;
        }
        List<@Nullable Object> key = match.probeKey(execution);
        boolean found =
                key.contains(null)
                        ? loadFirstPossible(rows.complete(), key, execution)
                        : rows.complete().probe(key).next();
        if (!found && !loadFirstPossible(rows.withNulls(), key, execution)) {
            return Cursor.EMPTY;
        }
        return Cursor.over(
                RowCursor.of(Collections.singletonList(slots.save(execution))), slots, execution);
    }

    private Rows read(MemoryBudget memory, Execution execution) {
        var rows =
                new Rows(
                        new JoinTable(slots, match, memory, execution),
                        new JoinTable(slots, match, memory, execution));
        Cursor all = input.open(execution, ALL_ROWS);
        while (all.next()) {
            @Nullable Object[] row = slots.save(execution, match.buildKeys());
            List<@Nullable Object> key = rows.complete().keyOf(row);
            JoinTable table = key.contains(null) ? rows.withNulls() : rows.complete();
            if (!table.hasInMemory(key)) {
                table.add(row);
            }
        }
        rows.complete().finish();
        rows.withNulls().finish();
        return rows;
    }

    private boolean loadFirstPossible(
            JoinTable table, List<@Nullable Object> key, Execution execution) {
        if (table.isEmpty()) {
            return false;
        }
        RowCursor rows = table.unmatched();
        for (var row = rows.next(); row != null; row = rows.next()) {
            if (mayBeEqual(table.keyOf(row), key)) {
                slots.load(execution, row);
                return true;
            }
        }
        return false;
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
