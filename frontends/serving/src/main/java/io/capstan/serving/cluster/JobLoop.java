package io.capstan.serving.cluster;

import io.capstan.client.Promise;
import java.time.Duration;

/// What a [BackgroundJob] needs of the event loop.
public interface JobLoop {
    long monotonicNanos();

    /// Runs the task after the delay. Running the result cancels it.
    Runnable schedule(Duration delay, Runnable task);

    default Promise<Promise.Nothing> pause(Duration time) {
        Promise<Promise.Nothing> over = new Promise<>();
        var _ = schedule(time, () -> over.complete(Promise.Nothing.NOTHING));
        return over;
    }

    /// Logs an exception that shows a defect in Capstan. A simulation fails.
    void reportDefect(Throwable defect);
}
