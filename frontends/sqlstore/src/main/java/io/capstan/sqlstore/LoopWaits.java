package io.capstan.sqlstore;

import io.capstan.client.net.ClientRuntime;
import io.capstan.sql.store.Suspension;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/// The steps that statements on the event loop wait for. Most end long before their first check, so
/// those of a loop share one timer.
final class LoopWaits {
    private static final Duration TICK = Duration.ofMillis(StepWaiter.CHECK_MILLIS / 2);

    private final class Wait {
        final long startNanos = runtime.monotonicNanos();
        final LongPredicate givesUp;
        final Runnable then;

        Wait(LongPredicate givesUp, Runnable then) {
            this.givesUp = givesUp;
            this.then = then;
        }

        void end() {
            if (!runtime.isOnLoop() || !runtime.ofCaller().equals(runtime))
                runtime.execute(this::end);
            else if (waits.remove(this)) then.run();
        }
    }

    private final ClientRuntime runtime;
    private final Set<Wait> waits = new LinkedHashSet<>();
    private boolean ticking;

    /// The waits on the node's other loops.
    private final Map<ClientRuntime, LoopWaits> others = new ConcurrentHashMap<>();

    LoopWaits(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    boolean isOnLoop() {
        return runtime.isOnLoop();
    }

    /// Lasts until the step has ended, or `givesUp` says so. That is told the milliseconds so far.
    Suspension until(CompletionStage<?> step, LongPredicate givesUp) {
        ClientRuntime caller = runtime.ofCaller();
        if (!caller.equals(runtime))
            return others.computeIfAbsent(caller, LoopWaits::new).until(step, givesUp);
        return new Suspension(then -> {
            var wait = new Wait(givesUp, then);
            waits.add(wait);
            if (!ticking) runtime.schedule(TICK, this::tick);
            ticking = true;
            var _ = step.whenComplete((_, _) -> wait.end());
        });
    }

    private void tick() {
        ticking = !waits.isEmpty();
        if (ticking) runtime.schedule(TICK, this::tick);
        long nowNanos = runtime.monotonicNanos();
        for (Wait wait : List.copyOf(waits)) {
            long millis = (nowNanos - wait.startNanos) / 1_000_000;
            if (millis >= StepWaiter.CHECK_MILLIS
                    && waits.contains(wait)
                    && wait.givesUp.test(millis)) wait.end();
        }
    }
}
