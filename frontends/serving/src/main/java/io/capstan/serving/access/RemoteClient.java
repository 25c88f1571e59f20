package io.capstan.serving.access;

import io.capstan.client.Promise;
import io.capstan.serving.session.User;
import java.util.Optional;

/// The other end of one connection.
public interface RemoteClient {
    /// Its IP address.
    String address();

    int port();

    /// The `host:port` at which it has reached this node.
    String localAddress();

    /// The user that its certificate names. On a node without security it is [Users#ANYONE].
    Optional<User> certifiedUser();

    /// The whole subject of the certificate that has given [#certifiedUser], as in RFC 2253.
    default Optional<String> certifiedSubject() {
        return Optional.empty();
    }

    /// The client has logged in by [io.capstan.serving.session.ClientConnection#authenticate], so
    /// its connection no longer gives way to newer ones.
    default void proved() {}

    /// Checks a password off the loop, with the node's limit on failed logins and its audit log. It
    /// fails with the reason. A node without security accepts everybody under the given name.
    /// `NodeBusy` says that too many passwords wait to be checked; the client should then retry.
    Promise<User> logIn(String name, String password);
}
