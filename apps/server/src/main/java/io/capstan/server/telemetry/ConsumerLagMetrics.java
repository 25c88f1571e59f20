package io.capstan.server.telemetry;

import io.capstan.kafka.store.ConsumerLags.Lag;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.function.Supplier;

/// Exports how far the groups of Kafka's consumers are behind, if this node measures that.
final class ConsumerLagMetrics {
    private final MultiGauge gauge;
    private volatile Supplier<List<Lag>> lags = List::of;

    ConsumerLagMetrics(MeterRegistry registry) {
        gauge =
                MultiGauge.builder(Metric.CONSUMER_LAG.key())
                        .description(Metric.CONSUMER_LAG.doc())
                        .register(registry);
    }

    void follow(Supplier<List<Lag>> latest) {
        lags = latest;
    }

    void refresh() {
        gauge.register(
                lags.get().stream()
                        .<MultiGauge.Row<?>>map(lag ->
                                MultiGauge.Row.of(
                                        Tags.of("group", lag.group(), "topic", lag.topic()),
                                        lag.records()))
                        .toList(),
                true);
    }
}
