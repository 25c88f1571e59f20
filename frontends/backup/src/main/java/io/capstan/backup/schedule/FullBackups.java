package io.capstan.backup.schedule;

import io.capstan.backup.BackupException;
import io.capstan.backup.UnreadableFileException;
import io.capstan.backup.format.BackupPlan;
import io.capstan.backup.format.DamageNote;
import io.capstan.backup.format.DamagedFileException;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.Segment;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.PartWriter;
import io.capstan.backup.job.SharedBackup;
import io.capstan.backup.log.Moment;
import io.capstan.backup.log.UnsavedTables;
import io.capstan.client.net.CapstanException;
import io.capstan.core.catalog.BackupSchedule;
import io.capstan.core.catalog.BackupState;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Takes the backups of one run of a schedule, and deletes old ones. One thread calls [#step], and
/// another reads the results. What is due follows from the target's files alone.
final class FullBackups {
    /// A backup that leaves tables out is repeated after this time.
    private static final long REPEAT_MILLIS = 3_600_000;

    private static final long SURVEY_MILLIS = 600_000;

    /// Between measurements of the log's size in a folder. A bucket is measured with each survey.
    private static final long MEASURE_MILLIS = 15_000;

    /// Between the backups that take the place of supplements.
    private static final long MIN_INTERVAL_MILLIS = 30_000;

    private final BackupSchedule schedule;
    private final PartWriter writer;
    private final MeteredLocation surveyed;
    private final Inventory inventory;
    private final LogSize logSize;
    private final TargetScrub scrub;

    private Optional<DamageNote> damage = Optional.empty();

    private volatile HybridTime intactUntil;
    private final RetryDelay delay = new RetryDelay(Duration.ofMinutes(15));
    private final RetryDelay surveyDelay = new RetryDelay(Duration.ofMinutes(15));
    private boolean hasSurveyed;
    private String backupProblem = "";
    private List<String> surveyProblems = List.of();
    private final HybridTime started;
    private String failed = "";

    /// The backup that the former runner was taking; empty once this one has resumed or dropped it.
    private String interrupted;

    private Optional<Manifest> newest = Optional.empty();
    private HybridTime nextSurvey = HybridTime.ZERO;
    private HybridTime nextMeasurement = HybridTime.ZERO;
    private long backupBytes;
    private long logBytes;
    private HybridTime lastEnded = HybridTime.ZERO;
    private volatile BackupState state;
    private volatile String problem = "";

    FullBackups(StandingJob job, PartWriter writer) {
        this.writer = writer;
        schedule = BackupSchedule.of(job);
        state = BackupState.of(job);
        interrupted = state.running();
        started = now();
        intactUntil = job.checkpoint().reached();
        scrub = new TargetScrub(writer.target(), schedule.reread());
        surveyed = new MeteredLocation(writer.target());
        inventory = new Inventory(surveyed);
        logSize = new LogSize(writer.target());
    }

    BackupState state() {
        return state;
    }

    /// Why the last backup has failed, or what it has left out, and why old ones are not checked;
    /// may be empty.
    String problem() {
        return problem;
    }

    /// No later moment can be restored, because a file since the last complete backup is lost or
    /// damaged. A new runner shows no more than the former one until it has read the [DamageNote]s.
    HybridTime intactUntil() {
        return intactUntil;
    }

    /// `log` is the last segment of a continuous backup.
    void step(Optional<Segment> log, UnsavedTables unsaved) {
        if (scrub.step(now(), log)) nextSurvey = HybridTime.ZERO;
        if (now().isAfter(nextSurvey) && !surveyDelay.lastsAt(now())) survey();
        if (hasSurveyed && !delay.lastsAt(now()) && isDue(now(), log, unsaved)) backUp();
        if (hasSurveyed) interrupted = "";
        state = state.withRunning("");
        if (schedule.isContinuous() && !surveyed.isBilled() && now().isAfter(nextMeasurement))
            show(state.first(), state.last());
        problem =
                Stream.of(List.of(backupProblem), surveyProblems, List.of(scrub.problem()))
                        .flatMap(List::stream)
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining("; "));
    }

    private HybridTime now() {
        return writer.now();
    }

    private boolean isDue(HybridTime now, Optional<Segment> log, UnsavedTables unsaved) {
        if (newest.isEmpty() || state.requests() < schedule.requests()) return true;
        Manifest last = newest.get();
        if (damage.filter(found -> found.foundAt().isAfter(lastEnded)).isPresent()) return true;
        if (now.isAfter(schedule.dueAfter(last.time()))
                || log.filter(its -> its.chainStart().isAfter(last.time())).isPresent())
            return true;
        if (!last.hasAllTables()) return now.isAfter(last.time().plusMillis(REPEAT_MILLIS));
        return unsaved.remainAfter(
                        HybridTime.max(lastEnded, last.time().plusMillis(MIN_INTERVAL_MILLIS)))
                && (unsaved.supplements() >= Supplements.MAX_PER_BACKUP
                        || !Supplements.areAllowed(writer.client()));
    }

    private void backUp() {
        // A backup from before the schedule was altered or asked to run is not resumed.
        var shared =
                new SharedBackup(
                        writer,
                        id -> state = state.withRunning(id),
                        BackupSchedule.CODEC.encode(schedule));
        try {
            resumeInterrupted(shared);
            newest =
                    Optional.of(
                            new BackupJob(writer.client(), writer.target(), writer.progress())
                                    .run(shared));
        } catch (BackupException | CapstanException e) {
            failed = state.running();
            backupProblem = "the last backup has failed: " + e.getMessage();
            problem = backupProblem;
            state = state.withRunning("");
            nextSurvey = HybridTime.ZERO;
            delay.failed(now());
            return;
        }
        lastEnded = now();
        backupProblem = "";
        survey();
        // A backup that is lost at once must not be repeated without a pause.
        if (newest.isPresent()) delay.succeeded();
        else delay.failed(now());
        state = state.finished(shared.writers(), schedule.requests());
    }

    private void resumeInterrupted(SharedBackup shared) {
        if (interrupted.isEmpty()) return;
        try {
            BackupPlan.read(writer.target(), interrupted).ifPresent(shared::resume);
        } catch (DamagedFileException | UnreadableFileException _) {
            // A new backup does without its files.
        }
    }

    /// Deletes old backups, and finds out what can be restored. It fails only if the target as a
    /// whole does, and then all stays as it was known.
    private void survey() {
        nextSurvey = HybridTime.ZERO;
        try {
            List<Inventory.Entry> all = inventory.take();
            scrub.follow(all);
            var retention = new Retention(writer.target(), all, this::now);
            // A former runner may be just about to write the manifest of its backup.
            retention.deleteUnfinished(
                    id -> id.equals(failed) || now().isAfter(started.plusMillis(SURVEY_MILLIS)));
            retention.deleteExpired(schedule.keep(), scrub::isIntact);
            backupBytes =
                    retention.remaining().stream()
                            .flatMap(entry -> entry.whole().stream())
                            .mapToLong(Manifest::ownBytes)
                            .sum();
            List<String> problems = new ArrayList<>(retention.problems());
            problems.addAll(adopt(retention.kept()));
            surveyProblems = problems;
            hasSurveyed = true;
            surveyDelay.succeeded();
            nextSurvey = now().plusMillis(Math.max(SURVEY_MILLIS, surveyed.takePauseMillis()));
        } catch (BackupException e) {
            surveyProblems = List.of("the target cannot be listed: " + e.getMessage());
            surveyDelay.failed(now());
        }
    }

    /// Takes these as the backups that there are, and returns what they lack.
    private List<String> adopt(List<Inventory.Entry> kept) {
        scrub.follow(kept);
        List<Manifest> usable =
                kept.stream()
                        .filter(entry -> !entry.isArchived())
                        .flatMap(entry -> entry.whole().stream())
                        .filter(scrub::isIntact)
                        .toList();
        List<HybridTime> times =
                usable.stream().filter(Manifest::hasAllTables).map(Manifest::time).toList();
        newest = usable.reversed().stream().findFirst();
        List<String> problems = new ArrayList<>();
        newest.stream()
                .flatMap(backup -> backup.gaps().stream())
                .filter(Gap::isLeftOut)
                .forEach(gap -> problems.add("in the last backup, " + gap.text()));
        HybridTime last = times.isEmpty() ? HybridTime.ZERO : times.getLast();
        NavigableMap<HybridTime, DamageNote> found = scrub.damage();
        damage = found.tailMap(last).values().stream().findFirst();
        intactUntil = damage.map(DamageNote::intactUntil).orElse(HybridTime.MAX);
        // The moments after a backup need that backup, so a new one is due.
        String newestId = newest.map(Manifest::id).orElse("");
        if (kept.stream()
                .anyMatch(entry ->
                        entry.isOwn()
                                && entry.isOutOfReach()
                                && entry.id().compareTo(newestId) > 0)) {
            intactUntil = HybridTime.ZERO;
            newest = Optional.empty();
        }
        found.forEach((backup, its) ->
                problems.add(
                        "moments after "
                                + Moment.text(HybridTime.max(backup, its.intactUntil()))
                                + " and before the next backup cannot be restored: "
                                + its.text()));
        show(times.isEmpty() ? HybridTime.ZERO : times.getFirst(), last);
        return problems;
    }

    private void show(HybridTime first, HybridTime last) {
        try {
            logBytes = logSize.bytes();
        } catch (BackupException _) {
            // The last size will do. The log and the check report a target that fails.
        }
        state = state.withBackups(first, last, backupBytes + logBytes);
        nextMeasurement = now().plusMillis(MEASURE_MILLIS);
    }
}
