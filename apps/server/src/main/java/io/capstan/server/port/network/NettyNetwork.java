package io.capstan.server.port.network;

import io.capstan.client.net.Address;
import io.capstan.client.net.LocalNode;
import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestPort;
import io.capstan.core.wire.FrameCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.NodeIdentity;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Carries frames over TCP. It opens one connection per peer and priority class, when first needed
/// ([OutboundConnection]), and accepts those of peers and clients ([InboundConnection]). Clients
/// are answered over their own connection, and so are joining nodes whose address is not known yet.
///
/// Bounds
/// - [OutboundConnection#MAX_FRAMES] and [OutboundConnection#MAX_BYTES] for each peer; frames
///   beyond are dropped and counted.
/// - [ConnectionLimits] for accepted connections: their number, timeouts and bytes.
/// - While the inbox is full, connections that bring more frames are not read.
public final class NettyNetwork implements FrameInbox.Reader, AutoCloseable {
    /// The name of this port in metrics and log.
    private static final String PORT = "native";

    /// A connection whose reading can be paused.
    interface PausableConnection {
        /// Called on the connection's thread.
        void pauseReading();

        /// Called on any thread.
        void resumeReading();
    }

    private record PeerAndClass(NodeId peer, Priority priority)
            implements Comparable<PeerAndClass> {
        @Override
        public int compareTo(PeerAndClass other) {
            int byNode = peer.compareTo(other.peer);
            return byNode != 0 ? byNode : priority.compareTo(other.priority);
        }
    }

    private final EventLoops loops;
    private final Map<NodeId, InetSocketAddress> addresses = new ConcurrentSkipListMap<>();
    private final Map<PeerAndClass, InboundConnection> inboundOfPeers =
            new ConcurrentSkipListMap<>();
    private final Map<PeerAndClass, OutboundConnection> outbound = new ConcurrentSkipListMap<>();
    private final Map<NodeId, InboundConnection> connectionsBySender =
            new ConcurrentSkipListMap<>();
    private final Set<InboundConnection> accepted = ConcurrentHashMap.newKeySet();
    private final Set<PausableConnection> paused = ConcurrentHashMap.newKeySet();
    private final AtomicLong dropped = new AtomicLong();
    private final InboundConnections inboundConnections;
    private final RefusalListener refusals;
    private final PortSecurity security;
    private final AddressProbes probes;
    private @Nullable FrameInbox inbox;
    private @Nullable Channel listener;
    private volatile @Nullable LocalClients localClients;
    private volatile @Nullable NodeIdentity identity;

    /// `refusals` is notified of refused connections.
    public NettyNetwork(EventLoops loops, ConnectionLimits bounds, RefusalListener refusals) {
        this(loops, bounds, refusals, PortSecurity.NONE);
    }

    public NettyNetwork(
            EventLoops loops,
            ConnectionLimits bounds,
            RefusalListener refusals,
            PortSecurity security) {
        this.security = security;
        this.loops = loops;
        this.inboundConnections = new InboundConnections(bounds);
        this.refusals = refusals;
        probes = new AddressProbes(loops.transport(), security, this::probeAnswered);
    }

