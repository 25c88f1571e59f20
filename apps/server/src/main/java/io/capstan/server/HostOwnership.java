package io.capstan.server;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets one thread at a time use a host: its loop for a turn, or any thread for a call.
///
/// Invariants
/// 1. A caller begins to wait only for another call, and only if the last one was long. It waits
///    for at most [#MAX_WAIT]. No caller comes in while another thread waits.
/// 2. No call runs inside a turn or another call, not even on the same thread.
/// 3. After a failure, which may have left any state, or after [#end], nothing runs any more.
final class HostOwnership {
    /// A call that takes longer has probably read a file. Such calls often meet. A request would
    /// wait for their end too, and then take a turn, in which further calls become requests.
    private static final long LONG_CALL_NANOS = 20_000;

    private static final Duration MAX_WAIT = Duration.ofMillis(1);

    private final ReentrantLock lock = new ReentrantLock();
    private final Consumer<Throwable> onFailure;
    private final long maxWaitNanos;
    private volatile boolean hasEnded;
    private boolean wasLastCallLong;
    private volatile boolean isWorthWaiting;

    /// `onFailure` gets what a turn or a call throws, on its thread.
    HostOwnership(Consumer<Throwable> onFailure) {
        this(onFailure, MAX_WAIT);
    }

    HostOwnership(Consumer<Throwable> onFailure, Duration maxWait) {
        this.onFailure = onFailure;
        maxWaitNanos = maxWait.toNanos();
    }

    /// For the host's loop.
    void run(Runnable work) {
        lock.lock();
        try {
            if (!hasEnded) work.run();
        } catch (Throwable failure) {
            failed(failure);
        } finally {
            lock.unlock();
        }
    }

    /// Null if the host is in use.
    <T> @Nullable T tryCall(Supplier<@Nullable T> call) {
        if (!takeForCall()) return null;
        long startNanos = System.nanoTime();
        if (wasLastCallLong) isWorthWaiting = true;
        try {
            return hasEnded ? null : call.get();
        } catch (Throwable failure) {
            failed(failure);
            return null;
        } finally {
            if (wasLastCallLong) isWorthWaiting = false;
            wasLastCallLong = System.nanoTime() - startNanos >= LONG_CALL_NANOS;
            lock.unlock();
        }
    }

    private boolean takeForCall() {
        if (lock.hasQueuedThreads() || lock.isHeldByCurrentThread()) return false;
        if (!lock.isLocked()) return lock.tryLock();
        if (!isWorthWaiting) return false;
        try {
            return lock.tryLock(maxWaitNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void failed(Throwable failure) {
        hasEnded = true;
        onFailure.accept(failure);
    }

    /// Waits for a running call, so that the store can then be closed.
    void end() {
        run(() -> hasEnded = true);
    }

    boolean hasEnded() {
        return hasEnded;
    }
}
