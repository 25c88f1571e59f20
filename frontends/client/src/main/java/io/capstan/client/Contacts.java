package io.capstan.client;

import io.capstan.core.Invariant;
import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The nodes that a session can ask. One of them is current; if it fails, the next one takes its
/// place.
///
/// A contact may be known only by its address, under a made-up id. The id in the node's frames is
/// remembered, so that a redirect to that id finds the contact.
final class Contacts {
    private final List<NodeId> nodes;
    private final TreeMap<NodeId, NodeId> contactOfNode = new TreeMap<>();
    private final TreeMap<NodeId, Long> heardAtLamport = new TreeMap<>();
    private int current;

    Contacts(List<NodeId> inTurn, Randomness random) {
        Invariant.check(!inTurn.isEmpty(), "a client without contacts");
        this.nodes = List.copyOf(inTurn);
        current = random.below(inTurn.size());
    }

    NodeId current() {
        return nodes.get(current);
    }

    /// The contact did not answer, or was unable to: from now on another one is asked. No effect if
    /// another contact is already current.
    void failed(NodeId contact) {
        if (current().equals(contact)) current = (current + 1) % nodes.size();
    }

    /// The contact whose turn comes after this one's.
    NodeId after(NodeId contact) {
        return nodes.get((nodes.indexOf(contact) + 1) % nodes.size());
    }

    boolean contains(NodeId contact) {
        return nodes.contains(contact);
    }

    void nodeIdLearned(NodeId node, NodeId contact) {
        if (nodes.contains(contact)) contactOfNode.put(node, contact);
    }

    void heard(NodeId contact, long lamport) {
        if (nodes.contains(contact)) heardAtLamport.merge(contact, lamport, Math::max);
    }

    /// Whether the contact has sent nothing after this Lamport time, and there is another one.
    boolean canReplaceSilent(NodeId contact, long lamport) {
        return nodes.size() > 1
                && nodes.contains(contact)
                && heardAtLamport.getOrDefault(contact, 0L) <= lamport;
    }

    Optional<NodeId> ofNode(NodeId node) {
        NodeId learned = contactOfNode.get(node);
        if (learned != null) return Optional.of(learned);
        return nodes.contains(node) ? Optional.of(node) : Optional.empty();
    }
}
