package io.capstan.client.net;

import io.capstan.client.net.security.ClientLogin;
import io.capstan.client.net.security.Credentials;
import io.capstan.client.net.security.SessionSecret;
import io.capstan.core.id.NodeId;
import io.capstan.core.wire.NodeIdentity;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoop;
import java.util.Optional;
import java.util.function.Supplier;

/// Creates the connections of one session. Given and learned addresses get the same TLS checks and
/// the same login.
record NodeDialer(
        Bootstrap common, EventLoop loop, SessionSecret secret, Optional<Credentials> credentials) {
    NodeConnection toContact(NodeId contact, Address address, NodeConnection.Listener listener) {
        return new NodeConnection(contact, common, loop, address, listener, logins(address), null);
    }

    NodeConnection toLearned(
            NodeIdentity expected, Address address, NodeConnection.Listener listener) {
        return new NodeConnection(
                expected.node(), common, loop, address, listener, logins(address), expected);
    }

    private Supplier<Optional<ClientLogin>> logins(Address address) {
        return () ->
                credentials.map(
                        given -> new ClientLogin(given, secret, address.host(), address.port()));
    }
}
