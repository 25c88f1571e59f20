package io.capstan.serving.access;

import io.capstan.serving.cluster.GatewayLoop;
import io.capstan.serving.session.User;
import java.util.Optional;
import java.util.function.Consumer;

/// A client of a node without security, which believes every name.
public record InsecureClient(GatewayLoop loop, String address, String localAddress)
        implements RemoteClient {
    @Override
    public Optional<User> certifiedUser() {
        return Optional.of(Users.ANYONE);
    }

    @Override
    public void logIn(
            String name,
            String password,
            Consumer<User> accepted,
            Consumer<String> refused,
            Runnable busy) {
        loop.execute(() -> accepted.accept(new User(name)));
    }
}
