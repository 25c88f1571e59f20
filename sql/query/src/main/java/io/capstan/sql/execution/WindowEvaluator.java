package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.function.WindowRow;
import io.capstan.sql.syntax.Window;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Evaluates one window function for the rows of one partition, in order.
///
/// An aggregate continues from the previous row while the frame only grows at its end. Otherwise it
/// starts again, so a moving frame costs its size for each row.
final class WindowEvaluator implements WindowRow {
    private final AggregateCall call;
    private final WindowFrame frame;
    private final WindowPartition partition;
    private final MemoryBudget memory;
    private final Execution execution;
    private final boolean usesFrame;
    private int row;
    private int frameStart;
    private int frameEnd;
    private @Nullable AggregateState state;
    private int aggregatedStart;
    private int aggregatedEnd;

    WindowEvaluator(
            WindowAggregate.FramedCall framed,
            WindowPartition partition,
            MemoryBudget memory,
            Execution execution) {
        this.call = framed.call();
        this.frame = framed.frame();
        this.usesFrame = framed.usesFrame();
        this.partition = partition;
        this.memory = memory;
        this.execution = execution;
    }

    /// Writes the result for a row to the slot of the call.
    void evaluateAt(int currentRow) {
        execution.step();
        row = currentRow;
        if (usesFrame) {
            frameStart = partition.locate(frame, false, row);
            frameEnd = Math.max(frameStart, partition.locate(frame, true, row));
        }
        boolean isAggregate = call.function().kind() == FunctionKind.AGGREGATE;
        execution.set(call.slot(), isAggregate ? aggregate() : call.function().windowValue(this));
    }

    private @Nullable Object aggregate() {
        if (state == null
                || hasExclusion()
                || frameStart != aggregatedStart
                || frameEnd < aggregatedEnd) {
            if (state != null) {
                state.releaseMemory();
            }
            state = new AggregateState(call, memory, execution);
            aggregatedStart = frameStart;
            aggregatedEnd = frameStart;
        }
        for (; aggregatedEnd < frameEnd; aggregatedEnd++) {
            if (isIncluded(aggregatedEnd)) {
                partition.load(aggregatedEnd);
                state.add();
            }
        }
        return state.result();
    }

    private boolean hasExclusion() {
        return frame.exclusion() != Window.Exclusion.NO_OTHERS;
    }

    private boolean isIncluded(int other) {
        return switch (frame.exclusion()) {
            case NO_OTHERS -> true;
            case CURRENT_ROW -> other != row;
            case GROUP -> partition.groupOf(other) != peerGroup();
            case TIES -> other == row || partition.groupOf(other) != peerGroup();
        };
    }

    private IntStream includedRows() {
        return IntStream.range(frameStart, frameEnd).filter(this::isIncluded);
    }

    @Override
    public int index() {
        return row;
    }

    @Override
    public int partitionSize() {
        return partition.size();
    }

    @Override
    public boolean hasRow(long index) {
        return partition.has(index);
    }

    @Override
    public int peerStart() {
        return partition.groupStart(peerGroup());
    }

    @Override
    public int peerEnd() {
        return partition.groupStart(peerGroup() + 1L);
    }

    @Override
    public int peerGroup() {
        return partition.groupOf(row);
    }

    @Override
    public int frameSize() {
        return hasExclusion() ? (int) includedRows().count() : frameEnd - frameStart;
    }

    @Override
    public int frameRow(int n) {
        return hasExclusion() ? includedRows().skip(n).findFirst().orElseThrow() : frameStart + n;
    }

    @Override
    public @Nullable Object argument(int rowIndex, int argument) {
        return partition.evaluate(call.arguments().get(argument), rowIndex);
    }
}
