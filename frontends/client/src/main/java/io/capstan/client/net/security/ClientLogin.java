package io.capstan.client.net.security;

import com.ongres.scram.client.ScramClient;
import com.ongres.scram.common.ScramMechanism;
import com.ongres.scram.common.StringPreparation;
import com.ongres.scram.common.exception.ScramException;
import com.ongres.scram.common.util.TlsServerEndpoint;
import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/// The client's side of one login on the native port.
///
/// | with | client | node |
/// | --- | --- | --- |
/// | a certificate | [SessionSecret] | an empty message |
/// | a node's certificate | [SessionSecret], user | an empty message |
/// | a password | [SessionSecret], user, SCRAM's client-first | server-first |
/// | | client-final | server-final |
public final class ClientLogin {
    private final Credentials credentials;
    private final SessionSecret secret;
    private final SSLEngine engine;
    private @Nullable ScramClient scram;
    private boolean proofSent;

    public ClientLogin(Credentials credentials, SessionSecret secret, String host, int port) {
        this.credentials = credentials;
        this.secret = secret;
        engine = credentials.engineFor(host, port);
    }

    public SSLEngine engine() {
        return engine;
    }

    /// The message that follows the TLS handshake.
    public Bytes firstMessage() throws SSLPeerUnverifiedException {
        if (credentials.isOfNode())
            return new WireWriter().raw(secret.value()).text(credentials.user()).take();
        if (credentials.password().isEmpty()) return secret.value();
        var node = (X509Certificate) engine.getSession().getPeerCertificates()[0];
        scram =
                ScramClient.builder()
                        .advertisedMechanisms(
                                List.of(
                                        Passwords.MECHANISM.getName(),
                                        ScramMechanism.SCRAM_SHA_256_PLUS.getName()))
                        .username("*")
                        .password(credentials.password().get().toCharArray())
                        .stringPreparation(StringPreparation.POSTGRESQL_PREPARATION)
                        .channelBinding(
                                TlsServerEndpoint.TLS_SERVER_END_POINT,
                                Passwords.channelBinding(node))
                        .build();
        return new WireWriter()
                .raw(secret.value())
                .text(credentials.user())
                .text(scram.clientFirstMessage().toString())
                .take();
    }

    /// The reply to the node's message; empty if the login is complete.
    public Optional<Bytes> reply(Bytes message) {
        if (scram == null) return Optional.empty();
        try {
            if (proofSent) {
                scram.serverFinalMessage(message.utf8());
                return Optional.empty();
            }
            scram.serverFirstMessage(message.utf8());
            proofSent = true;
            return Optional.of(Bytes.utf8(scram.clientFinalMessage().toString()));
        } catch (ScramException e) {
            throw new CredentialsException(
                    "the node has not proved that it knows the user; check its address", e);
        }
    }
}
