package io.capstan.node.identity;

import io.capstan.core.catalog.NodeEntry;
import java.util.Optional;

/// The messages between nodes that have no cluster in common yet: one node asks, the other answers
/// over the same connection. Every message can be lost, repeated or late.
public sealed interface BootstrapMessage {
    /// A node without a cluster asks another node, and sends its own proposal.
    record Question(BootstrapProposal asker) implements BootstrapMessage {}

    /// The answer of a node that has no cluster either, with its durable proposal.
    record NotInCluster(BootstrapProposal proposal) implements BootstrapMessage {}

    /// The answer of a node that durably belongs to a cluster. `nodeOfSameName`: another node of
    /// that cluster with the asking node's name.
    record InCluster(InitialCluster cluster, Optional<NodeEntry> nodeOfSameName)
            implements BootstrapMessage {}

    /// The asker cannot join; why, for people. Only sent to programs that state which cluster
    /// versions they support: older ones do not know it.
    record Refused(String why) implements BootstrapMessage {}
}
