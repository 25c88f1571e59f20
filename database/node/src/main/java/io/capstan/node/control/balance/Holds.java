package io.capstan.node.control.balance;

import io.capstan.core.id.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Nodes that the balancer leaves out of something, each for a limited time.
final class Holds {
    private final SortedMap<NodeId, Long> untilNanos = new TreeMap<>();

    void add(NodeId node, long nowNanos, Duration time) {
        untilNanos.merge(node, nowNanos + time.toNanos(), Math::max);
    }

    List<NodeId> at(long nowNanos) {
        if (untilNanos.isEmpty()) return List.of();
        untilNanos.values().removeIf(until -> until <= nowNanos);
        return List.copyOf(untilNanos.keySet());
    }
}
