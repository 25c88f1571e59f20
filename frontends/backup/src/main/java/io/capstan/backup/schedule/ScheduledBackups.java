package io.capstan.backup.schedule;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.format.BackupPlan;
import io.capstan.backup.format.EncryptedLocation;
import io.capstan.backup.job.PartWriter;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreTask;
import io.capstan.backup.store.BackupLocation;
import io.capstan.backup.store.S3Settings;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.job.JobNode;
import io.capstan.client.net.job.JobRun;
import io.capstan.client.net.job.StandingWork;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.catalog.BackupSchedule;
import io.capstan.core.catalog.BackupState;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.consistency.Durations;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ClusterId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.secret.SecretKeys;
import io.capstan.core.secret.SecretUnavailable;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireWriter;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The standing job that takes backups. The node with the lease runs a [ScheduleRun]. All others
/// save their parts of the backup that its checkpoint names. Every node also runs the
/// [RestoreTask]s of commands, from the same targets.
public final class ScheduledBackups implements StandingWork {
    private static final Duration MIN_TIME = Duration.ofSeconds(10);
    private static final Duration MAX_TIME = Duration.ofDays(36_500);

    /// A node stops helping once it has not seen the backup running for so long.
    private static final long HELP_TIMEOUT_NANOS = 3_000_000_000L;

    private final JobNode node;
    private final Targets targets;

    /// When this node last saw each backup running.
    private final Map<String, Long> seenNanos = new TreeMap<>();

    /// The backups for which a thread works here. A second one would write the same receipts.
    private final Set<String> helped = new TreeSet<>();

    public ScheduledBackups(JobNode node, Targets targets) {
        this.node = node;
        this.targets = targets;
    }

    @Override
    public String kind() {
        return BackupSchedule.KIND;
    }

    @Override
    public StandingJob.Checkpoint prepare(StandingJob job, Bytes secret) {
        if (job.checkpoint().state().isEmpty()) node.require(job.owner(), Grant.EVERYTHING);
        else requireOwnersRights(node, job);
        BackupSchedule schedule = BackupSchedule.of(job);
        StandingJob.Checkpoint before = job.checkpoint();
        try (BackupLocation target = targets.open(schedule.target(), secret)) {
            check(schedule);
            if (S3Settings.hasRoleOrAddressing(secret))
                node.client()
                        .requireActive(Feature.BUCKET_OPTIONS, "S3_ROLE or S3_ADDRESSING_STYLE");
            TargetOwner owner = owner(job, target);
            boolean wasClaimed = before.state().isEmpty() ? owner.claim() : owner.claimAgain();
            if (wasClaimed) target.requireWritable(node.client().runtime().randomLong());
            if (!wasClaimed || before.state().isEmpty())
                return new StandingJob.Checkpoint(
                        BackupState.CODEC.encode(
                                BackupState.createdAt(Snapshot.clusterTime(node.client()))),
                        HybridTime.ZERO,
                        StandingJob.Hold.NONE);
        } catch (BackupException e) {
            throw CapstanException.refused(ErrorCode.MALFORMED, String.valueOf(e.getMessage()));
        }
        boolean holds = schedule.isContinuous() && !before.hold().equals(StandingJob.Hold.NONE);
        return new StandingJob.Checkpoint(
                before.state(),
                before.reached(),
                holds
                        ? new StandingJob.Hold(
                                before.hold().since(), schedule.maxLag(), before.hold().tables())
                        : StandingJob.Hold.NONE);
    }

    @Override
    public Bytes answer(String user, Bytes question) {
        Optional<RestoreTask> task = RestoreTask.decode(question);
        if (task.isPresent()) return restore(user, task.get());
        if (!question.equals(FolderCheck.QUESTION))
            return StandingWork.super.answer(user, question);
        if (!targets.folders().isEmpty()) node.require(user, Grant.EVERYTHING);
        var out = new WireWriter();
        targets.folders()
                .forEach(folder ->
                        FolderCheck.of(folder, node.client().runtime().randomLong()).write(out));
        return out.take();
    }

