package io.capstan.client.net.job;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.Transaction;
import io.capstan.core.catalog.BackupSchedule;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

/// Lets a drop wait for the continuous backups. A table's last changes go with it, and whoever
/// drops it by mistake wants the moment just before.
///
/// @param jobs reads those that the caller may see; it can throw to end the wait
public record BackupLogs(CapstanClient client, Supplier<List<StandingJob>> jobs) {
    /// Then the drop goes ahead: it may be what frees a full disk.
    private static final long MAX_WAIT_NANOS = 10_000_000_000L;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    public static BackupLogs visibleTo(CapstanClient client) {
        return new BackupLogs(
                client,
                () ->
                        new StandingJobs(client)
                                .list(BackupSchedule.KIND).stream()
                                        .map(StandingJobs.Status::job)
                                        .toList());
    }

    /// Waits until the logs have all changes up to now. Returns a warning for each that has not.
    public List<String> awaitPresent() {
        if (ClusterJobs.all(client.catalog(ReadOptions.DEFAULT)).stream()
                .noneMatch(job -> job.kind().equals(BackupSchedule.KIND) && !job.hasEnded()))
            return List.of();
        HybridTime present = present();
        long untilNanos = client.runtime().monotonicNanos() + MAX_WAIT_NANOS;
        for (; ; client.runtime().sleep(POLL_INTERVAL)) {
            List<String> warnings =
                    jobs.get().stream()
                            .filter(job -> isBehind(job, present))
                            .map(BackupLogs::warning)
                            .toList();
            if (warnings.isEmpty() || client.runtime().monotonicNanos() >= untilNanos)
                return warnings;
        }
    }

    private HybridTime present() {
        try (Transaction empty = client.begin()) {
            return HybridTime.ofMillis(empty.id().startMillis() + 1);
        }
    }

    private static boolean isBehind(StandingJob job, HybridTime time) {
        StandingJob.Hold hold = job.checkpoint().hold();
        return job.kind().equals(BackupSchedule.KIND)
                && !hold.equals(StandingJob.Hold.NONE)
                && time.isAfter(hold.since());
    }

    private static String warning(StandingJob job) {
        return job.description()
                + " is behind; it may have the dropped rows only up to "
                + Instant.ofEpochMilli(job.checkpoint().hold().since().millis());
    }
}
