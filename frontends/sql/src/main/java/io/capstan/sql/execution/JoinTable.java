package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// The rows of one side of a join in memory, found by their join keys.
final class JoinTable {
    private final Map<List<@Nullable Object>, Bucket> buckets = new LinkedHashMap<>();
    private final HashMatch match;
    private final SlotList slots;
    private final Execution execution;

    private static final class Bucket {
        final List<Row> rows = new ArrayList<>(1);
        long bytes;
    }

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

    /// Reads all rows, or gives up and keeps none once they need more than `maxBytes`. Returns
    /// whether they fit.
    boolean fill(Operator input, MemoryBudget memory, long maxBytes) {
        Cursor rows = input.open(execution, Operator.ALL_ROWS);
        while (rows.next()) {
            @Nullable Object[] key = Expressions.evaluate(match.buildKeys(), execution);
            add(key, match.buildKey(key), memory);
            if (memory.reservedBytes() > maxBytes) {
                buckets.clear();
                memory.releaseAll();
                return false;
            }
        }
        return true;
    }

    /// Reads all rows, and keeps those with one of the `keys`. Whenever they need more than
    /// `maxBytes`, it removes the last of the `keys` and drops its rows.
    void fill(
            Operator input,
            SequencedSet<List<@Nullable Object>> keys,
            MemoryBudget memory,
            long maxBytes) {
        Cursor rows = input.open(execution, Operator.ALL_ROWS);
        while (!keys.isEmpty() && rows.next()) {
            @Nullable Object[] key = Expressions.evaluate(match.buildKeys(), execution);
            List<@Nullable Object> hashKey = match.buildKey(key);
            if (keys.contains(hashKey) && !hashKey.contains(null)) {
                add(key, hashKey, memory);
            }
            while (memory.reservedBytes() > maxBytes) {
                Bucket dropped = buckets.remove(keys.removeLast());
                memory.adjust(dropped == null ? 0 : -dropped.bytes);
            }
        }
    }

    private void add(@Nullable Object[] key, List<@Nullable Object> hashKey, MemoryBudget memory) {
        long before = memory.reservedBytes();
        Bucket bucket = buckets.computeIfAbsent(hashKey, _ -> new Bucket());
        if (bucket.rows.isEmpty()) {
            memory.reserveHashEntry(key);
        }
        bucket.rows.add(new Row(slots.save(execution)));
        memory.reserve(bucket.rows.getLast().values);
        bucket.bytes += memory.reservedBytes() - before;
    }

    /// The rows that match the current row of the other side.
    Cursor probe() {
        if (buckets.isEmpty()) {
            return Cursor.EMPTY;
        }
        List<@Nullable Object> key = match.probeKey(execution);
        Bucket bucket = buckets.get(key);
        if (bucket == null || key.contains(null)) {
            return Cursor.EMPTY;
        }
        Iterator<Row> candidates = bucket.rows.iterator();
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
                        .flatMap(bucket -> bucket.rows.stream())
                        .filter(row -> !row.matched)
                        .iterator();
        return Cursor.over(() -> rows.hasNext() ? rows.next().values : null, slots, execution);
    }
}