    private Bytes restore(String user, RestoreTask task) {
        node.require(user, Grant.EVERYTHING);
        try (BackupLocation target = targets.open(task.target(), task.secret())) {
            return task.run(node.client(), new EncryptedLocation(target, node.keys(), false));
        } catch (BackupException e) {
            throw CapstanException.refused(ErrorCode.MALFORMED, String.valueOf(e.getMessage()));
        }
    }

    static void requireOwnersRights(JobNode node, StandingJob job) {
        if (!node.administers(job.owner()))
            throw CapstanException.refused(
                    ErrorCode.PERMISSION_DENIED,
                    "its owner %s is no longer an administrator; run as one: capstan backup schedule take-over %s"
                            .formatted(job.owner(), job.name()));
    }

    private void check(BackupSchedule schedule) {
        requireWithin("--every", schedule.every(), MAX_TIME);
        requireWithin("--keep", schedule.keep(), MAX_TIME);
        requireWithin("--max-lag", schedule.maxLag(), StandingJob.Hold.MAX_AGE);
        if (!schedule.reread().isZero()) {
            node.client().requireActive(Feature.BUCKET_OPTIONS, "--reread");
            requireWithin("--reread", schedule.reread(), MAX_TIME);
        }
        if (schedule.isEncrypted() && node.keys().get().isEmpty())
            throw new BackupException(
                    "%s has no key to encrypt backups with; set %s on every node",
                    node.name(), SecretKeys.SETTING);
    }

    private static void requireWithin(String option, Duration time, Duration most) {
        if (time.compareTo(MIN_TIME) < 0 || time.compareTo(most) > 0)
            throw new BackupException(
                    "%s must be within %s to %dd",
                    option, Durations.format(MIN_TIME), most.toDays());
    }

    private TargetOwner owner(StandingJob job, BackupLocation target) {
        ClusterId cluster = Snapshot.clusterOf(node.client());
        if (!cluster.equals(ClusterId.UNKNOWN)) return new TargetOwner(target, cluster, job.name());
        throw CapstanException.refused(
                ErrorCode.NOT_READY, node.name() + " is still starting; retry");
    }

    @Override
    public void run(JobRun run) {
        requireOwnersRights(node, run.job());
        try (BackupLocation target =
                targets.open(BackupSchedule.of(run.job()).target(), run.secret())) {
            new ScheduleRun(node, run, owner(run.job(), target)).runUntilStopped();
        } catch (BackupException e) {
            throw new JobRun.NeedsDecision(String.valueOf(e.getMessage()));
        }
    }

    static PartWriter writer(JobNode node, StandingJob job, BackupLocation target, Runnable check) {
        BackupSchedule schedule = BackupSchedule.of(job);
        return new PartWriter(
                node.client(),
                new GuardedLocation(
                        new EncryptedLocation(target, node.keys(), schedule.isEncrypted()), check),
                new Progress(schedule.rowsPerSecond(), _ -> {}),
                node.client().node(node.name()).id());
    }

    @Override
    public synchronized void observe(StandingJob job) {
        String id = BackupState.of(job).running();
        if (id.isEmpty()) return;
        boolean isNew = !isRunning(id);
        seenNanos.put(id, node.client().runtime().monotonicNanos());
        if (isNew && helped.add(id)) node.threads().execute(() -> help(job, id));
    }

    private synchronized boolean isRunning(String id) {
        long now = node.client().runtime().monotonicNanos();
        seenNanos.values().removeIf(seen -> now - seen > HELP_TIMEOUT_NANOS);
        return seenNanos.containsKey(id);
    }

    private void help(StandingJob job, String id) {
        try (BackupLocation target =
                targets.open(BackupSchedule.of(job).target(), node.secretOf(job))) {
            PartWriter writer =
                    writer(
                            node,
                            job,
                            target,
                            () -> {
                                if (!isRunning(id)) throw new JobRun.Stopped();
                            });
            BackupPlan.read(writer.target(), id)
                    .filter(plan -> !plan.coordinator().equals(writer.self()))
                    .ifPresent(writer::saveOwn);
        } catch (BackupException | CapstanException | SecretUnavailable | JobRun.Stopped _) {
            // The coordinator saves whatever is left.
        } finally {
            synchronized (this) {
                helped.remove(id);
            }
        }
    }
}
