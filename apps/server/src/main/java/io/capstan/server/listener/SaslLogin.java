package io.capstan.server.listener;

import io.capstan.core.Bytes;
import io.capstan.server.port.network.ConnectionRefused;
import io.capstan.server.security.Logins;
import io.capstan.server.security.Peer;
import io.capstan.server.security.ScramExchange;
import io.capstan.serving.session.LoginStep;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;

/// The login of one client of a secure node: by its certificate if it has one, else by password.
record SaslLogin(ClientProtocol protocol, Logins logins, String claimedName) {
    private static final String WITH_BINDING = "SCRAM-SHA-256-PLUS";
    private static final List<String> MECHANISMS = List.of(WITH_BINDING, "SCRAM-SHA-256");

    LoginStep start(SocketAddress address, Optional<SSLSession> session) {
        return orRefused(
                () -> start(Peer.of(protocol.portName(), address, session, protocol.tlsRemedy())));
    }

    private LoginStep start(Peer peer) {
        if (peer.certifiedName().isEmpty())
            return new LoginStep.Mechanisms(
                    MECHANISMS,
                    (mechanism, first) -> orRefused(() -> challenge(peer, mechanism, first)));
        String user = logins.byCertificate(peer).user();
        return user.equals(claimedName)
                ? new LoginStep.Accepted(logins.user(user))
                : new LoginStep.Refused(
                        "the certificate belongs to " + user + "; connect as that user");
    }

    private LoginStep challenge(Peer peer, String mechanism, Bytes first) {
        if (!MECHANISMS.contains(mechanism))
            return new LoginStep.Refused("unknown SASL mechanism; use one of " + MECHANISMS);
        ScramExchange exchange =
                logins.startScram(peer, claimedName, mechanism.equals(WITH_BINDING), first.utf8());
        return new LoginStep.Challenge(
                Bytes.utf8(exchange.serverFirst()),
                last -> orRefused(() -> finish(exchange, last)));
    }

    private LoginStep finish(ScramExchange exchange, Bytes last) {
        return new LoginStep.Accepted(
                logins.user(claimedName), Bytes.utf8(logins.finishScram(exchange, last.utf8())));
    }

    private static LoginStep orRefused(Supplier<LoginStep> step) {
        try {
            return step.get();
        } catch (ConnectionRefused refused) {
            return new LoginStep.Refused(refused.getMessage());
        }
    }
}
