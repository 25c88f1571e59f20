package io.capstan.server.telemetry;

import io.capstan.core.consistency.Durations;
import io.capstan.sql.activity.StatementRun;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/// Exports the counts of SQL statements as twenty series, whatever the statements and users are.
record StatementMetrics(StatementCounts counts) {
    void bindTo(MeterRegistry registry) {
        for (StatementRun.Kind kind : StatementRun.Kind.values()) {
            String name = kind.name().toLowerCase(Locale.ROOT);
            counter(Metric.SQL_COMPLETED, all -> (double) all.completedCount(kind))
                    .tag("kind", name)
                    .register(registry);
            counter(Metric.SQL_TIME, all -> all.seconds(kind))
                    .baseUnit("seconds")
                    .tag("kind", name)
                    .register(registry);
        }
        for (Duration bound : StatementCounts.SLOW_BOUNDS)
            counter(Metric.SQL_SLOW, all -> (double) all.slowerThan(bound))
                    .tag("over", Durations.format(bound))
                    .register(registry);
        counter(Metric.SQL_FAILED, all -> (double) all.failures()).register(registry);
    }

    private FunctionCounter.Builder<StatementCounts> counter(
            Metric metric, ToDoubleFunction<StatementCounts> figure) {
        return FunctionCounter.builder(metric.key(), counts, figure).description(metric.doc());
    }
}
