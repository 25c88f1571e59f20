package io.capstan.operatorsim.cluster;

import io.capstan.core.random.Randomness;
import io.capstan.sim.clock.SimClock;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.world.Scheduler;
import io.capstan.sqlsim.process.SimulatedRuntime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The threads of the operator and of its clients. They survive all faults, and have the true time.
public final class Threads {
    /// What takes longer violates `liveness`. Scheduled faults last for a small part of it.
    private static final long PATIENCE_MILLIS = 90_000;

    private static final long MAX_PAUSE_MILLIS = 1_000;

    private final ExternalWorkload.Run run;
    private final SimulatedRuntime runtime;

    Threads(ExternalWorkload.Run run, Randomness random) {
        this.run = run;
        Scheduler scheduler = run.world().scheduler();
        runtime =
                new SimulatedRuntime(
                        scheduler, new SimClock(scheduler, 0, 0), random, this::reportDefect);
    }

    /// Running the result waits for the end of the work.
    public Runnable start(Runnable work) {
        CompletableFuture<Boolean> ended = runtime.newFuture();
        runtime.startThread(0, work, () -> ended.complete(true));
        return ended::join;
    }

    /// Begins something on the simulator's thread, and waits for what it passes to its callback.
    public <T> T await(Consumer<Consumer<T>> begin) {
        CompletableFuture<T> result = runtime.newFuture();
        runtime.execute(() -> begin.accept(result::complete));
        return result.join();
    }

    public void after(Duration delay, Runnable event) {
        runtime.schedule(delay, event);
    }

    public void sleep(long millis) {
        runtime.sleep(Duration.ofMillis(millis));
    }

    public long nowMillis() {
        return runtime.wallMillis();
    }

    /// Repeats the attempt until it ends without a [Failure].
    public <T> T get(String what, Supplier<T> attempt) {
        return get(ViolationCollector.LIVENESS, what, attempt);
    }

    public void retry(String what, Runnable attempt) {
        eventually(ViolationCollector.LIVENESS, what, attempt);
    }

    /// Like [#retry]; a failure that lasts violates this law.
    public void eventually(String law, String what, Runnable attempt) {
        get(
                law,
                what,
                () -> {
                    attempt.run();
                    return true;
                });
    }

    private <T> T get(String law, String what, Supplier<T> attempt) {
        long deadline = nowMillis() + PATIENCE_MILLIS;
        for (long pause = 100; ; pause = Math.min(pause + 100, MAX_PAUSE_MILLIS)) {
            try {
                return attempt.get();
            } catch (Failure failure) {
                trace(what + ": " + failure.why());
                require(
                        nowMillis() < deadline,
                        law,
                        () -> what + " has not succeeded: " + failure.why());
            }
            sleep(pause);
        }
    }

    /// Tries once, and returns whether that has succeeded.
    public boolean attempt(Runnable request) {
        try {
            request.run();
            return true;
        } catch (Failure failure) {
            trace("gets " + failure.why());
            return false;
        }
    }

    /// After a violation the run ends as soon as this thread waits.
    public void require(boolean holds, String law, Supplier<String> story) {
        if (!holds) run.violations().report(law, story.get());
    }

    public void trace(String what) {
        run.world().logEvent(0, "operator " + what);
    }

    void reportDefect(Throwable thrown) {
        run.violations()
                .report(
                        ViolationCollector.DEFECT,
                        thrown + " at " + Stream.of(thrown.getStackTrace()).limit(8).toList());
    }

    void close() {
        runtime.end();
    }
}
