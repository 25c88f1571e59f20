package io.capstan.sqlsim.process;

import io.capstan.client.net.ClientRuntime;
import io.capstan.core.random.Randomness;
import io.capstan.sim.clock.SimClock;
import io.capstan.sim.world.Scheduler;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The threads, clocks and event loop of one simulated process. Its loop is the simulator's thread.
///
/// A thread that waits for a future passes control back to the simulator, and an event resumes it.
/// That event sometimes comes late, as on a machine that is short of processor time.
public final class SimulatedRuntime implements ClientRuntime {
    private static final long MAX_STALL_NANOS = 2_500_000_000L;
    private static final long NO_TIMEOUT = Long.MAX_VALUE;

    private final Scheduler scheduler;
    private final SimClock clock;
    private final Randomness random;
    private final Consumer<Throwable> onFailure;

    /// With the chance that each of their waits ends late.
    private final Map<SimulatedThread, Double> threads = new LinkedHashMap<>();

    private @Nullable SimulatedThread running;
    private long pausedUntilNanos;
    private boolean ended;

    public SimulatedRuntime(
            Scheduler scheduler, SimClock clock, Randomness random, Consumer<Throwable> onFailure) {
        this.scheduler = scheduler;
        this.clock = clock;
        this.random = random;
        this.onFailure = onFailure;
    }

    public void startThread(double stallChance, Runnable work, Runnable then) {
        var thread = new SimulatedThread(work, onFailure, then);
        threads.put(thread, stallChance);
        execute(() -> resume(thread));
    }

    void planStall(int waits, long nanos) {
        Objects.requireNonNull(running).planStall(waits, nanos);
    }

    /// Ends all threads where they wait. Their `finally` blocks run, but cannot wait or send.
    public void end() {
        ended = true;
        threads.keySet().forEach(SimulatedThread::markKilled);
        List.copyOf(threads.keySet()).forEach(this::resume);
    }

    private void resume(SimulatedThread thread) {
        running = thread;
        thread.resume();
        running = null;
        if (thread.hasEnded()) threads.remove(thread);
    }

    private void await(CompletableFuture<?> future, long timeoutNanos) {
        if (future.isDone()) return;
        SimulatedThread thread = Objects.requireNonNull(running, "the event loop must not wait");
        long stallNanos =
                random.chance(Objects.requireNonNull(threads.get(thread)))
                        ? random.below(MAX_STALL_NANOS)
                        : thread.nextStallNanos();
        var woken = new CompletableFuture<Boolean>();
        var _ = woken.thenRun(() -> after(stallNanos, () -> resume(thread)));
        var _ = future.whenComplete((_, _) -> woken.complete(true));
        if (timeoutNanos != NO_TIMEOUT) after(timeoutNanos, () -> woken.complete(true));
        thread.pause();
    }

    private void after(long nanos, Runnable task) {
        scheduler.at(
                scheduler.nanos() + nanos,
                () -> {
                    if (ended) return;
                    if (scheduler.nanos() >= pausedUntilNanos) task.run();
                    else after(pausedUntilNanos - scheduler.nanos(), task);
                });
    }

    void pause(long nanos) {
        pausedUntilNanos = Math.max(pausedUntilNanos, scheduler.nanos() + nanos);
    }

    @Override
    public long monotonicNanos() {
        return clock.monotonicNanos();
    }

    @Override
    public long wallMillis() {
        return clock.wallMillis();
    }

    @Override
    public long randomLong() {
        return random.nextLong();
    }

    @Override
    public <T> CompletableFuture<T> newFuture() {
        return new SimulatedFuture<>();
    }

    @Override
    public void sleep(Duration time) {
        await(newFuture(), time.toNanos());
    }

    @Override
    public void execute(Runnable task) {
        after(0, task);
    }

    @Override
    public Runnable schedule(Duration delay, Runnable task) {
        boolean[] cancelled = {false};
        long dueNanos = clock.virtualNanosAt(clock.monotonicNanos() + delay.toNanos());
        after(
                dueNanos - scheduler.nanos(),
                () -> {
                    if (!cancelled[0]) task.run();
                });
        return () -> cancelled[0] = true;
    }

    @Override
    public void scheduleOutsideLoop(Duration delay, Runnable task) {
        schedule(delay, task);
    }

    @Override
    public boolean isOnLoop() {
        return running == null;
    }

    /// The loop ends only together with all threads that could wait for it.
    @Override
    public void ifLoopEnds(Runnable instead) {}

    /// A future whose waits, and those of all futures derived from it, take simulated time.
    private final class SimulatedFuture<T> extends CompletableFuture<T> {
        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new SimulatedFuture<>();
        }

        @Override
        public T join() {
            await(this, NO_TIMEOUT);
            return super.join();
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            await(this, NO_TIMEOUT);
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit)
                throws InterruptedException, ExecutionException, TimeoutException {
            await(this, unit.toNanos(timeout));
            return super.get(0, unit);
        }
    }
}
