package io.capstan.server.port.network;

import io.capstan.client.net.Address;
import io.capstan.client.net.LocalNode;
import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.RequestPort;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// The clients in a node's own process. They run on the host's loop, between its turns, and use its
/// request port. A caller of [#send] may still exchange frames, without a socket.
final class LocalClients implements LocalNode {
    private final Address address;
    private final EventLoops loops;
    private final FrameInbox inbox;
    private final RequestPort port;
    private final Map<NodeId, Consumer<Bytes>> clients = new ConcurrentHashMap<>();

    LocalClients(Address address, EventLoops loops, FrameInbox inbox, RequestPort port) {
        this.address = address;
        this.loops = loops;
        this.inbox = inbox;
        this.port = port;
    }

    @Override
    public Address address() {
        return address;
    }

    @Override
    public EventLoop loop() {
        return loops.hostLoop();
    }

    @Override
    public List<EventLoop> sessionLoops() {
        return loops.sessionLoops();
    }

    @Override
    public Optional<RequestPort> requestPort() {
        return Optional.of(port);
    }

    @Override
    public void connect(NodeId client, Consumer<Bytes> answers) {
        clients.put(client, answers);
    }

    @Override
    public void send(NodeId client, Bytes frame) {
        inbox.received(client, frame);
    }

    @Override
    public void disconnect(NodeId client) {
        clients.remove(client);
    }

    /// Passes the frame on after the host's turn. False if this is no local client.
    boolean answer(NodeId client, Bytes frame) {
        Consumer<Bytes> answers = clients.get(client);
        if (answers != null) loop().execute(() -> answers.accept(frame));
        return answers != null;
    }
}
