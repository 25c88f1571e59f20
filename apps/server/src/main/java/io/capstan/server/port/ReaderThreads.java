package io.capstan.server.port;

import io.capstan.core.catalog.Job;
import io.capstan.core.request.Result;
import io.capstan.kernel.port.Readers;
import io.capstan.kernel.port.RowProgramRunner;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// The port [Readers] on a pool of threads, one for each core, and another pool for jobs that wait
/// for the disk. Large jobs share one further thread.
///
/// Jobs start in the order in which they would end if each had a thread at once. So the first part
/// of a scan overtakes the long parts of others, but none waits for ever. The node limits their
/// number.
public final class ReaderThreads implements Readers, AutoCloseable {
    /// A part of this many rows takes some milliseconds, and its round trip a tenth of one.
    private static final int MAX_PART_ROWS = 65_536;

    private static final long NANOS_PER_ROW = 500;

    /// A fast disk needs about this many reads at once.
    private static final int DISK_THREADS = 32;

    /// Gets the results, on the reader's thread.
    @FunctionalInterface
    public interface Listener {
        void readFinished(long ticket, Result result);
    }

    private record Task(long dueNanos, Runnable work) implements Runnable, Comparable<Task> {
        @Override
        public void run() {
            work.run();
        }

        @Override
        public int compareTo(Task other) {
            return Long.signum(dueNanos - other.dueNanos);
        }
    }

    private final RowProgramRunner programs;
    private final Listener listener;
    private final ThreadPoolExecutor pool;
    private final ThreadPoolExecutor largePool;
    private final ThreadPoolExecutor diskPool =
            new ThreadPoolExecutor(
                    DISK_THREADS,
                    DISK_THREADS,
                    1,
                    TimeUnit.MINUTES,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().name("capstan-fetch").daemon().factory());

    /// Each thread runs `onStart` first.
    public ReaderThreads(RowProgramRunner programs, Runnable onStart, Listener listener) {
        this.programs = programs;
        this.listener = listener;
        diskPool.allowCoreThreadTimeOut(true);
        pool = poolOf(Runtime.getRuntime().availableProcessors(), onStart);
        largePool = poolOf(1, onStart);
    }

    private static ThreadPoolExecutor poolOf(int threads, Runnable onStart) {
        return new ThreadPoolExecutor(
                threads,
                threads,
                0,
                TimeUnit.SECONDS,
                new PriorityBlockingQueue<>(),
                work ->
                        Thread.ofPlatform()
                                .name("capstan-reader")
                                .daemon()
                                .unstarted(() -> {
                                    onStart.run();
                                    work.run();
                                }));
    }

    @Override
    public void start(long ticket, Job job) {
        long dueNanos =
                System.nanoTime() + Math.min(job.maxExamined(), MAX_PART_ROWS) * NANOS_PER_ROW;
        ThreadPoolExecutor usual = job.waitsForDisk() ? diskPool : pool;
        Runnable work =
                () ->
                        listener.readFinished(
                                ticket, job.run(programs, MAX_PART_ROWS, System::nanoTime));
        (job.isLarge() ? largePool : usual).execute(new Task(dueNanos, work));
    }

    /// Waits for the running jobs. The store closes the snapshots of the others.
    @Override
    public void close() {
        List<ThreadPoolExecutor> all = List.of(pool, diskPool, largePool);
        all.forEach(each -> each.getQueue().clear());
        all.forEach(ThreadPoolExecutor::close);
    }
}
