package io.capstan.acceptance;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Waits for a state that a real cluster reaches only some time after it has answered.
public final class Retries {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    private Retries() {}

    /// Repeats the assertion until it holds; throws its last failure when the time is over.
    public static void eventually(Runnable assertion) {
        long until = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                assertion.run();
                return;
            } catch (AssertionError notYet) {
                if (System.nanoTime() > until) throw notYet;
                LockSupport.parkNanos(20_000_000);
            }
        }
    }
}
