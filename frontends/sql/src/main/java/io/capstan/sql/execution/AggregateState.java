package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.function.Accumulator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of one aggregate call in one group or frame. With DISTINCT or ORDER BY, the arguments
/// wait in memory until the group is complete.
final class AggregateState {
    private static final int OVERHEAD_BYTES = 64;

    private final AggregateCall call;
    private final Accumulator accumulator;
    private final MemoryBudget memory;
    private final Execution execution;
    private final @Nullable SeenRows seen;
    private final List<@Nullable Object[]> unsorted = new ArrayList<>();

    AggregateState(AggregateCall call, MemoryBudget memory, Execution execution) {
        this.call = call;
        this.accumulator = call.function().newAccumulator(execution.functions());
        this.memory = memory;
        this.execution = execution;
        this.seen = call.distinct() ? new SeenRows(call.arguments(), memory) : null;
        memory.adjust(OVERHEAD_BYTES + accumulator.sizeBytes());
    }

    /// Adds the row that is in the slots.
    void add() {
        if (!call.filter().holds(execution)) {
            return;
        }
        @Nullable Object[] arguments = Expressions.evaluate(call.arguments(), execution);
        if (seen != null && !seen.add(arguments)) {
            return;
        }
        if (call.order().isEmpty()) {
            accumulate(arguments);
            return;
        }
        @Nullable Object[] row = Arrays.copyOf(arguments, arguments.length + call.order().size());
        for (int i = 0; i < call.order().size(); i++) {
            row[arguments.length + i] = call.order().get(i).value().evaluate(execution);
        }
        memory.reserve(row);
        unsorted.add(row);
    }

    @Nullable Object result() {
        int argumentCount = call.arguments().size();
        unsorted.sort(Ordering.comparator(call.order(), argumentCount, execution));
        for (@Nullable Object[] row : unsorted) {
            memory.release(row);
            accumulate(Arrays.copyOf(row, argumentCount));
        }
        unsorted.clear();
        return accumulator.result();
    }

    void releaseMemory() {
        memory.adjust(-OVERHEAD_BYTES - accumulator.sizeBytes());
    }

    private void accumulate(@Nullable Object[] arguments) {
        long before = accumulator.sizeBytes();
        accumulator.add(arguments);
        memory.adjust(accumulator.sizeBytes() - before);
    }
}
