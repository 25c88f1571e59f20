package io.capstan.server;

import static io.capstan.server.port.Races.require;
import static io.capstan.server.port.Races.together;

import java.util.concurrent.atomic.AtomicInteger;

/// What the host's loop shares with the threads that call the host.
public final class HostRaces {
    private HostRaces() {}

    public static void noCallRunsBesideATurnOrAfterTheEnd() throws InterruptedException {
        var failures = new AtomicInteger();
        var ownership = new HostOwnership(_ -> failures.incrementAndGet());
        var users = new AtomicInteger();
        Runnable turn =
                () -> {
                    useAlone(users);
                    require(ownership.tryCall(() -> true) == null, "no call inside a turn");
                };
        Runnable caller =
                () -> {
                    for (int calls = 0; calls < 2; calls++)
                        ownership.tryCall(() -> useAlone(users));
                };
        Runnable loop =
                () -> {
                    ownership.run(turn);
                    ownership.end();
                    require(users.incrementAndGet() == 1, "the store closes beside no call");
                };
        together(loop, caller, caller);
        require(failures.get() == 0, "one user at a time");
    }

    private static int useAlone(AtomicInteger users) {
        require(users.incrementAndGet() == 1, "alone");
        return users.decrementAndGet();
    }
}
