package io.capstan.server.port.network;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;

/// Makes each event loop as slow as a fraction of a core, so that a small machine can show how a
/// node scales. For tests: `-Dcapstan.test.loopPercent=10`.
///
/// A loop sleeps in proportion to the processor time that it has just used. Waiting earns it
/// nothing, as on a real core.
public final class SlowCores {
    private static final int FULL_SPEED = 100;
    private static final int PERCENT =
            Math.clamp(Integer.getInteger("capstan.test.loopPercent", FULL_SPEED), 1, FULL_SPEED);

    static final boolean ARE_ON = PERCENT < FULL_SPEED;

    /// A thread wakes with cold caches, so it sleeps only once it has worked for 100 µs.
    private static final long MIN_SLEEP_NANOS = 100_000L * FULL_SPEED / PERCENT;

    /// A longer sleep is taken in parts, or loading classes would make a node look dead.
    private static final long MAX_SLEEP_NANOS = 400_000_000;

    /// If it names a file, loops are slow only while that exists, so that a node can warm up.
    private static final Path TRIGGER =
            Path.of(System.getProperty("capstan.test.slowWhileExists", ""));

    private static final long LOOK_NANOS = 100_000_000;

    private static final ThreadLocal<SlowCores> OF_THREAD = ThreadLocal.withInitial(SlowCores::new);

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private boolean isSlow;
    private long lookedNanos = System.nanoTime();
    private long usedNanos;
    private long owedNanos;

    private SlowCores() {}

    /// Loops that sleep before they look at their sockets.
    static IoHandlerFactory of(IoHandlerFactory fast) {
        return ARE_ON ? loop -> new SlowHandler(fast.newHandler(loop)) : fast;
    }

    /// Returns when a slow core would have done this thread's work so far.
    public static void catchUp() {
        if (ARE_ON) OF_THREAD.get().sleep();
    }

    /// The clock that measures turns. It omits the sleep, or admission would give slow loops only
    /// tiny batches.
    public static long workNanos(long monotonicNanos) {
        return ARE_ON ? OF_THREAD.get().threads.getCurrentThreadCpuTime() : monotonicNanos;
    }

    private void sleep() {
        long used = threads.getCurrentThreadCpuTime();
        if (System.nanoTime() - lookedNanos > LOOK_NANOS) {
            lookedNanos = System.nanoTime();
            isSlow = Files.exists(TRIGGER);
        }
        if (isSlow) owedNanos += (used - usedNanos) * (FULL_SPEED - PERCENT) / PERCENT;
        usedNanos = used;
        if (owedNanos < MIN_SLEEP_NANOS) return;
        long start = System.nanoTime();
        long until = start + Math.min(owedNanos, MAX_SLEEP_NANOS);
        for (long left = until - start; left > 0; left = until - System.nanoTime())
            LockSupport.parkNanos(left);
        owedNanos -= System.nanoTime() - start;
        usedNanos = threads.getCurrentThreadCpuTime();
    }

    private record SlowHandler(IoHandler fast) implements IoHandler {
        @Override
        public int run(IoHandlerContext context) {
            catchUp();
            return fast.run(context);
        }

        @Override
        public void initialize() {
            fast.initialize();
        }

        @Override
        public void prepareToDestroy() {
            fast.prepareToDestroy();
        }

        @Override
        public void destroy() {
            fast.destroy();
        }

        @Override
        public IoRegistration register(IoHandle handle) throws Exception {
            return fast.register(handle);
        }

        @Override
        public void wakeup() {
            fast.wakeup();
        }

        @Override
        public boolean isCompatible(Class<? extends IoHandle> type) {
            return fast.isCompatible(type);
        }
    }
}
