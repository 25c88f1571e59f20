package io.capstan.server.port;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Learns whether the blocks that the store's cache lacks come from the operating system's memory,
/// or from the device. No call tells that beforehand, but a thread that has read the device has
/// slept. Any thread may use it.
///
/// For example, after 128 fetches in a row without a sleep, the loop reads such blocks itself. One
/// of its reads then sleeps for 1 ms. It leaves them to other threads again, for at least 20 ms and
/// until another 128 have not slept. So it spends at most a twentieth of its time on such waits.
public final class DeviceWaits {
    public static final int FETCHES_UNTIL_TRUST = 128;
    public static final int PAUSE_FACTOR = 20;

    /// A shorter step does the loop no harm, so the system is not asked about it.
    private static final long LEAST_WAIT_NANOS = 20_000;

    private final LongSupplier sleeps;
    private final LongSupplier nanos;
    private final AtomicInteger fetchesWithoutWait = new AtomicInteger();
    private volatile long pauseEndNanos;

    /// Only Linux counts a thread's sleeps. Elsewhere every read seems to have waited.
    public DeviceWaits() {
        this(
                System.getProperty("os.name").equals("Linux")
                        ? ThreadUsage::sleeps
                        : System::nanoTime,
                System::nanoTime);
    }

    /// `sleeps` rises whenever the calling thread has slept.
    public DeviceWaits(LongSupplier sleeps, LongSupplier nanos) {
        this.sleeps = sleeps;
        this.nanos = nanos;
        pauseEndNanos = nanos.getAsLong();
    }

    public boolean areUnlikely() {
        return fetchesWithoutWait.get() >= FETCHES_UNTIL_TRUST
                && nanos.getAsLong() - pauseEndNanos >= 0;
    }

    /// Runs a read that has missed the store's cache, on a thread that may wait.
    public <T> T fetch(Supplier<T> read) {
        long before = sleeps.getAsLong();
        T result = read.get();
        if (sleeps.getAsLong() != before) fetchesWithoutWait.set(0);
        else fetchesWithoutWait.updateAndGet(count -> Math.min(FETCHES_UNTIL_TRUST, count + 1));
        return result;
    }

    /// Times the steps of one read on a thread that should not wait.
    public final class Watch {
        private final long sleepsBefore = sleeps.getAsLong();
        private long stepNanos = nanos.getAsLong();

        /// Call it after each step.
        public boolean hasWaited() {
            long now = nanos.getAsLong();
            long tookNanos = now - stepNanos;
            stepNanos = now;
            if (tookNanos < LEAST_WAIT_NANOS || sleeps.getAsLong() == sleepsBefore) return false;
            fetchesWithoutWait.set(0);
            pauseEndNanos = now + PAUSE_FACTOR * tookNanos;
            return true;
        }
    }

    @SuppressWarnings("restricted")
    private static final class ThreadUsage {
        private static final int RUSAGE_THREAD = 1;

        // The layout of `struct rusage`, in words of 64 bits.
        private static final int WORDS = 18;
        private static final int VOLUNTARY_SWITCHES_AT = 16;

        private static final MethodHandle GET_USAGE =
                Linker.nativeLinker()
                        .downcallHandle(
                                Linker.nativeLinker().defaultLookup().findOrThrow("getrusage"),
                                FunctionDescriptor.ofVoid(JAVA_INT, ADDRESS),
                                Linker.Option.critical(true));

        static long sleeps() {
            long[] usage = new long[WORDS];
            try {
                GET_USAGE.invokeExact(RUSAGE_THREAD, MemorySegment.ofArray(usage));
            } catch (Throwable e) {
                throw new IllegalStateException("cannot call getrusage", e);
            }
            return usage[VOLUNTARY_SWITCHES_AT];
        }
    }
}
