package io.capstan.client.net;

import io.capstan.core.request.RequestPort;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Runs a client on one of Netty's event loops, with the machine's clocks.
final class NettyRuntime implements ClientRuntime {

    /// Only a node whose clock was set back is further ahead of it.
    private static final long MAX_NODE_LEAD_MILLIS = 5_000;

    private final @Nullable RequestPort node;
    private final EventLoop loop;
    private final List<NettyRuntime> callers;
    private final SharedTimers timers = new SharedTimers();

    /// `callers`: further loops that use the client. `node`: the one in this process, if any.
    NettyRuntime(EventLoop loop, List<EventLoop> callers, @Nullable RequestPort node) {
        this.node = node;
        this.loop = loop;
        this.callers =
                callers.stream()
                        .filter(each -> !each.equals(loop))
                        .map(each -> new NettyRuntime(each, List.of(), node))
                        .toList();
    }

    @Override
    public long monotonicNanos() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        long wall = System.currentTimeMillis();
        long ofNode = node == null ? wall : node.time().millis();
        return ofNode - wall > MAX_NODE_LEAD_MILLIS ? ofNode : wall;
    }

    @Override
    public long randomLong() {
        return new SecureRandom().nextLong();
    }

    @Override
    public <T> CompletableFuture<T> newFuture() {
        return new LoopFuture<>();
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
        timers.schedule(delay, task);
    }

    @Override
    public boolean isOnLoop() {
        return ofCaller().loop.inEventLoop();
    }

    @Override
    public NettyRuntime ofCaller() {
        for (NettyRuntime caller : callers) if (caller.loop.inEventLoop()) return caller;
        return this;
    }

    @Override
    public void ifLoopEnds(Runnable instead) {
        if (loop.isShutdown()) loop.terminationFuture().addListener(unused -> instead.run());
    }

    /// Only the loop completes it. So a wait on the loop fails, instead of stopping a node for
    /// ever.
    private final class LoopFuture<T> extends CompletableFuture<T> {

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new LoopFuture<>();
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
            if (!isDone() && isOnLoop())
                throw new IllegalStateException("the client's event loop must not wait");
        }
    }
}
