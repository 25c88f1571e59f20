package io.capstan.server.telemetry;

import io.capstan.core.catalog.StandingJob;
import io.capstan.node.control.StandingLease;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/// Exports how far each standing job is behind. Every node does, so the figure stays when a runner
/// dies.
final class JobMetrics {
    private final MultiGauge lag;
    private final MultiGauge held;
    private final BackupMetrics backups;
    private volatile Supplier<List<StandingLease>> jobs = List::of;

    JobMetrics(MeterRegistry registry) {
        backups = new BackupMetrics(registry);
        lag =
                MultiGauge.builder(Metric.JOB_LAG.key())
                        .baseUnit("seconds")
                        .description(Metric.JOB_LAG.doc())
                        .register(registry);
        held =
                MultiGauge.builder(Metric.JOB_HELD.key())
                        .baseUnit("bytes")
                        .description(Metric.JOB_HELD.doc())
                        .register(registry);
    }

    void follow(Supplier<List<StandingLease>> known) {
        jobs = known;
    }

    /// Of the job of this kind that is furthest behind; not a number if none has reached a time.
    double maxLagSeconds(String kind, long nowMillis) {
        return jobs.get().stream()
                .map(StandingLease::job)
                .filter(job -> job.kind().equals(kind))
                .mapToLong(job -> job.checkpoint().reached().millis())
                .filter(millis -> millis > 0)
                .mapToDouble(millis -> Math.max(0, nowMillis - millis) / 1e3)
                .max()
                .orElse(Double.NaN);
    }

    void refresh() {
        backups.refresh(jobs.get());
        show(
                lag,
                job ->
                        Math.max(
                                        0,
                                        System.currentTimeMillis()
                                                - job.checkpoint().reached().millis())
                                / 1e3);
        show(held, job -> job.growth().bytes());
    }

    private void show(MultiGauge gauge, ToDoubleFunction<StandingJob> figure) {
        gauge.register(
                jobs.get().stream()
                        .map(StandingLease::job)
                        .<MultiGauge.Row<?>>map(job ->
                                MultiGauge.Row.of(
                                        Tags.of("kind", job.kind(), "name", job.name()),
                                        figure.applyAsDouble(job)))
                        .toList(),
                true);
    }
}
