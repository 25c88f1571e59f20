package io.capstan.serving.access;

import io.capstan.client.Promise;
import io.capstan.serving.cluster.GatewayLoop;
import io.capstan.serving.session.User;
import java.util.Optional;

/// A client of a node without security, which believes every name.
public record InsecureClient(GatewayLoop loop, String address, int port, String localAddress)
        implements RemoteClient {
    @Override
    public Optional<User> certifiedUser() {
        return Optional.of(Users.ANYONE);
    }

    @Override
    public Promise<User> logIn(String name, String password) {
        Promise<User> accepted = new Promise<>();
        loop.execute(() -> accepted.complete(new User(name)));
        return accepted;
    }
}
