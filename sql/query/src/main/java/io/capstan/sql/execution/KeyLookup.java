package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.relation.Index;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.relation.TableReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Fetches rows by whole keys of a unique index, many keys per round trip.
///
/// @param conditions what the keys stand for, for EXPLAIN
/// @param lock if present, the rows are locked instead of read, which also returns them
public record KeyLookup(
        TableColumns table,
        Index index,
        List<KeyValues> key,
        List<Expression> conditions,
        @Nullable RowLock lock)
        implements Operator {
    public KeyLookup locking(RowLock rowLock) {
        return new KeyLookup(table, index, key, conditions, rowLock);
    }

    public boolean hasOneKey() {
        for (int i = 0; i < key.size(); i++) {
            if (!(key.get(i) instanceof KeyValues.One)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        return hasOneKey()
                ? new OneKey(this, execution)
                : fetchAll(new KeyCombinations(index, key, execution), execution);
    }

    /// The rows of these keys, instead of those of its own.
    Cursor fetchAll(RowCursor keys, Execution execution) {
        return new ManyKeys(this, keys, execution);
    }

    /// The only key, or null if it contains a null and so matches nothing.
    Object @Nullable [] evaluateKey(Execution execution) {
        Object[] values = new Object[key.size()];
        for (int i = 0; i < values.length; i++) {
            Object value = ((KeyValues.One) key.get(i)).value().evaluate(execution);
            if (value == null) {
                return null;
            }
            values[i] = value;
        }
        return values;
    }

    List<@Nullable Object @Nullable []> fetch(List<Object[]> keys, Execution execution) {
        if (keys.isEmpty()) {
            return new ArrayList<>();
        }
        TableReader reader = table.reader(execution);
        return lock == null ? reader.lookup(index, keys, table.used()) : reader.lock(keys, lock);
    }

    /// Writes a fetched row to the slots, if there is one.
    boolean load(@Nullable Object @Nullable [] row, Execution execution) {
        if (row != null) {
            table.slots().load(execution, row);
        }
        return row != null;
    }

    @Override
    public boolean isReplayable() {
        return Replay.allowsAll(conditions);
    }

    @Override
    public ExplainDescription describe() {
        return describe(conditions);
    }

    ExplainDescription describe(List<Expression> shown) {
        return ExplainDescription.of(
                        (lock == null ? "" : "Locking ")
                                + "Key Lookup using "
                                + index.name()
                                + " on "
                                + table.label())
                .reading(List.of(table))
                .withConditions("Index Cond", shown);
    }

    private static final class OneKey implements Cursor {
        private final KeyLookup lookup;
        private final Execution execution;
        private boolean finished;

        OneKey(KeyLookup lookup, Execution execution) {
            this.lookup = lookup;
            this.execution = execution;
        }

        @Override
        public boolean next() {
            Object[] key = finished ? null : lookup.evaluateKey(execution);
            finished = true;
            return key != null
                    && lookup.load(
                            lookup.fetch(List.<Object[]>of(key), execution).getFirst(), execution);
        }
    }

    private static final class ManyKeys implements Cursor {
        private final KeyLookup lookup;
        private final Execution execution;
        private final RowCursor keys;
        private List<@Nullable Object @Nullable []> rows = new ArrayList<>();
        private int position;

        ManyKeys(KeyLookup lookup, RowCursor keys, Execution execution) {
            this.lookup = lookup;
            this.execution = execution;
            this.keys = keys;
        }

        @Override
        public boolean next() {
            while (position < rows.size() || fetchBatch()) {
                if (lookup.load(rows.get(position++), execution)) {
                    return true;
                }
            }
            return false;
        }

        private boolean fetchBatch() {
            List<Object[]> batch = new ArrayList<>();
            while (batch.size() < ReadAheadBatches.MAX_ROWS) {
                @Nullable Object[] key = keys.next();
                if (key == null) {
                    break;
                }
                batch.add(Arrays.asList(key).toArray(new Object[0]));
            }
            rows = lookup.fetch(batch, execution);
            position = 0;
            return !rows.isEmpty();
        }
    }
}
