package io.capstan.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class HostOwnershipTest {
    private final HostOwnership ownership = new HostOwnership(_ -> {}, Duration.ofMinutes(1));
    private final CompletableFuture<Boolean> otherIsAnswered = new CompletableFuture<>();

    @Test
    void afterALongCallACallerWaitsForTheRunningOne() {
        makeLongCall();
        assertThat(ownership.tryCall(this::letAnotherThreadCall)).isTrue();
        assertThat(otherIsAnswered.join()).isTrue();
    }

    @Test
    void withoutALongCallItDoesNotWait() {
        assertThat(ownership.tryCall(this::letAnotherThreadCall)).isTrue();
        assertThat(otherIsAnswered.join()).isFalse();
    }

    @Test
    void itDoesNotWaitForATurn() {
        makeLongCall();
        makeLongCall();
        ownership.run(this::letAnotherThreadCall);
        assertThat(otherIsAnswered.join()).isFalse();
    }

    private void makeLongCall() {
        long endNanos = System.nanoTime() + 100_000;
        var _ =
                ownership.tryCall(() -> {
                    do LockSupport.parkNanos(100_000);
                    while (System.nanoTime() - endNanos < 0);
                    return true;
                });
    }

    /// Returns once the other thread waits or has ended.
    private boolean letAnotherThreadCall() {
        Thread other =
                Thread.ofPlatform()
                        .start(() ->
                                otherIsAnswered.complete(ownership.tryCall(() -> true) != null));
        while (other.isAlive() && other.getState() != Thread.State.TIMED_WAITING)
            Thread.onSpinWait();
        return true;
    }
}
