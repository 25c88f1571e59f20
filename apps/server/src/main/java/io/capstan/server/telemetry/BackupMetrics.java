package io.capstan.server.telemetry;

import io.capstan.core.catalog.BackupSchedule;
import io.capstan.core.catalog.BackupState;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.time.HybridTime;
import io.capstan.node.control.StandingLease;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Exports how much each schedule of backups would lose.
final class BackupMetrics {
    private final MultiGauge age;
    private final MultiGauge nontransactionalAge;
    private final MultiGauge overdue;

    BackupMetrics(MeterRegistry registry) {
        age = gauge(Metric.BACKUP_AGE, registry);
        nontransactionalAge = gauge(Metric.BACKUP_NONTRANSACTIONAL_AGE, registry);
        overdue = gauge(Metric.BACKUP_OVERDUE, registry);
    }

    private static MultiGauge gauge(Metric metric, MeterRegistry registry) {
        return MultiGauge.builder(metric.key())
                .baseUnit("seconds")
                .description(metric.doc())
                .register(registry);
    }

    void refresh(List<StandingLease> all) {
        List<StandingJob> jobs =
                all.stream()
                        .map(StandingLease::job)
                        .filter(job -> job.kind().equals(BackupSchedule.KIND))
                        .toList();
        showTimeSince(
                age,
                jobs,
                job ->
                        job.checkpoint().reached().equals(HybridTime.ZERO)
                                ? BackupState.of(job).created()
                                : job.checkpoint().reached());
        showTimeSince(
                nontransactionalAge,
                jobs,
                job -> {
                    BackupState state = BackupState.of(job);
                    return state.last().equals(HybridTime.ZERO) ? state.created() : state.last();
                });
        showTimeSince(overdue, jobs, job -> BackupState.of(job).nextDue(BackupSchedule.of(job)));
    }

    private static void showTimeSince(
            MultiGauge gauge, List<StandingJob> jobs, Function<StandingJob, HybridTime> time) {
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        for (StandingJob job : jobs) {
            Tags tags =
                    Tags.of(
                            "name",
                            job.name(),
                            "continuous",
                            Boolean.toString(BackupSchedule.of(job).isContinuous()));
            rows.add(
                    MultiGauge.Row.of(
                            tags,
                            Math.max(0, System.currentTimeMillis() - time.apply(job).millis())
                                    / 1e3));
        }
        gauge.register(rows, true);
    }
}
