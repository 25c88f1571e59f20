package io.capstan.server.security;

import io.capstan.server.port.ConnectionRefused;
import io.capstan.server.port.RefusalReason;

/// Decides which user a client is, for all ports. A refusal is a [ConnectionRefused].
public final class Logins {
    Logins() {}

    /// The user that the client's certificate names.
    public String byCertificate(Peer peer) {
        return peer.certifiedName()
                .orElseThrow(() ->
                        new ConnectionRefused(
                                RefusalReason.LOGIN,
                                "the client has no certificate; create one with: capstan cert"
                                        + " create-client USER"));
    }
}
