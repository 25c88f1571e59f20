package io.capstan.node.identity;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.NodeId;
import java.util.Collection;

/// The answer of a node that belongs to a cluster to one that has none.
public final class BootstrapReply {
    private BootstrapReply() {}

    /// `known`: all nodes in this node's catalog.
    public static BootstrapMessage.InCluster to(
            BootstrapProposal asker, InitialCluster initialCluster, Collection<NodeEntry> known) {
        NodeId id = asker.id();
        return new BootstrapMessage.InCluster(
                initialCluster,
                known.stream()
                        .filter(node -> node.name().equals(asker.name()) && !node.id().equals(id))
                        .findFirst());
    }
}
