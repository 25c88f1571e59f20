package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.Unchecked;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/// Repeats an operation on a thread of its own, with the numbers from 0, until it is stopped or the
/// operation fails.
final class Load implements AutoCloseable {
    private final AtomicInteger completed = new AtomicInteger();
    private final CompletableFuture<Integer> end;
    private volatile boolean isStopped;

    Load(int pauseMillis, IntConsumer operation) {
        end = LiveFixture.inBackground(() -> run(pauseMillis, operation));
    }

    private int run(int pauseMillis, IntConsumer operation) {
        do {
            operation.accept(completed.get());
            completed.incrementAndGet();
            LiveFixture.letPass(pauseMillis);
        } while (!isStopped);
        return completed.get();
    }

    int completed() {
        return completed.get();
    }

    /// Waits until so many further operations have succeeded.
    void awaitMore(int operations) {
        int wanted = completed() + operations;
        within(
                120,
                () -> {
                    requireNoFailure();
                    assertThat(completed())
                            .as("completed operations")
                            .isGreaterThanOrEqualTo(wanted);
                });
    }

    /// Its exception is no [AssertionError], so it ends a wait of `Retries`.
    void requireNoFailure() {
        if (end.isDone()) end.join();
    }

    Throwable awaitFailure() {
        return assertThat(end)
                .failsWithin(Duration.ofMinutes(2))
                .withThrowableOfType(ExecutionException.class)
                .havingCause()
                .actual();
    }

    /// Lets the current operation end, and returns how many there were. None may have failed.
    int stop() {
        close();
        return Unchecked.get(end::get);
    }

    @Override
    public void close() {
        isStopped = true;
    }
}
