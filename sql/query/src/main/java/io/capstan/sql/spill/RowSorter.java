package io.capstan.sql.spill;

import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.relation.RowCursor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.ListIterator;
import org.jspecify.annotations.Nullable;

/// Sorts any number of rows; equal ones keep their order. Whenever its memory is full, it writes
/// the rows as one of its [SortedRuns].
public final class RowSorter {
    /// A sort for few rows collects this many more before it drops the surplus.
    private static final int MIN_SURPLUS_ROWS = 64;

    private static final @Nullable Object[] TAKEN = {};

    private static final class AsRows implements SortedRuns.Format<@Nullable Object[]> {
        @Override
        public void write(SortedRuns.Source<@Nullable Object[]> rows, RowFile run) {
            for (var row = rows.next(); row != null; row = rows.next()) run.add(row);
        }

        @Override
        public SortedRuns.Source<@Nullable Object[]> read(RowFile run) {
            return run.readFrom(0)::next;
        }
    }

    private final Comparator<@Nullable Object[]> order;
    private final long wanted;
    private final MemoryBudget memory;
    private List<@Nullable Object[]> rows = new ArrayList<>();
    private final SortedRuns<@Nullable Object[]> runs;

    public RowSorter(Comparator<@Nullable Object[]> order, MemoryBudget owner) {
        this(order, Integer.MAX_VALUE, owner);
    }

    /// Only the first `wanted` rows of the result will be right.
    public RowSorter(Comparator<@Nullable Object[]> order, int wanted, MemoryBudget owner) {
        this.order = order;
        this.wanted = wanted;
        memory = owner.newShare();
        runs = new SortedRuns<@Nullable Object[]>(order, new AsRows(), owner, memory);
    }

    public void add(@Nullable Object[] row) {
        rows.add(row);
        memory.reserve(row);
        if (rows.size() >= 2 * wanted + MIN_SURPLUS_ROWS) sortInMemory();
        else if (memory.isFull()) writeRun();
    }

    private void sortInMemory() {
        rows.sort(order);
        while (rows.size() > wanted) memory.release(rows.removeLast());
    }

    private void writeRun() {
        sortInMemory();
        List<@Nullable Object[]> sorted = rows;
        rows = new ArrayList<>();
        memory.releaseAll();
        runs.add(RowCursor.of(sorted)::next);
    }

    /// Call it once, after the last row. Whoever keeps a returned row counts it from then on.
    public RowCursor sorted() {
        if (runs.isEmpty()) {
            sortInMemory();
            ListIterator<@Nullable Object[]> remaining = rows.listIterator();
            return () -> remaining.hasNext() ? take(remaining) : null;
        }
        if (!rows.isEmpty()) writeRun();
        return runs.merged()::next;
    }

    private @Nullable Object[] take(ListIterator<@Nullable Object[]> remaining) {
        @Nullable Object[] row = remaining.next();
        remaining.set(TAKEN);
        memory.release(row);
        return row;
    }
}
