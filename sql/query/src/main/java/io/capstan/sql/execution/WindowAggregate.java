package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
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
        RowCursor rows = sort.sortedRows(execution, ALL_ROWS);
        SlotList slots = sort.slots();
        Comparator<@Nullable Object[]> byPartition =
                Ordering.comparator(
                        sort.order().subList(0, partitionKeys), slots.size(), execution);
        Comparator<@Nullable Object[]> byPeers =
                Ordering.comparator(sort.order(), slots.size(), execution);
        return new Cursor() {
            private List<WindowEvaluator> evaluators = List.of();
            private WindowPartition partition =
                    new WindowPartition(slots, execution.renewMemory(memorySlot), execution);
            private @Nullable Object @Nullable [] firstUnread = rows.next();
            private int position;

            @Override
            public boolean next() {
                if (position == partition.size()) {
                    if (firstUnread == null) {
                        return false;
                    }
                    readPartition(firstUnread);
                }
                for (WindowEvaluator evaluator : evaluators) {
                    evaluator.evaluateAt(position);
                }
                partition.load(position++);
                return true;
            }

            private void readPartition(@Nullable Object[] first) {
                MemoryBudget memory = execution.renewMemory(memorySlot);
                partition = new WindowPartition(slots, memory, execution);
                partition.add(first, true);
                position = 0;
                @Nullable Object[] previous = first;
                while ((firstUnread = rows.next()) != null
                        && byPartition.compare(first, firstUnread) == 0) {
                    partition.add(firstUnread, byPeers.compare(previous, firstUnread) != 0);
                    previous = firstUnread;
                }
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
