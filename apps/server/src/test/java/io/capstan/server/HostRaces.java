package io.capstan.server;

import static io.capstan.server.port.Races.require;
import static io.capstan.server.port.Races.together;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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

    /// The end begins during the call, which few schedules of the scenario above reach.
    public static void theEndWaitsForARunningCall() throws InterruptedException {
        var ownership = new HostOwnership(_ -> {});
        var hasBegun = new Semaphore(0);
        var stepsLeft = new AtomicInteger(3);
        Supplier<@Nullable Integer> call =
                () -> {
                    hasBegun.release();
                    while (stepsLeft.get() > 0) stepsLeft.decrementAndGet();
                    return 0;
                };
        Runnable loop =
                () -> {
                    hasBegun.acquireUninterruptibly();
                    ownership.end();
                    require(stepsLeft.get() == 0, "the store closes beside no call");
                };
        together(loop, () -> ownership.tryCall(call));
    }

    private static int useAlone(AtomicInteger users) {
        require(users.incrementAndGet() == 1, "alone");
        return users.decrementAndGet();
    }
}