    /// Starts to accept connections; their frames go to `into`. Returns the port, which the system
    /// chooses if `at` has port 0. Throws a [io.capstan.server.port.PortFailure] if the address
    /// cannot be bound.
    public int listen(InetSocketAddress at, FrameInbox into) {
        inbox = into;
        int answerBytes = inboundConnections.bounds().answerBytes();
        listener =
                new ListeningSocket(
                                loops.transport(),
                                loops.connections(),
                                ListeningSocket.CLIENT_BACKLOG,
                                this::accept)
                        .connectionOption(
                                ChannelOption.WRITE_BUFFER_WATER_MARK,
                                new WriteBufferWaterMark(answerBytes / 2, answerBytes))
                        .bind(at, "");
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    /// Starts to accept clients in this process, which know the node as `address`. Called once.
    public LocalNode listenLocally(Address address, FrameInbox into, RequestPort port) {
        LocalClients clients = new LocalClients(address, loops, into, port);
        localClients = clients;
        return clients;
    }

    /// From now on clients can have this identity confirmed.
    public void setIdentity(NodeIdentity own) {
        identity = own;
    }

    void requireIdentity(NodeIdentity expected) {
        if (identity == null)
            throw new ConnectionRefused(RefusalReason.STARTING, "the node is starting; retry");
        if (!expected.equals(identity))
            throw new ConnectionRefused(
                    RefusalReason.MISDIRECTED,
                    "a client expects node "
                            + expected.node()
                            + " of cluster "
                            + expected.cluster()
                            + " at this address; check that node's setting advertise");
    }

    private void accept(SocketChannel made) {
        InboundConnection inbound =
                new InboundConnection(this, inboundConnections, made, security.accepted(made));
        accepted.add(inbound);
        made.pipeline().addLast(inbound);
    }

    /// The number of open accepted connections.
    public int connections() {
        return inboundConnections.open();
    }

    /// Bytes received of incomplete frames; approximate while connections are being read.
    long partialFrameBytes() {
        return inboundConnections.partialFrameBytes();
    }

    /// Bytes of answers that clients have not taken yet.
    long answerBytes() {
        return inboundConnections.answerBytes();
    }

    /// Whether the node's address is known, as it is for members of the cluster.
    boolean isPeer(NodeId node) {
        return addresses.containsKey(node);
    }

    /// Sets the node's address; closes connections to an earlier one.
    public void setAddress(NodeId node, InetSocketAddress address) {
        InetSocketAddress before = addresses.put(node, address);
        if (before == null || before.equals(address)) return;
        for (Priority priority : Priority.values()) {
            OutboundConnection old = outbound.remove(new PeerAndClass(node, priority));
            if (old != null) old.close();
        }
    }

    /// Frames dropped because a peer or client did not take them in time.
    public long dropped() {
        return dropped.get();
    }

    /// See [io.capstan.core.port.Network#reconnect].
    public void reconnect(NodeId to, Priority priority) {
        OutboundConnection connection = outbound.get(new PeerAndClass(to, priority));
        if (connection != null) connection.abort();
    }

    /// See [io.capstan.core.port.Network#partialFrameBytes].
    public long partialFrameBytes(NodeId from, Priority priority) {
        InboundConnection connection = inboundOfPeers.get(new PeerAndClass(from, priority));
        return connection == null ? 0 : connection.partialFrameBytes();
    }

    /// The node sends the frames of this class over this connection now.
    void peerConnected(NodeId peer, Priority priority, InboundConnection connection) {
        inboundOfPeers.put(new PeerAndClass(peer, priority), connection);
    }

    /// See [io.capstan.core.port.Network#send].
    public void send(NodeId to, Priority priority, Bytes frame) {
        InetSocketAddress address = to.isClient() ? null : addresses.get(to);
        if (address == null) {
            answer(to, frame);
            return;
        }
        outbound.computeIfAbsent(new PeerAndClass(to, priority), lane -> newOutbound(lane, address))
                .send(frame);
    }

    /// See [io.capstan.core.port.Network#sendToAddress].
    public void sendToAddress(InetSocketAddress address, Bytes frame) {
        probes.send(address, frame);
    }

    /// See [io.capstan.core.port.Network#setReading].
    public void setReading(NodeId client, boolean reads) {
        InboundConnection connection = connectionsBySender.get(client);
        if (connection != null) connection.setHeldBack(!reads);
    }

    private void probeAnswered(SocketAddress peer, Bytes frame) {
        Optional<NodeId> from = senderUnlessRefused(peer, frame);
        if (from.isPresent() && inbox != null) inbox.received(from.get(), frame);
    }

    private OutboundConnection newOutbound(PeerAndClass lane, InetSocketAddress address) {
        EventLoop loop =
                lane.priority == Priority.LIVENESS
                        ? loops.transport().liveness().next()
                        : loops.connections().next();
        return new OutboundConnection(
                loops.transport(), security, loop, address, dropped, this::receivedBack);
    }

    private void answer(NodeId caller, Bytes frame) {
        LocalClients local = localClients;
        if (local != null && local.answer(caller, frame)) return;
        InboundConnection connection = connectionsBySender.get(caller);
        if (connection == null || !connection.sendAnswer(frame)) dropped.incrementAndGet();
    }

    /// A client may have reached this node under two addresses. Its answers take the connection
    /// that it used last, so that neither depends on the other staying open.
    void senderIdentified(NodeId caller, InboundConnection connection) {
        InboundConnection before = connectionsBySender.put(caller, connection);
        if (caller.isClient() && before != null && !before.equals(connection)) before.superseded();
    }

    /// The host refused a frame of this sender: notifies the sender, if it is connected.
    public void reportRefusedFrame(NodeId sender, String why) {
        InboundConnection connection = connectionsBySender.get(sender);
        if (connection != null) connection.reportRefusedFrame(why);
    }

    /// A frame that came back over an outbound connection: from a peer that does not know this
    /// node's address, or that refuses this node.
    private void receivedBack(PausableConnection connection, SocketAddress peer, Bytes frame) {
        senderUnlessRefused(peer, frame).ifPresent(from -> received(connection, from, frame));
    }

    private Optional<NodeId> senderUnlessRefused(SocketAddress peer, Bytes frame) {
        Optional<Refusal> refused = FrameDecoder.refusalNotice(frame);
        if (refused.isPresent()) {
            refusals.refusedBy(peer, refused.get());
            return Optional.empty();
        }
        NodeId from = FrameCodec.sender(frame);
        if (from.isNone() || from.isClient())
            throw new MalformedDataException("a peer identifies itself as " + from);
        return Optional.of(from);
    }

    void received(PausableConnection connection, NodeId from, Bytes frame) {
        if (inbox == null || inbox.received(from, frame)) return;
        paused.add(connection);
        connection.pauseReading();
        if (inbox.hasRoom()) resume(connection);
    }

    private void resume(PausableConnection connection) {
        if (paused.remove(connection)) connection.resumeReading();
    }

    @Override
    public void resumeReading() {
        for (PausableConnection connection : Set.copyOf(paused)) resume(connection);
    }

    void reportRefusal(SocketAddress from, RefusalReason why, String words) {
        refusals.refused(PORT, from, why, words);
    }

    void closed(InboundConnection connection) {
        accepted.remove(connection);
        paused.remove(connection);
        connectionsBySender.remove(connection.sender(), connection);
        for (Priority priority : Priority.values())
            inboundOfPeers.remove(new PeerAndClass(connection.sender(), priority), connection);
    }

    /// Does not wait, and leaves the connections open.
    public void stopListening() {
        if (listener == null) return;
        var _ = listener.close();
    }

    /// Stops accepting and closes every connection.
    @Override
    public void close() {
        if (listener != null) listener.close().awaitUninterruptibly();
        accepted.forEach(InboundConnection::closeNow);
        outbound.values().forEach(OutboundConnection::close);
    }
}
