package io.capstan.client;

import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.core.wire.LeaderHint;
import io.capstan.core.wire.NodeIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Knows over which connection a node can be reached: a contact that has turned out to be this
/// node, else a [link][LinkChange].
///
/// A link is opened when a request could have used it, so a client with a single request opens
/// none. There are no timers: after a failure, the first such request after the pause tries again.
final class LeaderLinks {
    /// Requests for further nodes go through the contact.
    static final int MAX_NODES = 256;

    /// The pause after a link has failed. It doubles until the link brings an answer.
    static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

    static final Duration MAX_PAUSE = Duration.ofMinutes(5);
    private static final int MAX_DOUBLINGS = 9;

    private enum State {
        CLOSED,
        OPENING,
        OPEN
    }

    private static final class Peer {
        /// The contact whose present connection has brought frames of the node.
        NodeId contact = NodeId.NONE;

        State link = State.CLOSED;
        String address = "";
        int failures;
        long pauseEndNanos = Long.MIN_VALUE;
        long heardLamport;
    }

    private final Randomness random;
    private final Map<NodeId, Peer> peers = new LinkedHashMap<>();
    private final List<LinkChange> changes = new ArrayList<>();

    LeaderLinks(Randomness random) {
        this.random = random;
    }

    /// The contact or open link that leads to the hint's leader; [NodeId#NONE] if there is none
    /// yet.
    NodeId connectionTo(LeaderHint hint, ClusterId cluster, long now) {
        Peer peer = peer(hint.leader(), now);
        if (peer == null) return NodeId.NONE;
        if (!peer.contact.isNone()) return peer.contact;
        if (peer.link == State.CLOSED) open(peer, hint, cluster, now);
        return peer.link == State.OPEN ? hint.leader() : NodeId.NONE;
    }

    private void open(Peer peer, LeaderHint hint, ClusterId cluster, long now) {
        if (!peer.address.equals(hint.address())) peer.failures = 0;
        else if (now < peer.pauseEndNanos) return;
        peer.address = hint.address();
        peer.link = State.OPENING;
        changes.add(new LinkChange.Open(new NodeIdentity(cluster, hint.leader()), hint.address()));
    }

    private @Nullable Peer peer(NodeId node, long now) {
        Peer known = peers.get(node);
        if (known != null) return known;
        if (peers.size() == MAX_NODES) peers.values().removeIf(each -> isUnused(each, now));
        if (peers.size() == MAX_NODES) return null;
        Peer added = new Peer();
        peers.put(node, added);
        return added;
    }

    private static boolean isUnused(Peer peer, long now) {
        return peer.link == State.CLOSED && peer.contact.isNone() && now >= peer.pauseEndNanos;
    }

    void opened(NodeId link) {
        Peer peer = peers.get(link);
        if (peer != null && peer.link == State.OPENING) peer.link = State.OPEN;
    }

    /// A frame of `node` has arrived through `contact`, or through its link if that is none.
    void heard(NodeId node, NodeId contact, long lamport, long now) {
        Peer peer = peer(node, now);
        if (peer == null) return;
        peer.heardLamport = lamport;
        if (contact.isNone()) peer.failures = 0;
        else peer.contact = contact;
    }

    /// Whether a frame with a later Lamport time has come from the node at this contact or link.
    boolean wasHeardAfter(NodeId connection, long lamport) {
        for (Map.Entry<NodeId, Peer> each : peers.entrySet())
            if (leadsTo(connection, each) && each.getValue().heardLamport > lamport) return true;
        return false;
    }

    private static boolean leadsTo(NodeId connection, Map.Entry<NodeId, Peer> peer) {
        return peer.getKey().equals(connection) || peer.getValue().contact.equals(connection);
    }

    /// The contact or link is of no use any more. Returns the nodes that it led to.
    List<NodeId> failed(NodeId connection, long now) {
        List<NodeId> nodes = new ArrayList<>();
        for (Map.Entry<NodeId, Peer> each : peers.entrySet()) {
            if (!leadsTo(connection, each)) continue;
            nodes.add(each.getKey());
            Peer peer = each.getValue();
            // Behind a load balancer, the contact's next connection may lead to another node.
            if (peer.contact.equals(connection)) peer.contact = NodeId.NONE;
            if (each.getKey().equals(connection)) close(connection, peer, now);
        }
        return nodes;
    }

    private void close(NodeId link, Peer peer, long now) {
        if (peer.link == State.CLOSED) return;
        peer.link = State.CLOSED;
        long pause = Math.min(MAX_PAUSE.toNanos(), FIRST_PAUSE.toNanos() << peer.failures);
        peer.pauseEndNanos = now + random.between(pause / 2, pause);
        peer.failures = Math.min(peer.failures + 1, MAX_DOUBLINGS);
        changes.add(new LinkChange.Close(link));
    }

    /// Makes the link's next pause the longest. After a few wrong passwords in a row, a node would
    /// also refuse the right one from this machine.
    void loginRefused(NodeId link) {
        Peer peer = peers.get(link);
        if (peer != null) peer.failures = MAX_DOUBLINGS;
    }

    List<LinkChange> drainChanges() {
        if (changes.isEmpty()) return List.of();
        List<LinkChange> taken = List.copyOf(changes);
        changes.clear();
        return taken;
    }
}
