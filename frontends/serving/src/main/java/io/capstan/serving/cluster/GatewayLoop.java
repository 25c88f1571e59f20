package io.capstan.serving.cluster;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import java.time.Duration;
import java.util.function.Supplier;

/// The thread on which a gateway runs, with its clocks and random numbers.
public interface GatewayLoop {
    long monotonicNanos();

    long wallMillis();

    /// Unpredictable, unless it is simulated; good for secrets and tokens.
    long randomLong();

    /// Runs the task after the caller has returned, and before the loop sleeps.
    void execute(Runnable task);

    /// Runs the task after the delay. Running the result cancels it.
    Runnable schedule(Duration delay, Runnable task);

    /// Computes on another thread, and gives the result on the loop. `work` must not touch anything
    /// that the loop changes. It fails with [NodeBusy] if too much work waits.
    <T> Promise<T> offload(Supplier<T> work);

    default Promise<Nothing> pause(Duration time) {
        Promise<Nothing> over = new Promise<>();
        var _ = schedule(time, () -> over.complete(Nothing.NOTHING));
        return over;
    }

    /// Logs a loss that no client can be told of.
    void warn(String message);

    /// Logs an exception that shows a defect in Capstan. A simulation fails.
    void reportDefect(Throwable defect);
}
