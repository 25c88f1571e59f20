package io.capstan.membership.swim;

import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// The order in which members are probed: each once per round, in a new random order each round. So
/// a member waits at most two rounds minus one for its next probe.
///
/// SWIM, section 4.3 (round-robin probe target selection).
final class ProbeOrder {
    private final Randomness random;
    private final List<NodeId> order = new ArrayList<>();
    private int next;

    ProbeOrder(Randomness random) {
        this.random = random;
    }

    /// New members get a random place in the rest of the round, so that not all nodes probe them at
    /// once.
    void members(Collection<NodeId> members) {
        for (int at = order.size() - 1; at >= 0; at--) {
            if (members.contains(order.get(at))) continue;
            order.remove(at);
            if (at < next) next--;
        }
        for (NodeId member : members) {
            if (order.contains(member)) continue;
            order.add(next + random.below(order.size() - next + 1), member);
        }
    }

    Optional<NodeId> next() {
        if (order.isEmpty()) return Optional.empty();
        if (next >= order.size()) {
            next = 0;
            shuffle(order, random);
        }
        return Optional.of(order.get(next++));
    }

    static void shuffle(List<NodeId> nodes, Randomness random) {
        for (int last = nodes.size() - 1; last > 0; last--) {
            int other = random.below(last + 1);
            NodeId moved = nodes.get(other);
            nodes.set(other, nodes.get(last));
            nodes.set(last, moved);
        }
    }
}
