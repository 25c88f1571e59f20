package io.capstan.server.postgres;

import io.capstan.core.id.NodeId;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/// Gives out process ids that are unique in the cluster without asking another node, so that
/// clients can also connect to a node that has lost its majority.
///
/// An id is the node's slot followed by six digits of a counter: 731000042. A node's slot follows
/// from its id; if a node with a smaller id has that one, it takes the next free one. All nodes
/// know the same members, so they agree. The counter starts at a random number, so a process id
/// from before a restart, or from before a new member took the slot, hardly ever names another
/// session.
final class ProcessIds {
    private static final int IDS_PER_SLOT = 1_000_000;

    /// Slot 0 is left to nodes of earlier releases, which count from 1.
    private static final int SLOTS = Integer.MAX_VALUE / IDS_PER_SLOT - 1;

    private int counter;

    ProcessIds(long random) {
        counter = Math.floorMod(random, IDS_PER_SLOT);
    }

    static int slot(NodeId self, SortedSet<NodeId> members) {
        SortedSet<Integer> taken = new TreeSet<>();
        for (NodeId earlier : members.headSet(self)) taken.add(freeSlot(earlier, taken));
        return freeSlot(self, taken);
    }

    private static int freeSlot(NodeId node, SortedSet<Integer> taken) {
        int slot = 1 + Math.floorMod(node.value(), SLOTS);
        while (taken.contains(slot) && taken.size() < SLOTS) slot = slot % SLOTS + 1;
        return slot;
    }

    synchronized int next(int slot, IntPredicate isInUse) {
        do counter = (counter + 1) % IDS_PER_SLOT;
        while (isInUse.test(slot * IDS_PER_SLOT + counter));
        return slot * IDS_PER_SLOT + counter;
    }
}
