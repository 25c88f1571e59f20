package io.capstan.server.listener;

import io.capstan.client.Promise;
import io.capstan.serving.cluster.GatewayLoop;
import io.capstan.serving.cluster.NodeBusy;
import io.netty.channel.EventLoop;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.*;
import java.util.function.Supplier;

/// The host's event loop, as gateways see it.
public final class NodeLoop implements GatewayLoop, AutoCloseable {
    /// Work beyond it fails at once. Most of it is the hashing of passwords.
    private static final int MAX_WAITING_WORK = 1_024;

    private static final int THREADS = 2;

    private final EventLoop loop;
    private final SecureRandom random = new SecureRandom();
    private final ThreadPoolExecutor workers =
            new ThreadPoolExecutor(
                    THREADS,
                    THREADS,
                    10,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(MAX_WAITING_WORK),
                    Thread.ofPlatform().name("capstan-gateway-", 1).daemon().factory());
    private volatile boolean isClosed;

    public NodeLoop(EventLoop loop) {
        this.loop = loop;
        workers.allowCoreThreadTimeOut(true);
    }

    @Override
    public long monotonicNanos() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public long randomLong() {
        return random.nextLong();
    }

    @Override
    public void execute(Runnable task) {
        try {
            loop.execute(() -> run(task));
        } catch (RejectedExecutionException _) {
            // The node has stopped.
        }
    }

    @Override
    public Runnable schedule(Duration delay, Runnable task) {
        if (isClosed) return () -> {};
        Future<?> timer = loop.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> timer.cancel(false);
    }

    private void run(Runnable task) {
        try {
            if (!isClosed) task.run();
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError defect) {
            reportDefect(defect);
        }
    }

    @Override
    public <T> Promise<T> offload(Supplier<T> work) {
        Promise<T> result = new Promise<>();
        try {
            workers.execute(() -> {
                Promise<T> computed = Promise.of(work).map(Supplier::get);
                execute(() -> computed.whenDone(result::complete, result::fail));
            });
        } catch (RejectedExecutionException _) {
            execute(() -> result.fail(new NodeBusy()));
        }
        return result;
    }

    @Override
    public void warn(String message) {
        System.getLogger("capstan.gateway").log(System.Logger.Level.WARNING, message);
    }

    @Override
    public void reportDefect(Throwable defect) {
        System.getLogger("capstan.gateway")
                .log(System.Logger.Level.ERROR, "internal error in a gateway", defect);
    }

    /// No task runs afterwards.
    @Override
    public void close() {
        isClosed = true;
        workers.shutdownNow();
    }
}
