package io.capstan.sqlsim.process;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A thread that runs only while the simulator's thread waits for it.
///
/// Invariant: exactly one of the two runs, so they share all state without locks and the order of
/// their steps depends on the seed alone.
final class SimulatedThread {
    /// Real time. A step that takes longer waits for something that the simulator does not know,
    /// and ends the campaign.
    private static final Duration MAX_STEP_TIME = Duration.ofMinutes(2);

    /// Unwinds a thread whose process has ended. It is an error, so that no handler continues.
    static final class Killed extends Error {
        Killed() {
            super(null, null, false, false);
        }
    }

    private final Semaphore mayRun = new Semaphore(0);
    private final Semaphore hasPaused = new Semaphore(0);
    private final Thread thread;
    private boolean killed;
    private boolean ended;
    private long waitsUntilStall;
    private long stallNanos;

    /// The work begins at the first [#resume]. `then` runs however it ends, and must not wait.
    SimulatedThread(Runnable work, Consumer<Throwable> onFailure, Runnable then) {
        thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("capstan-simulated")
                        .start(() -> run(work, onFailure, then));
    }

    private void run(Runnable work, Consumer<Throwable> onFailure, Runnable then) {
        try {
            mayRun.acquireUninterruptibly();
            if (!killed) work.run();
        } catch (RuntimeException | Error failure) {
            if (!killed) onFailure.accept(failure);
        } finally {
            then.run();
            ended = true;
            hasPaused.release();
        }
    }

    /// On the simulator's thread: lets this one run until it pauses or ends.
    void resume() {
        if (ended) return;
        mayRun.release();
        try {
            if (hasPaused.tryAcquire(MAX_STEP_TIME.toSeconds(), TimeUnit.SECONDS)) return;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        throw new IllegalStateException(
                "a simulated thread does not return from "
                        + Arrays.toString(thread.getStackTrace()));
    }

    /// On this thread: returns at the next [#resume].
    void pause() {
        if (killed) throw new Killed();
        hasPaused.release();
        mayRun.acquireUninterruptibly();
        if (killed) throw new Killed();
    }

    /// From now on every pause throws.
    void markKilled() {
        killed = true;
    }

    void planStall(int waits, long nanos) {
        waitsUntilStall = waits;
        stallNanos = nanos;
    }

    /// How late the wait that begins now is planned to end.
    long nextStallNanos() {
        return waitsUntilStall-- == 0 ? stallNanos : 0;
    }

    boolean hasEnded() {
        return ended;
    }
}
