package io.capstan.verify.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/// The nodes that a fault hits: the first `count` nodes of `order`. With `leaderFirst`, the leader
/// at that moment moves to the front, which only the running cluster can tell.
///
/// `order` contains every node once, numbered from 1; `count` is between 1 and the number of nodes.
public record FaultTargets(List<Integer> order, boolean leaderFirst, int count) {
    public FaultTargets {
        order = List.copyOf(order);
        if (count < 1 || count > order.size())
            throw new IllegalArgumentException(count + " targets among " + order.size() + " nodes");
    }

    /// Only the leader at that moment.
    FaultTargets leaderOnly() {
        return new FaultTargets(order, true, 1);
    }

    /// All nodes, the targets first.
    public List<Integer> ordered(OptionalInt leader) {
        if (!leaderFirst || leader.isEmpty() || !order.contains(leader.getAsInt())) return order;
        List<Integer> moved = new ArrayList<>(order);
        moved.removeIf(node -> node == leader.getAsInt());
        moved.addFirst(leader.getAsInt());
        return moved;
    }

    /// The nodes that the fault hits.
    public List<Integer> select(OptionalInt leader) {
        return ordered(leader).subList(0, count);
    }

    @Override
    public String toString() {
        if (count == order.size()) return "all";
        String named =
                order.subList(leaderFirst ? 1 : 0, count).stream()
                        .map(n -> "n" + n)
                        .collect(Collectors.joining(" "));
        return leaderFirst ? ("leader " + named).strip() : named;
    }
}
