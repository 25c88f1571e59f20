package io.capstan.sql.spill;

import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.relation.RowCursor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.ListIterator;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Sorts any number of rows; equal ones keep their order. Whenever its memory is full, it writes
/// the rows as a sorted run. In the end it merges as many runs at once as it has memory for.
///
/// Knuth, The Art of Computer Programming, 5.4.
public final class RowSorter {
    private static final int MAX_MERGED_RUNS = 256;

    /// A sort for few rows collects this many more before it drops the surplus.
    private static final int MIN_SURPLUS_ROWS = 64;

    private static final @Nullable Object[] TAKEN = {};

    private final Comparator<@Nullable Object[]> order;
    private final long wanted;
    private final MemoryBudget owner;
    private final MemoryBudget memory;
    private List<@Nullable Object[]> rows = new ArrayList<>();
    private List<RowFile> runs = new ArrayList<>();

    public RowSorter(Comparator<@Nullable Object[]> order, MemoryBudget owner) {
        this(order, Integer.MAX_VALUE, owner);
    }

    /// Only the first `wanted` rows of the result will be right.
    public RowSorter(Comparator<@Nullable Object[]> order, int wanted, MemoryBudget owner) {
        this.order = order;
        this.wanted = wanted;
        this.owner = owner;
        memory = owner.newShare();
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
        runs.add(write(RowCursor.of(sorted)));
    }

    private RowFile write(RowCursor sorted) {
        var run = new RowFile(owner);
        for (var row = sorted.next(); row != null; row = sorted.next()) run.add(row);
        run.flush();
        return run;
    }

    /// Call it once, after the last row. Whoever keeps a returned row counts it from then on.
    public RowCursor sorted() {
        if (runs.isEmpty()) {
            sortInMemory();
            ListIterator<@Nullable Object[]> remaining = rows.listIterator();
            return () -> remaining.hasNext() ? take(remaining) : null;
        }
        if (!rows.isEmpty()) writeRun();
        while (mergeableUntil(0) < runs.size()) mergeNeighbours();
        return merge(runs);
    }

    private @Nullable Object[] take(ListIterator<@Nullable Object[]> remaining) {
        @Nullable Object[] row = remaining.next();
        remaining.set(TAKEN);
        memory.release(row);
        return row;
    }

    /// Only neighbours are merged, so that an earlier run has the earlier of equal rows.
    private void mergeNeighbours() {
        List<RowFile> merged = new ArrayList<>();
        for (int from = 0, until; from < runs.size(); from = until) {
            until = mergeableUntil(from);
            merged.add(
                    until - from == 1 ? runs.get(from) : write(merge(runs.subList(from, until))));
        }
        runs = merged;
    }

    private int mergeableUntil(int from) {
        long bytes = 0;
        long maxBytes = memory.freeBytes() / 4;
        int until = from;
        while (until < Math.min(runs.size(), from + MAX_MERGED_RUNS)) {
            bytes += runs.get(until).readerBytes();
            if (bytes > maxBytes && until - from >= 2) break;
            until++;
        }
        return until;
    }

    /// Deletes the runs once it has returned their last row.
    private RowCursor merge(List<RowFile> inputs) {
        var heads =
                new PriorityQueue<Head>(
                        Comparator.<Head, @Nullable Object[]>comparing(head -> head.row, order)
                                .thenComparingInt(head -> head.position));
        for (RowFile run : inputs) {
            memory.adjust(run.readerBytes());
            new Head(run, heads.size()).advanceInto(heads);
        }
        return () -> {
            Head first = heads.poll();
            if (first == null) return null;
            @Nullable Object[] row = first.row;
            first.advanceInto(heads);
            return row;
        };
    }

    /// The first row of a run that the merge has not returned yet.
    private final class Head {
        private final RowFile run;
        private final RowCursor rest;
        private final int position;
        private @Nullable Object[] row = TAKEN;

        Head(RowFile run, int position) {
            this.run = run;
            this.position = position;
            rest = run.readFrom(0);
        }

        void advanceInto(PriorityQueue<Head> heads) {
            @Nullable Object[] next = rest.next();
            if (next != null) {
                row = next;
                heads.add(this);
            } else {
                memory.adjust(-run.readerBytes());
                run.delete();
            }
        }
    }
}
