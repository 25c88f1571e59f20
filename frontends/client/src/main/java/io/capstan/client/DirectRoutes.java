package io.capstan.client;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.Query;
import io.capstan.core.wire.LeaderHint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sends writes and linearizable gets straight to the leader of their shard, as far as the hints of
/// the nodes have named it and a connection to it is open. Everything else goes to the contact.
///
/// Invariants
/// 1. Only the first attempt of a request is direct. Whatever goes wrong with it, the contact gets
///    the same request under the same number, as another contact would.
/// 2. The route never decides when a request is sent, so [WriteOrder] holds on all routes.
final class DirectRoutes {
    private final boolean isOn;
    private final KnownLeaders leaders = new KnownLeaders();
    private final LeaderLinks links;

    DirectRoutes(boolean isOn, Randomness random) {
        this.isOn = isOn;
        links = new LeaderLinks(random);
    }

    /// Where the request's next attempt goes. Notes in the request which hint it has used.
    NodeId select(PendingRequest pending, NodeId contact, ClusterId cluster, long now) {
        if (!isOn) return contact;
        forgetIfDirect(pending);

        Bytes key = keyForLeader(pending);
        LeaderHint hint = key == null ? null : leaders.find(pending.request.table(), key);
        pending.hint = hint;
        pending.wantsHint = key != null;
        if (hint == null || pending.levelAttempts > 0) return contact;

        NodeId leader = links.connectionTo(hint, cluster, now);
        if (leader.isNone() || leader.equals(contact)) return contact;
        pending.directTo = leader;
        return leader;
    }

    /// The key by which a node finds the request's shard; null if the request stays with the
    /// contact. Nodes send no hints for quorum tables.
    private static @Nullable Bytes keyForLeader(PendingRequest pending) {
        ClientRequest request = pending.request;
        if (pending.asksTime() || !request.shard().isNone()) return null;
        if (request.table().equals(TableId.SYSTEM)) return null;
        if (request.ask() instanceof Command.ConditionalWrite write) return firstKey(write);
        return request.ask() instanceof Query.Get get
                        && pending.level() instanceof Consistency.Linearizable
                        && !get.keys().isEmpty()
                ? get.keys().getFirst()
                : null;
    }

    private static @Nullable Bytes firstKey(Command.ConditionalWrite write) {
        if (!write.conditions().isEmpty()) return write.conditions().getFirst().key();
        return write.mutations().isEmpty() ? null : write.mutations().getFirst().key();
    }

    private void forgetIfDirect(PendingRequest pending) {
        if (pending.isDirect() && pending.hint != null) leaders.forget(pending.hint);
    }

    /// `contact`: [NodeId#NONE] if the frame has come over a link.
    void received(FramePacker.ReceivedFrame frame, NodeId contact, long now) {
        if (!isOn || frame.node().isNone()) return;
        links.heard(frame.node(), contact, frame.lamport(), now);
        for (LeaderHint hint : frame.hints()) leaders.add(hint);
    }

    /// The open attempt has had its time. Returns whether its connection was given up, because
    /// nothing else has come from that node either.
    boolean timedOut(PendingRequest pending, long now) {
        if (!isOn) return false;
        forgetIfDirect(pending);
        if (links.wasHeardAfter(pending.contact, pending.attemptLamport())) return false;
        failed(pending.contact, now);
        return true;
    }

    /// The contact or link has ended. Its node is tried again only if new hints name it, so nobody
    /// keeps connecting to a dead one.
    void failed(NodeId connection, long now) {
        links.failed(connection, now).forEach(leaders::forgetLeader);
    }

    void linkOpened(NodeId link) {
        links.opened(link);
    }

    void loginRefused(NodeId link) {
        links.loginRefused(link);
    }

    List<LinkChange> drainLinkChanges() {
        return links.drainChanges();
    }
}
