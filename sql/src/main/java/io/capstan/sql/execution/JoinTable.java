package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The rows of one side of a join in memory, found by their join keys.
final class JoinTable {
    private final Map<List<@Nullable Object>, List<Row>> buckets = new LinkedHashMap<>();
    private final HashMatch match;
    private final SlotList slots;
    private final Execution execution;
    private boolean overflowed;

    private static final class Row {
        final @Nullable Object[] values;
        boolean matched;

        Row(@Nullable Object[] values) {
            this.values = values;
        }
    }

    JoinTable(SlotList slots, HashMatch match, Execution execution) {
        this.match = match;
        this.slots = slots;
        this.execution = execution;
    }

    /// Reads all rows, or gives up and keeps none once they need more than `maxBytes`.
    void fill(Operator input, MemoryBudget memory, long maxBytes) {
        Cursor rows = input.open(execution, Operator.ALL_ROWS);
        while (!overflowed && rows.next()) {
            @Nullable Object[] key = Expressions.evaluate(match.buildKeys(), execution);
            List<Row> bucket =
                    buckets.computeIfAbsent(
                            Expressions.hashKey(match.buildKeys(), key), _ -> new ArrayList<>(1));
            if (bucket.isEmpty()) {
                memory.reserveHashEntry(key);
            }
            bucket.add(new Row(slots.save(execution)));
            memory.reserve(bucket.getLast().values);
            overflowed = memory.reservedBytes() > maxBytes;
        }
        if (overflowed) {
            buckets.clear();
            memory.releaseAll();
        }
    }

    boolean overflowed() {
        return overflowed;
    }

    /// The rows that match the current row of the other side.
    Cursor probe() {
        if (buckets.isEmpty()) {
            return Cursor.EMPTY;
        }
        @Nullable Object[] key = Expressions.evaluate(match.probeKeys(), execution);
        List<Row> bucket = buckets.get(Expressions.hashKey(match.probeKeys(), key));
        if (bucket == null || Arrays.asList(key).contains(null)) {
            return Cursor.EMPTY;
        }
        Iterator<Row> candidates = bucket.iterator();
        return () -> nextMatch(candidates);
    }

    private boolean nextMatch(Iterator<Row> candidates) {
        while (candidates.hasNext()) {
            execution.step();
            Row row = candidates.next();
            slots.load(execution, row.values);
            if (Filter.allHold(match.residual(), execution)) {
                row.matched = true;
                return true;
            }
        }
        return false;
    }

    /// The rows that no probe has returned.
    Cursor unmatched() {
        Iterator<Row> rows =
                buckets.values().stream()
                        .flatMap(List::stream)
                        .filter(row -> !row.matched)
                        .iterator();
        return Cursor.over(() -> rows.hasNext() ? rows.next().values : null, slots, execution);
    }
}
