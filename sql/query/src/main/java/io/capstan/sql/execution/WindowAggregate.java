package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.syntax.Window;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Computes the window functions that share one PARTITION BY and ORDER BY.
///
/// @param sort sorts by the partition keys, of which there are `partitionKeys`, and then the order
/// @param isPresorted whether the input of `sort` has that order already
/// @param limit only without partition keys
public record WindowAggregate(
        Sort sort,
        boolean isPresorted,
        int partitionKeys,
        List<FramedCall> calls,
        @Nullable RankLimit limit,
        int memorySlot)
        implements Operator {
    /// Most functions look at a few rows after the current one.
    private static final int LOOKAHEAD_ROWS = 4;

    /// A call and its frame.
    public record FramedCall(AggregateCall call, WindowFrame frame) {
        private static final List<String> RANKS = List.of("row_number", "rank", "dense_rank");
        private static final List<String> NEIGHBOURS = List.of("lag", "lead");
        private static final List<String> SHARES = List.of("ntile", "percent_rank", "cume_dist");

        /// Whether it counts up within a partition.
        public boolean isRank() {
            return RANKS.contains(call.function().name());
        }

        boolean usesFrame() {
            return !isRank() && !NEIGHBOURS.contains(call.function().name());
        }

        public boolean readsWholePartition(boolean isOrdered) {
            return SHARES.contains(call.function().name())
                    || (usesFrame()
                            && (frame.end() instanceof WindowFrame.Bound.Unbounded
                                    || (!isOrdered && frame.unit() != Window.Unit.ROWS)));
        }
    }

    /// The rows end before the first whose `rank` is above `highest`.
    public record RankLimit(SlotValue rank, Expression highest) {}

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        calls.forEach(call -> call.frame().checkOffsets(execution));
        if (limit == null) return evaluate(execution, demand);
        if (!(limit.highest().evaluate(execution) instanceof Long highest)) return Cursor.EMPTY;
        Cursor rows = evaluate(execution, Math.min(demand, Math.clamp(highest, 1, ALL_ROWS)));
        SlotValue rank = limit.rank();
        return () ->
                rows.next() && rank.evaluate(execution) instanceof Long value && value <= highest;
    }

    private Cursor evaluate(Execution execution, int demand) {
        RowCursor rows =
                isPresorted
                        ? presortedRows(execution, demand)
                        : sort.sortedRows(execution, ALL_ROWS);
        Comparator<@Nullable Object[]> byPartition =
                Ordering.comparator(
                        sort.order().subList(0, partitionKeys), sort.slots().size(), execution);
        return new Cursor() {
            private Cursor results = Cursor.EMPTY;
            private @Nullable Object @Nullable [] unread = rows.next();

            @Override
            public boolean next() {
                while (!results.next()) {
                    @Nullable Object[] first = unread;
                    if (first == null) return false;
                    results = evaluatePartition(() -> nextBeside(first), execution);
                }
                return true;
            }

            private @Nullable Object @Nullable [] nextBeside(@Nullable Object[] first) {
                @Nullable Object[] row = unread == null ? rows.next() : unread;
                boolean belongs = row != null && byPartition.compare(first, row) == 0;
                unread = belongs ? null : row;
                return belongs ? row : null;
            }
        };
    }

    private Cursor evaluatePartition(RowCursor rows, Execution execution) {
        MemoryBudget memory = execution.renewMemory(memorySlot);
        var partition =
                new WindowPartition(
                        rows,
                        Ordering.comparator(sort.order(), sort.slots().size(), execution),
                        sort.slots(),
                        memory,
                        execution);
        List<WindowEvaluator> evaluators =
                calls.stream()
                        .map(call -> new WindowEvaluator(call, partition, memory, execution))
                        .toList();
        return new Cursor() {
            private int position;

            @Override
            public boolean next() {
                if (!partition.has(position)) return false;
                for (WindowEvaluator evaluator : evaluators) evaluator.evaluateAt(position);
                partition.load(position++);
                return true;
            }
        };
    }

    private RowCursor presortedRows(Execution execution, int demand) {
        Cursor input =
                sort.input()
                        .open(
                                execution,
                                Math.min(demand, ALL_ROWS - LOOKAHEAD_ROWS) + LOOKAHEAD_ROWS);
        List<Expression> keys = Ordering.values(sort.order());
        return new RowCursor() {
            private @Nullable Object @Nullable [] last;

            @Override
            public @Nullable Object @Nullable [] next() {
                // The input expects to find its last row in the slots.
                if (last != null) sort.slots().load(execution, last);
                last = input.next() ? sort.slots().save(execution, keys) : null;
                return last;
            }
        };
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of("WindowAgg", sort.input())
                .with(isPresorted ? "Presorted Key" : "Sort Key", Ordering.sql(sort.order()))
                .with(
                        "Run Condition",
                        limit == null
                                ? ""
                                : "(" + limit.rank().sql() + " <= " + limit.highest().sql() + ")");
    }
}
