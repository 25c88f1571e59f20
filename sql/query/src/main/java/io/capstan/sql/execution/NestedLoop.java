package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.SlotList;
import org.jspecify.annotations.Nullable;

/// Runs `right` for each row of `left`, whose order it keeps. The join conditions are part of
/// `right`; with a [HashLookup] there, this is a hash join.
public record NestedLoop(Operator left, Operator right, JoinType type, SlotList rightSlots)
        implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        Cursor pushed = fixedTable() == null ? null : Pushdown.cursorOf(this, execution, demand);
        if (pushed != null) return pushed;
        return type.join(
                left.open(execution, Filter.withSpareRows(demand)),
                () -> matches(execution, demand),
                rightSlots,
                execution);
    }

    /// Those of the current left row. `demand` is that of the join.
    Cursor matches(Execution execution, int demand) {
        return right.open(execution, type.needsAllMatches() ? demand : 1);
    }

    /// The right side, if it is a hash table that depends on no other row.
    @Nullable HashLookup fixedTable() {
        return right instanceof HashLookup lookup
                        && lookup.cache().dependencies().size() == 0
                        && lookup.slots().isSameAs(rightSlots)
                ? lookup
                : null;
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
