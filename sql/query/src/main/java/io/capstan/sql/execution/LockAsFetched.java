package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.relation.TableReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// [LockRows] for a cursor or portal. Its rows were [found][PostponedLocks] in the snapshot of its
/// statement, but each is locked only when it is fetched. Other statements may have run by then.
///
/// @param limit no batch goes beyond this many rows
public record LockAsFetched(
        LockRows rows, List<@Nullable Object[]> found, long limit, Candidates candidates)
        implements Operator {
    private static final int MAX_BATCH_ROWS = 1000;

    /// Knows the reader, and what has become of the row in the slots.
    public interface Candidates {
        /// How many rows the reader is sure to take next; at least 1.
        long demand();

        /// Whether rows that the query does not need can be read without causing conflicts.
        boolean mayReadAhead();

        void found();

        /// They take this much memory.
        void allFound(long bytes);

        boolean isChangedByOwnTransaction();

        /// The row is gone or changed. Throws if it may have got another primary key.
        void requireNotMoved();
    }

    @SuppressWarnings("ArrayRecordComponent") // Rows are never compared.
    private record Row(@Nullable Object[] slots, boolean isChanged) {}

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        List<TableReader> readers =
                rows.locks().stream().map(lock -> lock.table().reader(execution)).toList();
        Iterator<@Nullable Object[]> unlocked = found.iterator();
        Deque<Row> locked = new ArrayDeque<>();
        return new Cursor() {
            private long left = limit;

            @Override
            public boolean next() {
                while (!locked.isEmpty() || unlocked.hasNext()) {
                    if (locked.isEmpty()) lockBatch();
                    else if (qualifies(locked.remove(), execution)) {
                        left--;
                        return true;
                    }
                }
                return false;
            }

            private void lockBatch() {
                int size = Math.clamp(Math.min(left, candidates.demand()), 1, MAX_BATCH_ROWS);
                List<Row> batch = new ArrayList<>();
                while (batch.size() < size && unlocked.hasNext()) {
                    var row = new Row(unlocked.next(), false);
                    if (qualifies(row, execution)) batch.add(row);
                }
                for (int i = 0; i < readers.size() && !batch.isEmpty(); i++)
                    batch = lock(batch, rows.locks().get(i), readers.get(i), execution);
                locked.addAll(batch);
            }
        };
    }

    /// Leaves the row in the slots.
    private boolean qualifies(Row row, Execution execution) {
        rows.slots().load(execution, row.slots());
        return !candidates.isChangedByOwnTransaction()
                && (!row.isChanged() || rows.recheck().passes(execution));
    }

    /// Returns the rows that are still there, with the newest values of this table.
    private List<Row> lock(
            List<Row> batch, KeyLookup lookup, TableReader reader, Execution execution) {
        RowLock lock = Objects.requireNonNull(lookup.lock());
        List<Object[]> keys = new ArrayList<>();
        for (Row row : batch) {
            rows.slots().load(execution, row.slots());
            keys.add(Objects.requireNonNull(lookup.evaluateKey(execution)));
        }
        List<@Nullable Object @Nullable []> values = reader.lock(keys, lock);
        List<Row> present = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            rows.slots().load(execution, batch.get(i).slots());
            @Nullable Object[] newest = values.get(i);
            boolean changed = newest == null || LockRows.differs(lookup.table(), newest, execution);
            if (changed && lock.waitPolicy() != RowLock.WaitPolicy.SKIP_LOCKED)
                candidates.requireNotMoved();
            if (lookup.load(newest, execution))
                present.add(changed ? new Row(rows.slots().save(execution), true) : batch.get(i));
        }
        return present;
    }

    @Override
    public ExplainDescription describe() {
        return rows.describe();
    }
}
