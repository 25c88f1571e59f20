package io.capstan.console.job;

import io.capstan.console.cluster.ClusterSample;
import io.capstan.core.catalog.BackupSchedule;
import io.capstan.core.catalog.BackupState;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.catalog.Standstills;
import io.capstan.node.control.StandingLease;
import io.capstan.sqlstore.sink.SinkDefinition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The state of backups and sinks, from this node's copy of the catalog, so it needs no majority. A
/// time is 0 if there is none yet.
public record JobsPage(List<Backup> backups, List<Sink> sinks) {
    /// As in the alerts.
    private static final Duration MAX_LOG_LAG = Duration.ofMinutes(1);

    private static final Duration MAX_OVERDUE = Duration.ofHours(2);
    private static final Duration MAX_SINK_LAG = Duration.ofMinutes(5);

    enum State {
        RUNNING,
        PAUSED,
        WAITING,
        BEHIND,
        STALLED,
        BLOCKED
    }

    record Common(
            String name,
            String owner,
            String node,
            State state,
            String problem,
            long reachedMillis,
            long heldBytes) {}

    record Backup(
            Common job,
            String target,
            boolean continuous,
            boolean encrypted,
            long everySeconds,
            long keepSeconds,
            Optional<Kept> kept) {}

    /// As in `capstan backup schedule list`, only administrators see it.
    record Kept(long firstMillis, long lastMillis, long nextMillis, boolean running, long bytes) {}

    record Sink(
            Common job, String target, String database, List<String> tables, long maxLagSeconds) {}

    public static JobsPage of(
            List<StandingLease> jobs, ClusterSample sample, boolean forAdministrator) {
        return new JobsPage(
                ofKind(jobs, BackupSchedule.KIND)
                        .map(each -> backup(each, sample, forAdministrator))
                        .toList(),
                ofKind(jobs, SinkDefinition.KIND).map(each -> sink(each, sample)).toList());
    }

    private static Stream<StandingLease> ofKind(List<StandingLease> jobs, String kind) {
        return jobs.stream().filter(each -> each.job().kind().equals(kind));
    }

    private static Backup backup(
            StandingLease lease, ClusterSample sample, boolean forAdministrator) {
        BackupSchedule schedule = BackupSchedule.of(lease.job());
        BackupState state = BackupState.of(lease.job());
        long dueMillis = state.nextDue(schedule).millis();
        long reachedMillis =
                Math.max(state.created().millis(), lease.job().checkpoint().reached().millis());
        boolean isBehind =
                sample.timeMillis() - dueMillis > MAX_OVERDUE.toMillis()
                        || (schedule.isContinuous()
                                && sample.timeMillis() - reachedMillis > MAX_LOG_LAG.toMillis());
        var kept =
                new Kept(
                        state.first().millis(),
                        state.last().millis(),
                        dueMillis,
                        !state.running().isEmpty(),
                        state.bytes());
        return new Backup(
                common(lease, sample, isBehind),
                schedule.target(),
                schedule.isContinuous(),
                schedule.isEncrypted(),
                schedule.every().toSeconds(),
                schedule.keep().toSeconds(),
                Optional.of(kept).filter(_ -> forAdministrator));
    }

    private static Sink sink(StandingLease lease, ClusterSample sample) {
        SinkDefinition sink = SinkDefinition.CODEC.decode(lease.job().definition());
        boolean isBehind =
                sample.timeMillis() - lease.job().checkpoint().reached().millis()
                        > MAX_SINK_LAG.toMillis();
        return new Sink(
                common(lease, sample, isBehind),
                sink.target(),
                sink.database(),
                List.copyOf(sink.tables().keySet()),
                sink.maxLag().toSeconds());
    }

    private static Common common(StandingLease lease, ClusterSample sample, boolean isBehind) {
        StandingJob job = lease.job();
        return new Common(
                job.name(),
                job.owner(),
                lease.listed().map(StandingJob::holder).map(sample::nameOf).orElse(""),
                state(lease, isBehind),
                Standstills.describe(job.detail(), lease.stalledSince()),
                job.checkpoint().reached().millis(),
                job.growth().bytes());
    }

    private static State state(StandingLease lease, boolean isBehind) {
        if (lease.isPaused()) return State.PAUSED;
        if (lease.job().listedNote().isBlocked()) return State.BLOCKED;
        if (lease.stalledSince().isPresent()) return State.STALLED;
        if (isBehind) return State.BEHIND;
        return lease.job().detail().isEmpty() ? State.RUNNING : State.WAITING;
    }
}
