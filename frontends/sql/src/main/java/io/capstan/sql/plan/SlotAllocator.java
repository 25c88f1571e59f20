package io.capstan.sql.plan;

import io.capstan.sql.execution.StateCache;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotList;
import java.util.BitSet;

/// Hands out the slots of one statement, and knows which of them are read. Columns that nothing
/// reads are neither decoded nor held in memory.
public final class SlotAllocator {
    private final BitSet used = new BitSet();
    private int count;

    public int allocate() {
        return count++;
    }

    public int count() {
        return count;
    }

    public void markUsed(int slot) {
        used.set(slot);
    }

    /// Lets the planner skip those outputs of a subquery that nothing marks as used from now on.
    public void markOutputsUnused(LogicalQuery query) {
        if (query.distinct() == null) {
            query.outputs().stream()
                    .filter(output -> !Expressions.isVolatile(output.value()))
                    .forEach(output -> used.clear(output.slot()));
            query.order().forEach(key -> key.value().addSlotsTo(used));
        }
    }

    /// The query for EXISTS. Of a single table it reads only what WHERE does, even with `SELECT *`.
    public LogicalQuery reduceToExistence(LogicalQuery query) {
        LogicalQuery reduced = query.forExistence();
        if (reduced.from() instanceof Source.Stored table
                && reduced.canBeJoined()
                && !reduced.isVolatile()) {
            used.andNot(table.slots());
            reduced.where().forEach(condition -> used.or(condition.slots()));
        }
        return reduced;
    }

    public boolean isUsed(int slot) {
        return used.get(slot);
    }

    SlotList usedAmong(BitSet slots) {
        return SlotList.of(SlotSets.intersection(slots, used));
    }

    public StateCache newCache(BitSet dependencies) {
        return new StateCache(SlotList.of(dependencies), allocate(), allocate());
    }
}
