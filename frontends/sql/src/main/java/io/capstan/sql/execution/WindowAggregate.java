package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Computes the window functions that share one PARTITION BY and ORDER BY.
///
/// @param sort sorts by the partition keys, of which there are `partitionKeys`, and then the order
public record WindowAggregate(Sort sort, int partitionKeys, List<FramedCall> calls, int memorySlot)
        implements Operator {
    /// A call and its frame.
    public record FramedCall(AggregateCall call, WindowFrame frame) {}

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        calls.forEach(call -> call.frame().checkOffsets(execution));
        List<@Nullable Object[]> rows = sort.sortedRows(execution, ALL_ROWS);
        SlotList slots = sort.slots();
        Comparator<@Nullable Object[]> byPartition =
                Ordering.comparator(
                        sort.order().subList(0, partitionKeys), slots.size(), execution);
        Comparator<@Nullable Object[]> byPeers =
                Ordering.comparator(sort.order(), slots.size(), execution);
        return new Cursor() {
            private List<WindowEvaluator> evaluators = List.of();
            private int position;
            private int partitionStart;
            private int partitionEnd;

            @Override
            public boolean next() {
                if (position == rows.size()) {
                    return false;
                }
                if (position == partitionEnd) {
                    startPartition();
                }
                for (WindowEvaluator evaluator : evaluators) {
                    evaluator.evaluateAt(position - partitionStart);
                }
                slots.load(execution, rows.get(position++));
                return true;
            }

            private void startPartition() {
                partitionStart = position;
                while (partitionEnd < rows.size()
                        && byPartition.compare(rows.get(partitionStart), rows.get(partitionEnd))
                                == 0) {
                    partitionEnd++;
                }
                var partition =
                        new WindowPartition(
                                rows.subList(partitionStart, partitionEnd),
                                slots,
                                byPeers,
                                execution);
                MemoryBudget memory = execution.renewMemory(memorySlot);
                evaluators =
                        calls.stream()
                                .map(call ->
                                        new WindowEvaluator(call, partition, memory, execution))
                                .toList();
            }
        };
    }

    @Override
    public ExplainDescription describe() {
        return sort.describe().withTitle("WindowAgg");
    }
}
