package io.capstan.sql.spill;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.relation.RowCursor;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Brings rows with equal keys together, in their order, by sorting them by the key's hash. An
/// operator whose hash table is full puts the remaining rows here. Afterwards it needs a table only
/// for the few keys that share one hash.
public final class HashSorter {
    private final RowSorter sorter;

    public HashSorter(MemoryBudget owner, Execution execution) {
        sorter = new RowSorter(byLastValue(execution), owner);
    }

    /// Compares rows that end with a `Long`.
    public static Comparator<@Nullable Object[]> byLastValue(Execution execution) {
        return (a, b) -> {
            execution.step();
            return Long.compare(lastValue(a), lastValue(b));
        };
    }

    public static @Nullable Object[] appended(@Nullable Object[] row, @Nullable Object value) {
        @Nullable Object[] longer = Arrays.copyOf(row, row.length + 1);
        longer[row.length] = value;
        return longer;
    }

    static long lastValue(@Nullable Object[] row) {
        return (Long) Objects.requireNonNull(row[row.length - 1]);
    }

    /// The same in every JVM, which the hash code of the key of NULL, an enum, is not.
    static long hash(List<@Nullable Object> key) {
        long hash = 0;
        for (Object part : key) {
            int code = part == null || part instanceof Enum ? 0 : part.hashCode();
            hash = Long.rotateLeft(hash, 31) * 0x9E3779B97F4A7C15L + code;
        }
        return hash;
    }

    /// `key`: from `Expressions.hashKey`.
    public void add(List<@Nullable Object> key, @Nullable Object[] row) {
        sorter.add(appended(row, hash(key)));
    }

    /// The rows, each with its hash appended.
    RowCursor sorted() {
        return sorter.sorted();
    }

    /// Call it once, after the last row.
    public Batches batches() {
        return new Batches(sorter.sorted());
    }

    /// The rows in batches. All rows of a key are in one batch.
    public static final class Batches {
        private final RowCursor rows;
        private @Nullable Object @Nullable [] next;
        private long hash;

        private Batches(RowCursor rows) {
            this.rows = rows;
            next = rows.next();
        }

        /// Call it first, and whenever a batch has ended. Returns whether there is another.
        public boolean nextBatch() {
            if (next != null) hash = lastValue(next);
            return next != null;
        }

        /// The next row, with a further value appended; null at the end of the batch.
        public @Nullable Object @Nullable [] nextRow() {
            @Nullable Object[] row = next;
            if (row == null || lastValue(row) != hash) return null;
            next = rows.next();
            return row;
        }
    }
}
