package io.capstan.membership.liveness;

import io.capstan.core.Invariant;
import io.capstan.core.id.NodeId;
import io.capstan.membership.phi.DetectionTimeouts;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// All other nodes of the cluster, as named in the catalog, and which of them are linked to this
/// one.
final class PeerTable {
    private final NodeId self;
    private final DetectionTimeouts bounds;
    private final SortedMap<NodeId, PeerState> known = new TreeMap<>();
    private final SortedSet<NodeId> catalogNodes = new TreeSet<>();
    private final SortedSet<NodeId> linked = new TreeSet<>();
    private boolean changed;

    PeerTable(NodeId self, DetectionTimeouts bounds) {
        this.self = self;
        this.bounds = bounds;
    }

    /// Nodes that are no longer named are removed at once. New ones are added by [#applyChanges],
    /// which knows the time.
    void setNodes(Collection<NodeId> nodes, Collection<NodeId> sharing) {
        catalogNodes.clear();
        catalogNodes.addAll(nodes);
        catalogNodes.remove(self);
        linked.clear();
        linked.addAll(catalogNodes.size() < LivenessActor.SMALL_CLUSTER ? catalogNodes : sharing);
        known.keySet().retainAll(catalogNodes);
        changed = true;
    }

    /// Adds new nodes and updates links. Returns whether the nodes have changed since the last
    /// call.
    boolean applyChanges(long nowNanos) {
        if (!changed) return false;
        changed = false;
        for (NodeId node : catalogNodes)
            known.computeIfAbsent(node, _ -> new PeerState(bounds, nowNanos))
                    .setLinked(linked.contains(node), nowNanos);
        return true;
    }

    @Nullable PeerState of(NodeId node) {
        return known.get(node);
    }

    /// Ascending by id.
    SortedMap<NodeId, PeerState> all() {
        return Collections.unmodifiableSortedMap(known);
    }

    void checkInvariants(long nowNanos) {
        Invariant.check(!known.containsKey(self), "%s is its own peer", self);
        for (PeerState peer : known.values()) peer.checkInvariants(nowNanos);
    }
}
