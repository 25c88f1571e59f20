package io.capstan.acceptance;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Waits for a state that a real cluster reaches only some time after it has answered.
public final class Retries {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final long MIN_PAUSE_NANOS = 20_000_000;
    private static final long MAX_PAUSE_NANOS = 2_000_000_000;

    private Retries() {}

    /// Repeats the assertion until it holds; throws its last failure when the time is over.
    public static void eventually(Runnable assertion) {
        within(TIMEOUT.toSeconds(), assertion);
    }

    /// The same with another time. The pauses grow, so that a long wait costs little.
    public static void within(long seconds, Runnable assertion) {
        long start = System.nanoTime();
        while (true) {
            try {
                assertion.run();
                return;
            } catch (AssertionError notYet) {
                long waited = System.nanoTime() - start;
                if (waited > TimeUnit.SECONDS.toNanos(seconds)) throw notYet;
                LockSupport.parkNanos(Math.clamp(waited / 10, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS));
            }
        }
    }
}
