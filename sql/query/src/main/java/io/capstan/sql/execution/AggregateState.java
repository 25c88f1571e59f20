package io.capstan.sql.execution;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.function.Accumulator;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.spill.RowEncoding;
import io.capstan.sql.spill.RowSorter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The state of one aggregate call in one group or frame. With DISTINCT or ORDER BY, the arguments
/// wait until the group is complete.
final class AggregateState {
    private static final int OVERHEAD_BYTES = 96;

    /// An empty set or sorter, with its shares of the memory.
    private static final int COLLECTION_BYTES = 256;

    private static final @Nullable Object[] NO_ARGUMENTS = {};

    private final AggregateCall call;
    private final Accumulator accumulator;
    private final MemoryBudget memory;
    private final Execution execution;
    private final boolean isFiltered;
    private final boolean isCollecting;
    private @Nullable FirstOccurrences distinct;
    private @Nullable RowSorter unsorted;
    private long chargedBytes;

    AggregateState(AggregateCall call, MemoryBudget memory, Execution execution) {
        this.call = call;
        this.accumulator = call.function().newAccumulator(execution.functions());
        this.memory = memory;
        this.execution = execution;
        isFiltered = !(call.filter() instanceof Constant(Boolean holds, _) && holds);
        isCollecting = call.distinct() || !call.order().isEmpty();
        chargedBytes = accumulator.sizeBytes();
        memory.adjust(OVERHEAD_BYTES + chargedBytes);
    }

    /// Adds the row that is in the slots.
    void add() {
        if (isFiltered && !call.filter().holds(execution)) {
            return;
        }
        @Nullable Object[] arguments =
                switch (call.arguments().size()) {
                    case 0 -> NO_ARGUMENTS;
                    case 1 -> new @Nullable Object[] {call.arguments().get(0).evaluate(execution)};
                    default -> Expressions.evaluate(call.arguments(), execution);
                };
        if (isCollecting) collect(arguments);
        else accumulate(arguments);
    }

    private void collect(@Nullable Object[] arguments) {
        if (call.distinct() && distinct == null) {
            memory.adjust(COLLECTION_BYTES);
            distinct = new FirstOccurrences(call.arguments(), memory, execution);
        }
        if (distinct == null || distinct.add(arguments, () -> withSortKeys(arguments))) {
            accept(withSortKeys(arguments));
        }
    }

    /// Adds the rows of a state that a shard has [written][#writePartial].
    void merge(WireReader in) {
        accumulator.merge(new RowEncoding().readRow(in, in.count()));
        chargeGrowth();
    }

    /// Only if the call [counts all rows][AggregateCall#countsAllRows].
    void addCount(long rows) {
        accumulator.merge(new @Nullable Object[] {rows});
    }

    void writePartial(WireWriter out) {
        @Nullable Object[] partial = accumulator.partial();
        new RowEncoding().writeRow(out.varint(partial.length), partial);
    }

    private @Nullable Object[] withSortKeys(@Nullable Object[] arguments) {
        if (call.order().isEmpty()) {
            return arguments;
        }
        @Nullable Object[] row = Arrays.copyOf(arguments, arguments.length + call.order().size());
        for (int i = 0; i < call.order().size(); i++) {
            row[arguments.length + i] = call.order().get(i).value().evaluate(execution);
        }
        return row;
    }

    private void accept(@Nullable Object[] row) {
        if (call.order().isEmpty()) {
            accumulate(row);
            return;
        }
        if (unsorted == null) {
            memory.adjust(COLLECTION_BYTES);
            int offset = call.arguments().size();
            unsorted = new RowSorter(Ordering.comparator(call.order(), offset, execution), memory);
        }
        unsorted.add(row);
    }

    /// A window, which has neither DISTINCT nor ORDER BY in its calls, adds more rows afterwards.
    @Nullable Object result() {
        int argumentCount = call.arguments().size();
        if (distinct != null) {
            RowCursor rest = distinct.rest();
            for (var row = rest.next(); row != null; row = rest.next()) {
                accept(Arrays.copyOf(row, argumentCount + call.order().size()));
            }
        }
        if (unsorted != null) {
            RowCursor sorted = unsorted.sorted();
            for (var row = sorted.next(); row != null; row = sorted.next()) {
                accumulate(Arrays.copyOf(row, argumentCount));
            }
            unsorted = null;
        }
        return accumulator.result();
    }

    void releaseMemory() {
        memory.adjust(-OVERHEAD_BYTES - chargedBytes);
    }

    private void accumulate(@Nullable Object[] arguments) {
        accumulator.add(arguments);
        chargeGrowth();
    }

    private void chargeGrowth() {
        long bytes = accumulator.sizeBytes();
        if (bytes != chargedBytes) memory.adjust(bytes - chargedBytes);
        chargedBytes = bytes;
    }
}
