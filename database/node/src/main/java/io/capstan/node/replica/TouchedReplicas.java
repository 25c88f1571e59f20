package io.capstan.node.replica;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// The replicas that were stepped in this turn or have applied entries, each once, in that order.
///
/// A mark on the replica says whether it is here. A hash set would make every turn pay for clearing
/// the table that the largest turn has left.
public final class TouchedReplicas implements Iterable<ReplicaSlot<?>> {
    private final List<ReplicaSlot<?>> slots = new ArrayList<>();

    public void add(ReplicaSlot<?> slot) {
        if (!slot.isTouched) slots.add(slot);
        slot.isTouched = true;
    }

    public boolean isEmpty() {
        return slots.isEmpty();
    }

    public void clear() {
        for (ReplicaSlot<?> slot : slots) slot.isTouched = false;
        slots.clear();
    }

    @Override
    public Iterator<ReplicaSlot<?>> iterator() {
        return slots.iterator();
    }
}
