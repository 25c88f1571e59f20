package io.capstan.acceptance.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Waits for something that a real cluster does in its own time.
final class Conditions {
    private Conditions() {}

    static void await(String what, BooleanSupplier condition) {
        long untilNanos = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("waiting until %s", what).isLessThan(untilNanos);
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }
}
