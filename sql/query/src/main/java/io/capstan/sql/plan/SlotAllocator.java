package io.capstan.sql.plan;

import io.capstan.sql.execution.StateCache;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/// Hands out the slots of one statement, and knows which of them are read. Columns that nothing
/// reads are neither decoded nor held in memory.
public final class SlotAllocator {
    private final BitSet used = new BitSet();
    private int count;

    /// How often each slot is read outside the conditions of WHERE and ON.
    private int[] otherUses = new int[16];

    private final List<Conjunct> conditions = new ArrayList<>();

    public int allocate() {
        return count++;
    }

    public int count() {
        return count;
    }

    public void markUsed(int slot) {
        used.set(slot);
        if (slot >= otherUses.length) otherUses = Arrays.copyOf(otherUses, 2 * slot);
        otherUses[slot]++;
    }

    /// Notes that these conditions account for some uses that were marked.
    public void noteConditions(List<Conjunct> noted, List<SlotValue> uses) {
        conditions.addAll(noted);
        for (SlotValue use : uses) otherUses[use.slot()]--;
    }

    /// The slots of a table that nothing reads once its own among these conditions are checked.
    BitSet readOnlyBy(List<Conjunct> checked, Source.Stored table) {
        var slots = new BitSet();
        for (Conjunct condition : checked) {
            if (condition.isLocalTo(table)) slots.or(condition.slots());
        }
        for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
            if (otherUses[slot] > 0) slots.clear(slot);
        }
        for (Conjunct other : conditions) {
            if (other.slots().intersects(slots)
                    && !(other.isLocalTo(table) && checked.contains(other)))
                slots.andNot(other.slots());
        }
        return slots;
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
    public LogicalQuery reduceToExistence(LogicalQuery query, Assumptions assumptions) {
        LogicalQuery reduced = query.forExistence(assumptions);
        if (reduced.from() instanceof Source.Stored table
                && table.guards().isEmpty()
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
