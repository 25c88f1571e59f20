package io.capstan.overload.admission;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/// Accounts for the memory of all waiting requests, and pushes back on the clients that fill it.
///
/// Invariant: a client is paused only while the lane that it has filled has waiting requests. These
/// leave at their deadline at the latest.
final class WaitingMemory<T> {
    /// Beyond this in one lane, the node stops reading from the clients that add to it, until half
    /// of it is left. What they send meanwhile stays in their sockets.
    static final long PAUSE_BYTES = 32L << 20;

    /// Beyond this in one lane, or four times as much in all, requests are refused.
    static final long MAX_LANE_BYTES = 96L << 20;

    private final Admission.Node<T> node;
    private final Set<RequestId> ids = new LinkedHashSet<>();
    private final Map<NodeId, Lane<T>> paused = new LinkedHashMap<>();
    private long bytes;

    WaitingMemory(Admission.Node<T> node) {
        this.node = node;
    }

    int requests() {
        return ids.size();
    }

    int pausedClients() {
        return paused.size();
    }

    boolean contains(RequestId id) {
        return !ids.isEmpty() && ids.contains(id);
    }

    boolean isFull(Lane<T> lane) {
        return lane.bytes >= MAX_LANE_BYTES || bytes >= 4 * MAX_LANE_BYTES;
    }

    void add(Waiting<T> waiting) {
        ids.add(waiting.request().id());
        bytes += waiting.bytes();
        Lane<T> lane = waiting.lane();
        lane.bytes += waiting.bytes();
        NodeId client = waiting.request().origin();
        if (lane.bytes > PAUSE_BYTES
                && client.isClient()
                && paused.putIfAbsent(client, lane) == null) node.setReading(client, false);
    }

    void remove(Waiting<T> waiting) {
        ids.remove(waiting.request().id());
        bytes -= waiting.bytes();
        Lane<T> lane = waiting.lane();
        boolean wasAbove = lane.bytes > PAUSE_BYTES / 2;
        lane.bytes -= waiting.bytes();
        if (wasAbove && lane.bytes <= PAUSE_BYTES / 2) resumeClientsOf(lane);
    }

    private void resumeClientsOf(Lane<T> lane) {
        paused.forEach((client, filled) -> {
            if (filled.equals(lane)) node.setReading(client, true);
        });
        paused.values().removeIf(lane::equals);
    }
}
