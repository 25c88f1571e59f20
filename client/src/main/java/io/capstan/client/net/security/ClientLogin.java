package io.capstan.client.net.security;

import io.capstan.core.Bytes;
import java.util.Optional;
import javax.net.ssl.SSLEngine;

/// The client's side of one login on the native port. It sends its [SessionSecret], and the node
/// confirms that it accepts the client's certificate.
public final class ClientLogin {
    private final SessionSecret secret;
    private final SSLEngine engine;

    public ClientLogin(Credentials credentials, SessionSecret secret, String host, int port) {
        this.secret = secret;
        engine = credentials.engineFor(host, port);
    }

    public SSLEngine engine() {
        return engine;
    }

    /// The message that follows the TLS handshake.
    public Bytes firstMessage() {
        return secret.value();
    }

    /// The reply to the node's message; empty if the login is complete.
    public Optional<Bytes> reply(Bytes message) {
        return Optional.empty();
    }
}
