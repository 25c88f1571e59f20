package io.capstan.server.telemetry;

import io.capstan.client.saga.SagaState;
import io.capstan.saga.engine.SagaCounts;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/// Exports the figures of the sagas that this node runs.
record SagaMetrics(Supplier<SagaCounts> counts, Supplier<Number> openBreakers) {
    void bindTo(MeterRegistry registry) {
        gauge(registry, Metric.SAGAS_RUNNING, () -> counts.get().running());
        gauge(registry, Metric.SAGAS_STUCK, () -> counts.get().needingDecision());
        gauge(registry, Metric.SAGA_BREAKERS, openBreakers);
        for (SagaState state :
                List.of(SagaState.DONE, SagaState.FAILED, SagaState.CANCELLED, SagaState.PAUSED))
            FunctionCounter.builder(
                            Metric.SAGAS_ENDED.key(),
                            counts,
                            // The registry holds `counts` weakly, and this function strongly.
                            _ -> counts.get().ended().getOrDefault(state, 0L))
                    .description(Metric.SAGAS_ENDED.doc())
                    .tag("state", state.name().toLowerCase(Locale.ROOT))
                    .register(registry);
    }

    private static void gauge(MeterRegistry registry, Metric metric, Supplier<Number> figure) {
        Gauge.builder(metric.key(), figure).description(metric.doc()).register(registry);
    }
}
