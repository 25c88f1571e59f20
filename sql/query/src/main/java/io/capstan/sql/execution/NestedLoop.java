package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.SlotList;

/// Runs `right` for each row of `left`, whose order it keeps. The join conditions are part of
/// `right`; with a [HashLookup] there, this is a hash join.
public record NestedLoop(Operator left, Operator right, JoinType type, SlotList rightSlots)
        implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        int rightDemand = type.needsAllMatches() ? demand : 1;
        return type.join(
                left.open(execution, Filter.withSpareRows(demand)),
                () -> right.open(execution, rightDemand),
                rightSlots,
                execution);
    }

    @Override
    public boolean isReplayable() {
        return left.isReplayable() && right.isReplayable();
    }

    @Override
    public ExplainDescription describe() {
        if (right instanceof HashLookup lookup && !lookup.match().buildKeys().isEmpty())
            return ExplainDescription.of(type.title("Hash"), left, right);
        return ExplainDescription.of(
                type == JoinType.INNER ? "Nested Loop" : type.title("Nested Loop"), left, right);
    }
}
