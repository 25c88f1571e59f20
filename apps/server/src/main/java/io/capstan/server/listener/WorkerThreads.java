package io.capstan.server.listener;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The threads of a [WorkerPool]: as many as its work needs, and one more.
///
/// The JDK's executors start a thread in the caller, which would make the event loop wait for the
/// system. Here the last free thread starts the next one before it begins to work. The thread that
/// was idle most briefly is woken first, so the others end after a peak.
///
/// The threads are not virtual, because those are not preempted: as many busy statements as there
/// are cores would stall all other sessions.
final class WorkerThreads {
    private static final Duration KEEP_IDLE = Duration.ofSeconds(10);

    private final ThreadFactory factory;
    private final int maxThreads;

    // Guarded by this:
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final ArrayDeque<Thread> parked = new ArrayDeque<>();
    private int threads;
    private int busy;
    private boolean closed;

    /// The caller never has more than `maxThreads` tasks unfinished.
    WorkerThreads(String name, int maxThreads) {
        this.maxThreads = maxThreads;
        factory = Thread.ofPlatform().daemon().name(name + "-", 1).factory();
        startSpare();
    }

    void execute(Runnable task) {
        Thread woken;
        synchronized (this) {
            tasks.add(task);
            woken = parked.pollLast();
        }
        LockSupport.unpark(woken);
    }

    private void work() {
        for (Runnable task = awaitTask(); task != null; task = awaitTask()) {
            startSpare();
            try {
                task.run();
            } catch (RuntimeException | Error defect) {
                Thread self = Thread.currentThread();
                self.getUncaughtExceptionHandler().uncaughtException(self, defect);
            }
            synchronized (this) {
                busy--;
            }
        }
    }

    /// Null if this thread should end.
    private @Nullable Runnable awaitTask() {
        Thread self = Thread.currentThread();
        long endNanos = System.nanoTime() + KEEP_IDLE.toNanos();
        for (boolean hasParked = false; ; hasParked = true) {
            synchronized (this) {
                if (hasParked) parked.removeLastOccurrence(self);
                if (!tasks.isEmpty()) {
                    busy++;
                    return tasks.remove();
                }
                if (closed || (System.nanoTime() - endNanos >= 0 && threads - busy > 1)) {
                    threads--;
                    return null;
                }
                parked.add(self);
            }
            var _ = Thread.interrupted();
            LockSupport.parkNanos(this, KEEP_IDLE.toNanos());
        }
    }

    private void startSpare() {
        synchronized (this) {
            if (threads > busy || threads == maxThreads) return;
            threads++;
        }
        try {
            factory.newThread(this::work).start();
        } catch (OutOfMemoryError _) {
            // The system allows no further thread. Tasks wait for those that exist.
            synchronized (this) {
                threads--;
            }
        }
    }

    synchronized void close() {
        closed = true;
        parked.forEach(LockSupport::unpark);
    }
}
