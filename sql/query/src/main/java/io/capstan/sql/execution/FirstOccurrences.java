package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.spill.HashSorter;
import io.capstan.sql.spill.RowSorter;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds the first row of each key, and keeps the order of these rows. Nulls count as equal.
///
/// It decides at once while the keys fit into memory. After that, rows with unknown keys wait in
/// the temporary file until the input has ended. With room for two keys, `a b a c b d c` gives `a`
/// and `b` at once. `c d c` are numbered 0 to 2 and sorted by hash, which finds the second `c`.
/// Sorting by the numbers then gives `c d`.
final class FirstOccurrences {
    private final List<Expression> keys;
    private final MemoryBudget owner;
    private final MemoryBudget memory;
    private final Execution execution;
    private final SeenRows seen;
    private @Nullable HashSorter undecided;
    private long undecidedRows;

    FirstOccurrences(List<Expression> keys, MemoryBudget owner, Execution execution) {
        this.keys = keys;
        this.owner = owner;
        this.execution = execution;
        memory = owner.newShare();
        seen = new SeenRows(keys, memory);
    }

    /// Returns whether the key is certainly new. If that is not known yet, it keeps the `row`.
    boolean add(@Nullable Object[] key, Supplier<@Nullable Object[]> row) {
        if (undecided == null && !memory.isFull()) return seen.add(key);
        if (seen.contains(key)) return false;
        if (undecided == null) undecided = new HashSorter(owner, execution);
        @Nullable Object[] values = row.get();
        @Nullable Object[] kept = Arrays.copyOf(values, values.length + key.length + 1);
        System.arraycopy(key, 0, kept, values.length, key.length);
        kept[kept.length - 1] = undecidedRows++;
        undecided.add(Expressions.hashKey(keys, key), kept);
        return false;
    }

    /// The kept rows that were the first of their keys, with further values appended. No row may be
    /// added afterwards.
    RowCursor rest() {
        if (undecided == null) return () -> null;
        seen.clear();
        var first = new RowSorter(HashSorter.byLastValue(execution), owner);
        for (HashSorter.Batches batches = undecided.batches(); batches.nextBatch(); seen.clear()) {
            for (var row = batches.nextRow(); row != null; row = batches.nextRow()) {
                int number = row.length - 2;
                if (seen.add(Arrays.copyOfRange(row, number - keys.size(), number)))
                    first.add(Arrays.copyOf(row, number + 1));
            }
        }
        undecided = null;
        return first.sorted();
    }
}
