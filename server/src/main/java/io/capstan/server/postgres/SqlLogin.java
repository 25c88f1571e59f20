package io.capstan.server.postgres;

import io.capstan.gateway.session.LoginStep;
import io.capstan.gateway.session.User;
import io.capstan.server.port.ConnectionRefused;
import io.capstan.server.security.Logins;
import io.capstan.server.security.Peer;
import java.net.SocketAddress;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/// The login of one client of a secure node's SQL port.
record SqlLogin(Logins logins, String claimedName) {
    LoginStep start(SocketAddress address, Optional<SSLSession> session) {
        try {
            Peer peer =
                    Peer.of(
                            "sql",
                            address,
                            session,
                            "connect with sslmode=verify-full and its ca.crt as sslrootcert, or"
                                    + " with --certs");
            String user = logins.byCertificate(peer);
            return user.equals(claimedName)
                    ? new LoginStep.Accepted(new User(user))
                    : new LoginStep.Refused(
                            "the certificate belongs to " + user + "; connect as that user");
        } catch (ConnectionRefused refused) {
            return new LoginStep.Refused(refused.getMessage());
        }
    }
}
