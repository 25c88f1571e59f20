package io.capstan.client.net;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/// Runs a client on one of Netty's event loops, with the machine's clocks.
record NettyRuntime(EventLoop loop) implements ClientRuntime {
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
        return new SecureRandom().nextLong();
    }

    @Override
    public <T> CompletableFuture<T> newFuture() {
        return new LoopFuture<>(loop);
    }

    @Override
    public void sleep(Duration time) {
        LockSupport.parkNanos(time.toNanos());
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public Runnable schedule(Duration delay, Runnable task) {
        Future<?> timer = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> timer.cancel(false);
    }

    @Override
    public void scheduleOutsideLoop(Duration delay, Runnable task) {
        CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
                .execute(task);
    }

    @Override
    public boolean isOnLoop() {
        return loop.inEventLoop();
    }

    @Override
    public void ifLoopEnds(Runnable instead) {
        if (loop.isShutdown()) loop.terminationFuture().addListener(unused -> instead.run());
    }

    /// Only the loop completes it. So a wait on the loop fails, instead of stopping a node for
    /// ever.
    private static final class LoopFuture<T> extends CompletableFuture<T> {
        private final EventLoop loop;

        LoopFuture(EventLoop loop) {
            this.loop = loop;
        }

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new LoopFuture<>(loop);
        }

        @Override
        public T join() {
            requireMayWait();
            return super.join();
        }

        @Override
        public T get(long timeout, TimeUnit unit)
                throws InterruptedException, ExecutionException, TimeoutException {
            requireMayWait();
            return super.get(timeout, unit);
        }

        private void requireMayWait() {
            if (!isDone() && loop.inEventLoop())
                throw new IllegalStateException("the client's event loop must not wait");
        }
    }
}
