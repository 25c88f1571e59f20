package io.capstan.serving.access;

import io.capstan.serving.session.User;
import java.util.Optional;
import java.util.function.Consumer;

/// The other end of one connection.
public interface RemoteClient {
    /// Its IP address.
    String address();

    /// The `host:port` at which it has reached this node.
    String localAddress();

    /// The user that its certificate names. On a node without security it is [Users#ANYONE].
    Optional<User> certifiedUser();

    /// Checks a password off the loop, with the node's limit on failed logins and its audit log.
    /// `refused` gets the reason. A node without security accepts everybody under the given name.
    /// `busy` runs if too many passwords wait to be checked; the client should then retry.
    void logIn(
            String name,
            String password,
            Consumer<User> accepted,
            Consumer<String> refused,
            Runnable busy);
}
