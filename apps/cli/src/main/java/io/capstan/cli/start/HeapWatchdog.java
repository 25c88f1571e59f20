package io.capstan.cli.start;

import io.capstan.cli.common.ExitCode;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Ends `capstan start` or `demo` when its heap is full, so that a supervisor can start it again.
/// Otherwise it would keep its ports open and answer nobody.
///
/// The JVM's `ExitOnOutOfMemoryError` does not fit: it would end the node for one SQL statement
/// that allocates too much, and it misses a JVM that only collects garbage without ever throwing.
final class HeapWatchdog {
    private static final Duration SAMPLE_PERIOD = Duration.ofSeconds(3);

    // With a full heap, loading classes takes minutes and allocating fails. So all that sampling
    // and exiting need exists from the start.
    private final List<GarbageCollectorMXBean> collectors = pausingCollectors();
    private final GcOverhead overhead = new GcOverhead(System.nanoTime(), pausedMillis());
    private final FileOutputStream standardError = new FileOutputStream(FileDescriptor.err);
    private final byte[] message;

    private HeapWatchdog(String command) {
        long mebibytes = Runtime.getRuntime().maxMemory() >> 20;
        message =
                ("capstan "
                                + command
                                + ": out of memory with a heap of "
                                + mebibytes
                                + " MiB; start it again with a larger one, such as"
                                + " CAPSTAN_JAVA_OPTS=-Xmx"
                                + Math.ceilDiv(2 * mebibytes, 1024)
                                + "g\n")
                        .getBytes(StandardCharsets.UTF_8);
    }

    /// Watches this process from now on. `command` begins the last message.
    static HeapWatchdog install(String command) {
        return install(command, SAMPLE_PERIOD);
    }

    static HeapWatchdog install(String command, Duration samplePeriod) {
        HeapWatchdog watchdog = new HeapWatchdog(command);
        var _ = isFromFullHeap(new OutOfMemoryError()); // its first run allocates, to link it
        Thread.setDefaultUncaughtExceptionHandler(watchdog::threadFailed);
        long nanos = samplePeriod.toNanos();
        Thread.ofPlatform().name("capstan-heap").daemon().start(() -> watchdog.watch(nanos));
        return watchdog;
    }

    /// Ends the process if a full heap caused the failure.
    void exitIfOutOfMemory(Throwable failure) {
        if (isFromFullHeap(failure)) exit();
    }

    /// Threads and direct buffers run out with the same error, and a larger heap would not help.
    private static boolean isFromFullHeap(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause())
            if (cause instanceof OutOfMemoryError
                    && String.valueOf(cause.getMessage()).startsWith("Java heap space"))
                return true;
        return false;
    }

    private void threadFailed(Thread thread, Throwable failure) {
        exitIfOutOfMemory(failure);
        System.err.print("Exception in thread \"" + thread.getName() + "\" ");
        failure.printStackTrace(System.err);
    }

    private void watch(long sampleNanos) {
        while (!overhead.isExcessive()) {
            LockSupport.parkNanos(sampleNanos);
            overhead.record(System.nanoTime(), pausedMillis(), usedShareOfHeap());
        }
        exit();
    }

    /// The beans named "Cycles" count work that runs beside the program, not pauses.
    private static List<GarbageCollectorMXBean> pausingCollectors() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().endsWith("Cycles"))
                .toList();
    }

    private long pausedMillis() {
        long millis = 0;
        for (GarbageCollectorMXBean collector : collectors) millis += collector.getCollectionTime();
        return millis;
    }

    private static double usedShareOfHeap() {
        Runtime runtime = Runtime.getRuntime();
        return (double) (runtime.totalMemory() - runtime.freeMemory()) / runtime.maxMemory();
    }

    /// Acknowledged writes are in the log, so nothing has to be closed.
    private synchronized void exit() {
        try {
            standardError.write(message);
        } catch (IOException _) {
            // Only the exit code is left to report it.
        } finally {
            Runtime.getRuntime().halt(ExitCode.FAILED);
        }
    }
}
