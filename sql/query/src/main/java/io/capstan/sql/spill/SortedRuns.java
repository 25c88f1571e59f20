package io.capstan.sql.spill;

import io.capstan.sql.expression.MemoryBudget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The sorted runs of one sort, in the temporary file. It merges as many at once as it has memory
/// for. Of equal items, that of the earlier run comes first.
///
/// Knuth, The Art of Computer Programming, 5.4.
final class SortedRuns<T> {
    private static final int MAX_MERGED_RUNS = 256;

    /// Items in their order.
    @FunctionalInterface
    interface Source<T> {
        /// Null at the end.
        @Nullable T next();
    }

    /// How a file holds the items.
    interface Format<T> {
        void write(Source<T> items, RowFile run);

        Source<T> read(RowFile run);
    }

    private final Comparator<T> order;
    private final Format<T> format;
    private final MemoryBudget owner;
    private final MemoryBudget memory;
    private List<RowFile> runs = new ArrayList<>();

    /// The files belong to `owner`, and their readers count towards `memory`.
    SortedRuns(Comparator<T> order, Format<T> format, MemoryBudget owner, MemoryBudget memory) {
        this.order = order;
        this.format = format;
        this.owner = owner;
        this.memory = memory;
    }

    boolean isEmpty() {
        return runs.isEmpty();
    }

    void add(Source<T> sorted) {
        runs.add(write(sorted));
    }

    private RowFile write(Source<T> sorted) {
        var run = new RowFile(owner);
        format.write(sorted, run);
        run.flush();
        return run;
    }

    /// Call it once, after the last run. There must be one.
    Source<T> merged() {
        while (mergeableUntil(0) < runs.size()) mergeNeighbours();
        return new Merge(runs);
    }

    /// Only neighbours are merged, so that an earlier run has the earlier of equal items.
    private void mergeNeighbours() {
        List<RowFile> merged = new ArrayList<>();
        for (int from = 0, until; from < runs.size(); from = until) {
            until = mergeableUntil(from);
            merged.add(
                    until - from == 1
                            ? runs.get(from)
                            : write(new Merge(runs.subList(from, until))));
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

    /// A tournament: the heads of the runs are the leaves of a tree, and each inner node knows the
    /// first head below it. So an item costs one comparison for each level.
    private final class Merge implements Source<T> {
        private final List<Head> leaves = new ArrayList<>();

        /// The number of a leaf for each node. Node `n` has the children `2n` and `2n + 1`.
        private final int[] winners;

        Merge(List<RowFile> inputs) {
            winners = new int[2 * inputs.size()];
            for (RowFile run : inputs) {
                memory.adjust(run.readerBytes());
                winners[inputs.size() + leaves.size()] = leaves.size();
                leaves.add(new Head(run));
                leaves.getLast().advance();
            }
            for (int node = inputs.size() - 1; node > 0; node--) play(node);
        }

        private void play(int node) {
            int earlier = Math.min(winners[2 * node], winners[2 * node + 1]);
            int later = Math.max(winners[2 * node], winners[2 * node + 1]);
            T one = leaves.get(earlier).item;
            T other = leaves.get(later).item;
            winners[node] =
                    other == null || (one != null && order.compare(one, other) <= 0)
                            ? earlier
                            : later;
        }

        @Override
        public @Nullable T next() {
            Head first = leaves.get(winners[1]);
            T item = first.item;
            if (item == null) return null;
            first.advance();
            for (int node = (leaves.size() + winners[1]) / 2; node > 0; node /= 2) play(node);
            return item;
        }
    }

    /// The first item of a run that the merge has not returned yet. After the last, it deletes the
    /// run.
    private final class Head {
        private final RowFile run;
        private final Source<T> rest;
        private @Nullable T item;

        Head(RowFile run) {
            this.run = run;
            rest = format.read(run);
        }

        void advance() {
            item = rest.next();
            if (item != null) return;
            memory.adjust(-run.readerBytes());
            run.delete();
        }
    }
}
