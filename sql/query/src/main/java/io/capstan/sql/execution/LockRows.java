package io.capstan.sql.execution;

import static java.util.Objects.requireNonNull;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.relation.TableReader;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Locks the table rows behind each input row, and replaces them by their newest versions.
///
/// Another transaction may have changed a row since the statement's snapshot. Then the conditions
/// are checked again, with the same rows of the other tables, as in PostgreSQL's READ COMMITTED. A
/// batch is never larger than the remaining demand, so `LIMIT 1` locks one row.
///
/// @param locks for each table, a locking lookup of the primary key that is in its slots
public record LockRows(
        Operator input, SlotList slots, List<KeyLookup> locks, Recheck recheck, int memorySlot)
        implements Operator {
    /// What a changed row must still satisfy.
    public record Recheck(List<OuterJoin> outerJoins, List<Expression> conditions) {
        boolean passes(Execution execution) {
            for (OuterJoin join : outerJoins) {
                if (!Filter.allHold(join.conditions(), execution)) {
                    join.nullExtended().setNull(execution);
                }
            }
            return Filter.allHold(conditions, execution);
        }
    }

    /// A left join, whose right row turns null if it no longer matches.
    public record OuterJoin(List<Expression> conditions, SlotList nullExtended) {}

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        for (KeyLookup lock : locks) lock.table().reader(execution).prepareToLock();
        var batch =
                new ReadAheadBatches(
                        input.open(execution, Filter.withSpareRows(demand)),
                        slots,
                        memorySlot,
                        execution);
        // Such a condition may see what the statement has done to the rows before.
        boolean rowByRow =
                execution.isRowByRow()
                        && recheck.conditions().stream().anyMatch(Expressions::isVolatile);
        return new Cursor() {
            private final List<List<@Nullable Object @Nullable []>> newest = new ArrayList<>();
            private final BitSet missing = new BitSet();
            private int position;
            private int remainingDemand = demand;

            @Override
            public boolean next() {
                while (position < batch.size() || lockBatch()) {
                    int row = position++;
                    if (!missing.get(row) && (!loadNewest(row) || recheck.passes(execution))) {
                        remainingDemand--;
                        return true;
                    }
                }
                return false;
            }

            private boolean lockBatch() {
                if (!batch.read(rowByRow ? 1 : remainingDemand)) {
                    return false;
                }
                position = 0;
                newest.clear();
                missing.clear();
                for (KeyLookup lock : locks) {
                    newest.add(batch.fetch(lock, missing));
                    if (mayMissMovedRow(lock, newest.getLast())) execution.context().rowVanished();
                    for (int row = 0; row < batch.size(); row++) {
                        if (newest.getLast().get(row) == null) missing.set(row);
                    }
                }
                return true;
            }

            private boolean mayMissMovedRow(
                    KeyLookup lock, List<@Nullable Object @Nullable []> locked) {
                TableReader reader = lock.table().reader(execution);
                if (requireNonNull(lock.lock()).waitPolicy() == RowLock.WaitPolicy.SKIP_LOCKED
                        || !reader.keysCanChange()) return false;
                List<@Nullable Object[]> changed = new ArrayList<>();
                for (int row = 0; row < batch.size(); row++) {
                    if (missing.get(row)) continue;
                    @Nullable Object[] values = locked.get(row);
                    if (values == null) return true;
                    batch.load(row);
                    if (differs(lock.table(), values, execution)) changed.add(values);
                }
                return !changed.isEmpty() && reader.mayReplaceMovedRow(changed);
            }

            // Returns whether a value has changed.
            private boolean loadNewest(int row) {
                batch.load(row);
                boolean changed = false;
                for (int i = 0; i < locks.size(); i++) {
                    TableColumns table = locks.get(i).table();
                    @Nullable Object[] values = requireNonNull(newest.get(i).get(row));
                    changed |= differs(table, values, execution);
                    table.slots().load(execution, values);
                }
                return changed;
            }
        };
    }

    static boolean differs(TableColumns table, @Nullable Object[] values, Execution execution) {
        return table.used().stream()
                .anyMatch(column ->
                        !Objects.equals(values[column], execution.get(table.slots().get(column))));
    }

    @Override
    public boolean isReplayable() {
        return input.isReplayable() && Replay.allowsAll(recheck.conditions());
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of("LockRows", input)
                .reading(locks.stream().map(KeyLookup::table).toList());
    }
}
