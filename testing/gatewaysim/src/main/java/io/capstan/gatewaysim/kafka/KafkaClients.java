package io.capstan.gatewaysim.kafka;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.random.Randomness;
import io.capstan.sim.clock.SimClock;
import io.capstan.sim.gateway.GatewayNodes;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What the clients of a run share: the gateways, the clock and the report.
final class KafkaClients {
    private static final long MILLI = 1_000_000;
    private static final long PAUSE_MILLIS = 200;

    final ExternalWorkload.Run run;
    final Randomness random;
    final GatewayNodes gateways;

    /// The steps that have begun and not ended.
    int openSteps;

    KafkaClients(ExternalWorkload.Run run, Randomness random) {
        this.run = run;
        this.random = random;
        gateways =
                new GatewayNodes(
                        run.world(),
                        GatewayKind.KAFKA,
                        KafkaPlan::gateway,
                        random.stream("gateways"),
                        defect ->
                                check(
                                        false,
                                        ViolationCollector.DEFECT,
                                        "a gateway threw %s at %s",
                                        defect,
                                        List.of(defect.getStackTrace())));
    }

    /// The true wall time.
    long nowMillis() {
        return SimClock.WALL_AT_ZERO_MILLIS + run.world().now() / MILLI;
    }

    void later(Runnable task) {
        after(PAUSE_MILLIS, task);
    }

    void after(long millis, Runnable task) {
        run.world().scheduler().at(run.world().now() + millis * MILLI, task);
    }

    void await(BooleanSupplier condition, Runnable then) {
        if (condition.getAsBoolean()) then.run();
        else later(() -> await(condition, then));
    }

    /// Runs the steps one after another. Each runs its argument when it has ended.
    static void inTurn(List<Consumer<Runnable>> steps, Runnable done) {
        if (steps.isEmpty()) done.run();
        else steps.getFirst().accept(() -> inTurn(steps.subList(1, steps.size()), done));
    }

    void mark(KafkaPlan.Mark mark) {
        run.marks().accept(mark);
    }

    @SuppressWarnings("AnnotateFormatMethod")
    void check(boolean holds, String law, String story, @Nullable Object... values) {
        if (!holds) run.violations().report(law, String.format(Locale.ROOT, story, values));
    }
}
