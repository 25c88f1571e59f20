package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;

/// The rows of a correlated subquery, whose number of runs the planner does not know. It searches
/// for each outer row until that has cost as much as reading everything once, and then switches to
/// a hash table. So it takes at most about twice as long as the better of the two.
public record AdaptiveLookup(Operator direct, HashLookup hashed, long directPasses, int stateSlot)
        implements Operator {
    @Override
    public Cursor newCursor(Execution execution, int demand) {
        long passes = execution.get(stateSlot) instanceof Long earlier ? earlier + 1 : 1;
        execution.set(stateSlot, passes);
        return (passes <= directPasses ? direct : hashed).open(execution, demand);
    }

    /// The hash table is only for many rows, and its scan moves the statement to a thread.
    @Override
    public boolean isReplayable() {
        return direct.isReplayable();
    }

    @Override
    public ExplainDescription describe() {
        return direct.describe().orElse("After " + directPasses + " Loops", hashed);
    }
}
