package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.expression.SlotList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Joins each left row with the row that it names by a unique key, a batch of rows per round trip.
/// It keeps the order of `left`.
public record LookupJoin(
        Operator left,
        SlotList leftSlots,
        KeyLookup right,
        List<Expression> conditions,
        JoinType type,
        int memorySlot)
        implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        int firstBatchRows = type == JoinType.LEFT ? demand : Filter.withSpareRows(demand);
        var batch =
                new ReadAheadBatches(
                        left.open(execution, firstBatchRows), leftSlots, memorySlot, execution);
        return new Cursor() {
            private List<@Nullable Object @Nullable []> found = new ArrayList<>();
            private int position;

            @Override
            public boolean next() {
                while (position < found.size() || nextBatch()) {
                    batch.load(position);
                    boolean matched =
                            right.load(found.get(position++), execution)
                                    && Filter.allHold(conditions, execution);
                    if (type.returnsRow(matched)) {
                        if (!matched) right.table().slots().setNull(execution);
                        return true;
                    }
                }
                return false;
            }

            private boolean nextBatch() {
                if (!batch.read(Math.max(firstBatchRows, 2 * batch.size()))) {
                    return false;
                }
                found = batch.fetch(right, new BitSet());
                position = 0;
                return true;
            }
        };
    }

    @Override
    public boolean isReplayable() {
        return left.isReplayable() && right.isReplayable() && Replay.allowsAll(conditions);
    }

    @Override
    public ExplainDescription describe() {
        String title =
                type.title("Lookup")
                        + " using "
                        + right.index().name()
                        + " on "
                        + right.table().label();
        return ExplainDescription.of(title, left)
                .reading(List.of(right.table()))
                .withConditions("Index Cond", right.conditions())
                .withConditions("Join Filter", conditions);
    }
}
