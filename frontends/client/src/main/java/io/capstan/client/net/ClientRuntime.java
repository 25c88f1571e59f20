package io.capstan.client.net;

import io.capstan.core.Internal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// The clocks, random numbers and event loop of a client, and the way in which its callers wait.
///
/// Applications do not need it. The simulator supplies its own, so code that waits only through
/// [#sleep] and futures from [#newFuture] runs there unchanged. All futures of a client are such.
public interface ClientRuntime {
    long monotonicNanos();

    long wallMillis();

    /// Unpredictable, unless it is simulated.
    long randomLong();

    <T> CompletableFuture<T> newFuture();

    /// Pauses the calling thread. An interrupt ends the pause and stays set.
    void sleep(Duration time);

    /// Runs the task on the loop. Throws `RejectedExecutionException` if that has ended.
    void execute(Runnable task);

    /// Like [#execute], after a delay. Running the result cancels the task.
    Runnable schedule(Duration delay, Runnable task);

    /// Runs the task after a delay on any thread, also if the loop has ended.
    void scheduleOutsideLoop(Duration delay, Runnable task);

    /// Whether the caller must not wait: it runs on the loop, or on another one of the same node.
    boolean isOnLoop();

    /// The runtime of that other loop, if the caller runs on one. Otherwise this one.
    @Internal
    default ClientRuntime ofCaller() {
        return this;
    }

    /// A loop that is just ending can accept a task and never run it. If that may have happened,
    /// this runs `instead` once the loop has ended.
    void ifLoopEnds(Runnable instead);
}
