package io.capstan.serving.cluster;

import io.capstan.client.Promise;
import java.util.function.Supplier;

/// The thread on which a gateway runs, with its clocks and random numbers.
public interface GatewayLoop extends JobLoop {

    long wallMillis();

    /// Unpredictable, unless it is simulated; good for secrets and tokens.
    long randomLong();

    /// Runs the task after the caller has returned, and before the loop sleeps.
    void execute(Runnable task);

    /// Computes on another thread, and gives the result on the loop. `work` must not touch anything
    /// that the loop changes. It fails with [NodeBusy] if too much work waits.
    <T> Promise<T> offload(Supplier<T> work);

    /// Logs a loss or failure that no client can be told of.
    void warn(String message);
}
