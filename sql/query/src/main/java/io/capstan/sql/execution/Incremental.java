package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Sorts or groups rows that an index has already ordered by the first keys. It runs `body` on one
/// run of rows with equal keys after the other, so a LIMIT ends the reading early.
///
/// @param body reads all rows of `runs` before it returns one
public record Incremental(Operator body, Runs runs) implements Operator {
    /// On each pass, the next rows of the input whose keys are equal.
    public record Runs(Operator input, SlotList slots, List<Ordering> order, int stateSlot)
            implements Operator {
        @Override
        public Cursor newCursor(Execution execution, int demand) {
            return (Cursor) Objects.requireNonNull(execution.get(stateSlot));
        }

        @Override
        public boolean isReplayable() {
            return input.isReplayable() && Replay.allowsAll(Ordering.values(order));
        }

        @Override
        public ExplainDescription describe() {
            return input.describe();
        }
    }

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        Cursor input = runs.input.open(execution, Filter.withSpareRows(demand));
        List<Expression> keys = Ordering.values(runs.order);
        Comparator<@Nullable Object[]> byKeys =
                Ordering.comparator(runs.order, runs.slots.size(), execution);
        return new Cursor() {
            private Cursor results = Cursor.EMPTY;
            private @Nullable Object @Nullable [] last = read();

            @Override
            public boolean next() {
                while (!results.next()) {
                    if (last == null) return false;
                    execution.set(runs.stateSlot, runFrom(last));
                    results = body.open(execution, demand);
                }
                return true;
            }

            private Cursor runFrom(@Nullable Object[] first) {
                Cursor rest =
                        () -> {
                            last = read();
                            return last != null && byKeys.compare(first, last) == 0;
                        };
                return Cursor.over(
                                RowCursor.of(List.<@Nullable Object[]>of(first)),
                                runs.slots,
                                execution)
                        .followedBy(() -> rest);
            }

            private @Nullable Object @Nullable [] read() {
                return input.next() ? runs.slots.save(execution, keys) : null;
            }
        };
    }

    @Override
    public boolean isReplayable() {
        return body.isReplayable();
    }

    @Override
    public ExplainDescription describe() {
        ExplainDescription step = body.describe();
        return step.withTitle("Incremental " + (body instanceof Sort ? "Sort" : step.title()))
                .with("Presorted Key", Ordering.sql(runs.order));
    }
}
