package io.capstan.server.port;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Learns whether the loop should itself read the blocks that the store's cache lacks. Leaving a
/// read to another thread costs the loop about half as much time as a read of a fast device, and
/// far more than a block that the operating system holds. No call tells beforehand which it will
/// be, but a thread that has read the device has slept. Any thread may use it.
///
/// The device counts as **fast** until most of the latest waits were long. A single one proves
/// little, because a thread that wakes may have to wait for a processor too.
///
/// | device | the loop reads files | it pauses, [#PAUSE_FACTOR] times as long as it has waited |
/// | --- | --- | --- |
/// | fast | always | once its waits exceed a third of its time by [#MAX_DEBT_NANOS] |
/// | slow | after [#FETCHES_UNTIL_TRUST] fetches in a row without a wait | after each wait |
///
/// For example, if one read in five sleeps for 0.1 ms, the loop goes on. If all do, it leaves most
/// of them to other threads, which wait side by side.
public final class DeviceWaits {
    public static final int FETCHES_UNTIL_TRUST = 128;
    public static final int PAUSE_FACTOR = 20;
    public static final long MAX_DEBT_NANOS = 20_000_000;

    /// A local SSD needs a quarter of this, and most disks in a network more.
    public static final long LONG_WAIT_NANOS = 500_000;

    /// So many more long waits than short ones make a fast device slow, and the reverse.
    public static final int WAITS_UNTIL_CHANGE = 16;

    /// A wait counts once more for each such time, so one of 150 ms is enough.
    private static final long NANOS_PER_WEIGHT = 10_000_000;

    private static final int TIME_PER_WAIT = 3;

    /// A shorter step does the loop no harm, so the system is not asked about it.
    private static final long LEAST_WAIT_NANOS = 20_000;

    private final LongSupplier sleeps;
    private final LongSupplier nanos;
    private final AtomicInteger fetchesWithoutWait = new AtomicInteger();
    private volatile boolean isFast;
    private volatile long pauseEndNanos;
    private int longWaitsAhead;

    /// When the loop's waits so far will be within their share of its time.
    private long repaidAtNanos;

    /// Only Linux counts a thread's sleeps. Elsewhere every read seems to have waited.
    public DeviceWaits() {
        this(
                System.getProperty("os.name").equals("Linux")
                        ? ThreadUsage::sleeps
                        : new AtomicLong()::incrementAndGet,
                System::nanoTime);
    }

    /// `sleeps` counts how often the calling thread has slept.
    public DeviceWaits(LongSupplier sleeps, LongSupplier nanos) {
        this.sleeps = sleeps;
        this.nanos = nanos;
        isFast = true;
        pauseEndNanos = nanos.getAsLong();
        repaidAtNanos = pauseEndNanos;
    }

    public boolean areTolerable() {
        return (isFast || fetchesWithoutWait.get() >= FETCHES_UNTIL_TRUST)
                && nanos.getAsLong() - pauseEndNanos >= 0;
    }

    /// Runs a read that has missed the store's cache, on a thread that may wait.
    public <T> T fetch(Supplier<T> read) {
        var watch = new Watch();
        T result = read.get();
        if (watch.endStep() == 0)
            fetchesWithoutWait.updateAndGet(count -> Math.min(FETCHES_UNTIL_TRUST, count + 1));
        return result;
    }

    private synchronized void waited(long nanosPerSleep) {
        fetchesWithoutWait.set(0);
        long weight = nanosPerSleep < LONG_WAIT_NANOS ? -1 : 1 + nanosPerSleep / NANOS_PER_WEIGHT;
        longWaitsAhead = Math.clamp(longWaitsAhead + weight, 0, WAITS_UNTIL_CHANGE);
        if (longWaitsAhead == 0) isFast = true;
        else if (longWaitsAhead == WAITS_UNTIL_CHANGE) isFast = false;
    }

    private synchronized void loopWaited(long tookNanos, long now) {
        if (!isFast) {
            pauseEndNanos = now + PAUSE_FACTOR * tookNanos;
            return;
        }
        // A fast device has taken no longer. The rest went to a wait for the processor.
        long waitNanos = Math.min(tookNanos, LONG_WAIT_NANOS);
        long debtNanos = Math.max(0, repaidAtNanos - now + waitNanos) / TIME_PER_WAIT + waitNanos;
        repaidAtNanos = now - waitNanos + TIME_PER_WAIT * debtNanos;
        if (debtNanos >= MAX_DEBT_NANOS) pauseEndNanos = now + PAUSE_FACTOR * debtNanos;
    }

    /// Times the steps of one read.
    public final class Watch {
        private long sleepsBefore = sleeps.getAsLong();
        private long stepNanos = nanos.getAsLong();
        private int waits;

        /// The loop calls it after each step. A read may wait once: a long scan would use up the
        /// time that the loop has for waits.
        public boolean mayGoOn() {
            long tookNanos = endStep();
            if (tookNanos == 0) return true;
            loopWaited(tookNanos, stepNanos);
            return ++waits == 1;
        }

        /// Returns the time of the step if the thread has slept in it, and otherwise 0.
        private long endStep() {
            long now = nanos.getAsLong();
            long tookNanos = now - stepNanos;
            stepNanos = now;
            long slept = tookNanos < LEAST_WAIT_NANOS ? 0 : sleeps.getAsLong() - sleepsBefore;
            if (slept == 0) return 0;
            sleepsBefore += slept;
            waited(tookNanos / slept);
            return tookNanos;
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
