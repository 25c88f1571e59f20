package io.capstan.server.telemetry;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.node.GatewayHost;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// The number and duration of the gateways' requests. Used only by the host's thread.
final class GatewayMetrics implements GatewayHost.RequestCounter {
    /// Further ones count as `other`.
    private static final int MAX_SERIES = 1_000;

    private record Series(GatewayKind kind, String operation, GatewayNode.Ending ending) {}

    private final MeterRegistry registry;
    private final Map<Series, Timer> timers = new HashMap<>();

    GatewayMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void count(
            GatewayKind kind, String operation, GatewayNode.Ending ending, long elapsedNanos) {
        Timer timer = timers.get(new Series(kind, operation, ending));
        if (timer == null)
            timer =
                    timers.computeIfAbsent(
                            new Series(
                                    kind, timers.size() < MAX_SERIES ? operation : "other", ending),
                            this::timer);
        timer.record(Math.max(0, elapsedNanos), TimeUnit.NANOSECONDS);
    }

    private Timer timer(Series series) {
        return Timer.builder(Metric.GATEWAY_REQUEST_DURATION.key())
                .description(Metric.GATEWAY_REQUEST_DURATION.doc())
                .tag("gateway", series.kind().word())
                .tag("operation", series.operation())
                .tag("outcome", series.ending().name().toLowerCase(Locale.ROOT))
                .serviceLevelObjectives(RequestMetrics.BUCKETS)
                .register(registry);
    }
}
