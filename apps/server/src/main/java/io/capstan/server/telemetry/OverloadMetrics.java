package io.capstan.server.telemetry;

import io.capstan.node.overload.OverloadStatus;
import io.capstan.overload.admission.ShedReason;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/// The metrics of what a node delays and refuses.
final class OverloadMetrics {
    /// So many of the most frequent causes of refusals have a series.
    private static final int MAX_CAUSES = 16;

    private static final Tags OTHER_CAUSES =
            Tags.of("table_name", "", "kind", "", "cause", "other");
    private static final double MILLIS_A_SECOND = 1_000;

    private final MeterRegistry registry;
    private final LatestStatus latest;
    private final MultiGauge byTable;

    OverloadMetrics(MeterRegistry registry, LatestStatus latest) {
        this.registry = registry;
        this.latest = latest;
        gauge(Metric.ADMISSION_WAITING, OverloadStatus::waiting);
        gauge(Metric.ADMISSION_PAUSED, OverloadStatus::pausedClients);
        gauge(Metric.ADMISSION_WAIT, OverloadMetrics::longestWaitSeconds);
        gauge(Metric.BREAKERS_OPEN, status -> status.openBreakers().size());
        for (ShedReason reason : ShedReason.values())
            counter(
                    Metric.ADMISSION_SHED,
                    reason.label(),
                    status -> status.refusedSoFar().getOrDefault(reason, 0L));
        counter(Metric.RETRIES, "allowed", status -> status.retries().retries());
        counter(Metric.RETRIES, "withheld", status -> status.retries().withheld());
        byTable =
                MultiGauge.builder(Metric.ADMISSION_SHEDDING.key())
                        .description(Metric.ADMISSION_SHEDDING.doc())
                        .register(registry);
    }

    private OverloadStatus status() {
        return latest.latest().map(now -> now.status().overload()).orElse(OverloadStatus.IDLE);
    }

    private void gauge(Metric metric, ToDoubleFunction<OverloadStatus> figure) {
        Gauge.builder(metric.key(), () -> figure.applyAsDouble(status()))
                .description(metric.doc())
                .baseUnit(NodeMetrics.unit(metric))
                .register(registry);
    }

    private void counter(Metric metric, String label, ToDoubleFunction<OverloadStatus> figure) {
        FunctionCounter.builder(metric.key(), this, own -> figure.applyAsDouble(own.status()))
                .description(metric.doc())
                .tag(metric.labels().getFirst(), label)
                .register(registry);
    }

    private static double longestWaitSeconds(OverloadStatus status) {
        return status.queues().stream()
                .mapToDouble(queue -> queue.lane().longestWaitMillis() / MILLIS_A_SECOND)
                .max()
                .orElse(0);
    }

    void refresh() {
        Map<Tags, Long> rates = new HashMap<>();
        rates.put(OTHER_CAUSES, 0L);
        status().refusals().stream()
                .sorted(Comparator.comparingLong(OverloadStatus.Refusals::perSecond).reversed())
                .forEach(each ->
                        rates.merge(
                                rates.size() > MAX_CAUSES ? OTHER_CAUSES : labels(each),
                                each.perSecond(),
                                Long::sum));
        byTable.register(
                rates.entrySet().stream()
                        .<MultiGauge.Row<?>>map(
                                each -> MultiGauge.Row.of(each.getKey(), each.getValue()))
                        .toList(),
                true);
    }

    private static Tags labels(OverloadStatus.Refusals some) {
        return Tags.of(
                "table_name",
                some.table(),
                "kind",
                some.kind().label(),
                "cause",
                some.reason().label());
    }
}
