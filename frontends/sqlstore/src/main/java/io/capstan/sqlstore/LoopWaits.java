package io.capstan.sqlstore;

import io.capstan.client.net.ClientRuntime;
import io.capstan.sql.store.Suspension;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;

/// The steps that statements on the event loop wait for. Most end long before their first check, so
/// all share one timer.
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
            if (!runtime.isOnLoop()) runtime.execute(this::end);
            else if (waits.remove(this)) then.run();
        }
    }

    private final ClientRuntime runtime;
    private final Set<Wait> waits = new LinkedHashSet<>();
    private boolean ticking;

    LoopWaits(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    boolean isOnLoop() {
        return runtime.isOnLoop();
    }

    /// Lasts until the step has ended, or `givesUp` says so. That is told the milliseconds so far.
    Suspension until(CompletionStage<?> step, LongPredicate givesUp) {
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
