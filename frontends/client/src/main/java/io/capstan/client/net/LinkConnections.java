package io.capstan.client.net;

import io.capstan.client.LinkChange;
import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The sockets of a session's [links][LinkChange]. Used only on the client's event loop.
///
/// Unlike a contact's connection, a link is opened once. No frame waits for it, and after its end
/// nothing more is reported of it, because another link to the same node may have begun.
final class LinkConnections {
    interface Listener {
        void received(NodeId link, Bytes frame);

        void linkOpened(NodeId link);

        void linkFailed(NodeId link, boolean isLoginRefused);
    }

    private final NodeDialer dialer;
    private final Listener listener;
    private final Map<NodeId, Link> links = new HashMap<>();

    /// One for each member of the cluster that was reached. A receipt may ask after the link's end.
    private final Map<NodeId, Address> addresses = new ConcurrentHashMap<>();

    LinkConnections(NodeDialer dialer, Listener listener) {
        this.dialer = dialer;
        this.listener = listener;
    }

    void apply(LinkChange change) {
        switch (change) {
            case LinkChange.Open open -> open(open);
            case LinkChange.Close close -> close(close.link());
        }
    }

    private void open(LinkChange.Open wanted) {
        NodeId id = wanted.expected().node();
        Address address;
        try {
            address = Address.parse(wanted.address());
        } catch (IllegalArgumentException unusable) {
            listener.linkFailed(id, false);
            return;
        }
        Link link = new Link(address);
        link.connection = dialer.toLearned(wanted.expected(), address, link);
        links.put(id, link);
        link.connection.open();
    }

    /// If the link has ended, the frame is dropped; the session knows that its requests are lost.
    void send(NodeId id, Bytes frame) {
        Link link = links.get(id);
        if (link != null && link.connection != null) link.connection.send(frame);
    }

    /// From any thread.
    Optional<Address> address(NodeId link) {
        return Optional.ofNullable(addresses.get(link));
    }

    private void close(NodeId id) {
        Link link = links.remove(id);
        if (link != null) link.close();
    }

    void closeAll() {
        links.values().forEach(Link::close);
        links.clear();
    }

    private final class Link implements NodeConnection.Listener {
        private final Address address;

        /// Null after its end.
        private @Nullable NodeConnection connection;

        Link(Address address) {
            this.address = address;
        }

        @Override
        public void connected(NodeId id) {
            if (connection == null) return;
            addresses.put(id, address);
            listener.linkOpened(id);
        }

        @Override
        public void received(NodeId id, Bytes frame) {
            if (connection != null) listener.received(id, frame);
        }

        @Override
        public void connectionLost(NodeId id) {
            failed(id, false);
        }

        @Override
        public void notConnected(NodeId id) {
            failed(id, false);
        }

        @Override
        public void loginRefused(NodeId id, Refusal why) {
            failed(id, why.code() == ErrorCode.LOGIN_FAILED);
        }

        private void failed(NodeId id, boolean isLoginRefused) {
            if (connection == null) return;
            close();
            listener.linkFailed(id, isLoginRefused);
        }

        void close() {
            NodeConnection ended = connection;
            connection = null;
            if (ended != null) ended.close();
        }
    }
}
