package io.capstan.server.port;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Decides whether the loop itself reads the blocks that the store's cache lacks. Leaving a read to
/// another thread takes the loop almost as long as a read of a fast device, and far longer than a
/// block that the operating system holds. No call tells beforehand which it will be, but a thread
/// that has read the device has slept. Any thread may use it.
///
/// The loop reads the files unless it pauses. A pause lasts [#PAUSE_FACTOR] times as long as
/// 1. a long wait, if nearly all the latest were long. A single one proves little, because a thread
///    that wakes may have to wait for a processor too;
/// 2. the waits beyond half of the loop's time, once they reach [#MAX_DEBT_NANOS];
/// 3. [#MAX_DEBT_NANOS], if most of the latest reads have waited, however briefly.
///
/// For example, if one read in five sleeps for 0.1 ms, the loop goes on. If all do, or each takes 1
/// ms, it leaves most reads to other threads, which wait side by side.
public final class DeviceWaits {
    public static final int PAUSE_FACTOR = 40;
    public static final long MAX_DEBT_NANOS = 20_000_000;

    /// So many long waits in a row show that the device is slow.
    public static final int LONG_WAITS_UNTIL_PAUSE = 16;

    /// By so many the reads that waited may outnumber the others.
    private static final int MAX_WAITS_AHEAD = 8;

    /// A local SSD needs a quarter of this, and most disks in a network more.
    private static final long LONG_WAIT_NANOS = 500_000;

    /// A wait counts once more for each such time. It takes two to begin a pause, since the first
    /// may have been one for the garbage collector.
    private static final long NANOS_PER_WEIGHT = 10_000_000;

    private static final int MAX_WEIGHT = LONG_WAITS_UNTIL_PAUSE / 2;

    /// A slow device is never quick, so a short wait makes up for several long ones.
    private static final int SHORT_WAIT_WEIGHT = -4;

    private static final int TIME_PER_WAIT = 2;

    /// A shorter step does the loop no harm, so the system is not asked about it.
    private static final long LEAST_WAIT_NANOS = 20_000;

    private final LongSupplier sleeps;
    private final LongSupplier nanos;
    private volatile long pauseEndNanos;
    private int longWaitsAhead;

    /// Each read lowers it by one, and its first wait raises it by two.
    private volatile int waitsAhead;

    /// When the loop's waits so far will be within their share of its time.
    private long repaidAtNanos;

    /// Only Linux counts a thread's sleeps. Elsewhere every slow step seems to have waited once.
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
        pauseEndNanos = nanos.getAsLong();
        repaidAtNanos = pauseEndNanos;
    }

    public boolean areTolerable() {
        return nanos.getAsLong() - pauseEndNanos >= 0;
    }

    private synchronized void countRead(int change, long now) {
        waitsAhead = Math.clamp(waitsAhead + (long) change, 0, MAX_WAITS_AHEAD);
        if (waitsAhead == MAX_WAITS_AHEAD && pauseEndNanos - now < PAUSE_FACTOR * MAX_DEBT_NANOS)
            pauseEndNanos = now + PAUSE_FACTOR * MAX_DEBT_NANOS;
    }

    private synchronized void waited(long tookNanos, long slept, long now) {
        boolean isLong = tookNanos / slept >= LONG_WAIT_NANOS;
        long weight =
                isLong ? Math.min(1 + tookNanos / NANOS_PER_WEIGHT, MAX_WEIGHT) : SHORT_WAIT_WEIGHT;
        longWaitsAhead = Math.clamp(longWaitsAhead + weight, 0, LONG_WAITS_UNTIL_PAUSE);
        if (longWaitsAhead == LONG_WAITS_UNTIL_PAUSE) {
            pauseEndNanos = now + PAUSE_FACTOR * tookNanos;
            return;
        }
        // A fast device has taken no longer. The rest went to a wait for the processor.
        long waitNanos = isLong ? LONG_WAIT_NANOS : tookNanos;
        long debtNanos = Math.max(0, repaidAtNanos - now + waitNanos) / TIME_PER_WAIT + waitNanos;
        repaidAtNanos = now - waitNanos + TIME_PER_WAIT * debtNanos;
        if (debtNanos >= MAX_DEBT_NANOS) pauseEndNanos = now + PAUSE_FACTOR * debtNanos;
    }

    /// Times the steps of one read on the loop.
    public final class Watch {
        private long sleepsBefore = sleeps.getAsLong();
        private long stepNanos = nanos.getAsLong();
        private int waits;

        public Watch() {
            if (waitsAhead > 0) countRead(-1, stepNanos);
        }

        /// Call it after each step. A read may wait once: a long scan would use up the time that
        /// the loop has for waits.
        public boolean mayGoOn() {
            long now = nanos.getAsLong();
            long tookNanos = now - stepNanos;
            stepNanos = now;
            long slept = tookNanos < LEAST_WAIT_NANOS ? 0 : sleeps.getAsLong() - sleepsBefore;
            if (slept <= 0) return true;
            sleepsBefore += slept;
            waited(tookNanos, slept, now);
            if (waits == 0) countRead(2, now);
            return ++waits == 1;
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
