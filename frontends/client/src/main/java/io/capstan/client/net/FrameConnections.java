package io.capstan.client.net;

import io.capstan.client.ClientCore;
import io.capstan.client.ClientOptions;
import io.capstan.client.LinkChange;
import io.capstan.client.OutboundFrame;
import io.capstan.client.net.security.SessionSecret;
import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/// Carries the frames of a [ClientCore]: over a [connection][NodeConnection] to each contact and
/// [links][LinkConnections] to leaders, or over a [NodeLink]. Used only on the client's loop.
final class FrameConnections implements NodeConnection.Listener, LinkConnections.Listener {

    /// Temporary ids of the contacts, used until a node sends its own; far from the ids of real
    /// nodes.
    private static final long FIRST_CONTACT = 1L << 60;

    private final ClientCore core;
    private final boolean isDirect;
    private final LongSupplier clock;
    private final Runnable onInput;
    private final TreeMap<NodeId, ContactConnection> connections = new TreeMap<>();
    private final Set<NodeId> failedContacts = new TreeSet<>();
    private Optional<LinkConnections> links = Optional.empty();
    private boolean closed;

    /// `onInput` runs after the session has learned something. Call [#dial] or [#link] next.
    FrameConnections(
            SessionSecret secret,
            int contacts,
            Randomness random,
            ClientOptions options,
            boolean isDirect,
            LongSupplier clock,
            Runnable onInput) {
        List<NodeId> ids =
                IntStream.range(0, contacts).mapToObj(FrameConnections::contactId).toList();
        core = new ClientCore(secret.endpoint(), secret.clientId(), ids, random, options, isDirect);
        this.isDirect = isDirect;
        this.clock = clock;
        this.onInput = onInput;
    }

    static NodeId contactId(int index) {
        return new NodeId(FIRST_CONTACT + index);
    }

    static int contactIndex(NodeId contact) {
        return (int) (contact.value() - FIRST_CONTACT);
    }

    void dial(NodeDialer dialer, List<Address> contacts) {
        for (int i = 0; i < contacts.size(); i++)
            connections.put(contactId(i), dialer.toContact(contactId(i), contacts.get(i), this));
        if (isDirect) links = Optional.of(new LinkConnections(dialer, this));
    }

    void link(NodeLink node, NodeId endpoint) {
        connections.put(contactId(0), new LocalConnection(node, endpoint));
        node.connect(endpoint, frame -> received(contactId(0), frame));
    }

    ClientCore core() {
        return core;
    }

    Optional<Address> addressOfLink(NodeId link) {
        return links.flatMap(all -> all.address(link));
    }

    /// Sends what the session has queued, and opens and closes the links that it wants.
    void send() {
        for (OutboundFrame outgoing : core.drainFrames()) {
            ContactConnection contact = connections.get(outgoing.to());
            if (contact != null) contact.send(outgoing.frame());
            else links.orElseThrow().send(outgoing.to(), outgoing.frame());
        }
        for (LinkChange change : core.drainLinkChanges())
            if (!closed) links.orElseThrow().apply(change);
    }

    /// A frame whose attempt is given up now must not be sent afterwards.
    void dropOutdatedFrames(long now) {
        if (core.givesUp(now))
            connections.values().stream()
                    .filter(ContactConnection::isWaiting)
                    .forEach(ContactConnection::dropWaiting);
    }

    void close() {
        closed = true;
        connections.values().forEach(ContactConnection::close);
        links.ifPresent(LinkConnections::closeAll);
    }

    @Override
    public void received(NodeId contact, Bytes frame) {
        failedContacts.remove(contact);
        core.received(contact, frame, clock.getAsLong());
        onInput.run();
    }

    @Override
    public void connectionLost(NodeId contact) {
        core.connectionLost(contact, clock.getAsLong());
        onInput.run();
    }

    @Override
    public void notConnected(NodeId contact) {
        core.notConnected(contact, clock.getAsLong());
        onInput.run();
    }

    /// One node's bad certificate must not fail requests that another node can serve.
    @Override
    public void loginRefused(NodeId contact, Refusal why) {
        failedContacts.add(contact);
        boolean isFinal =
                why.code() == ErrorCode.LOGIN_FAILED
                        || (why.code() == ErrorCode.TLS_FAILED
                                && failedContacts.size() == connections.size());
        core.loginRefused(contact, why, isFinal, clock.getAsLong());
        onInput.run();
    }

    @Override
    public void linkOpened(NodeId link) {
        core.linkOpened(link);
        onInput.run();
    }

    @Override
    public void linkFailed(NodeId link, boolean isLoginRefused) {
        core.linkFailed(link, isLoginRefused, clock.getAsLong());
        onInput.run();
    }
}
