package io.capstan.cli.backup;

import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.log.LogRecorder;
import io.capstan.backup.log.Moment;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.job.StandingJobs;
import io.capstan.core.catalog.BackupSchedule;
import io.capstan.core.catalog.BackupState;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.Standstills;
import io.capstan.core.consistency.Durations;
import io.capstan.core.time.HybridTime;
import io.capstan.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Describes a schedule for people and as JSON.
public record ScheduleView(
        StandingJobs.Status status,
        BackupSchedule schedule,
        BackupState state,
        HybridTime now,
        boolean hasNontransactionalTables,
        Optional<Instant> stalledSince) {
    static List<ScheduleView> all(CapstanClient client) {
        List<StandingJobs.Status> schedules = new StandingJobs(client).list(BackupSchedule.KIND);
        if (schedules.isEmpty()) return List.of();
        HybridTime now = Snapshot.clusterTime(client);
        long version = Snapshot.clusterVersion(client);
        boolean hasNontransactional =
                client.tables().stream()
                        .anyMatch(table ->
                                Snapshot.isSaved(table) && !LogRecorder.follows(table, version));
        Standstills standstills = new ClusterJobs(client).standstills();
        return schedules.stream()
                .map(each ->
                        new ScheduleView(
                                each,
                                BackupSchedule.of(each.job()),
                                BackupState.of(each.job()),
                                now,
                                hasNontransactional,
                                standstills.ofJob(each.jobId())))
                .toList();
    }

    /// For `capstan status`, which must also work in a cluster without a majority.
    public static List<String> statusLines(
            CapstanClient client, List<Job> unfinished, boolean hasMajority, boolean json) {
        if (!hasMajority
                || unfinished.stream().noneMatch(job -> job.kind().equals(BackupSchedule.KIND)))
            return List.of();
        try {
            return all(client).stream().map(each -> json ? each.json() : each.summary()).toList();
        } catch (CapstanException e) {
            return json
                    ? List.of()
                    : List.of("the state of the backups is unknown: " + e.getMessage());
        }
    }

    private Optional<HybridTime> restorable() {
        return known(status.job().checkpoint().reached());
    }

    private static Optional<HybridTime> known(HybridTime time) {
        return Optional.of(time).filter(its -> its.isAfter(HybridTime.ZERO));
    }

    private long ageSeconds(HybridTime time) {
        return Math.max(0, now.millis() - time.millis()) / 1_000;
    }

    private String withAge(HybridTime time) {
        long seconds = ageSeconds(time);
        return Moment.text(time)
                + ", "
                + (seconds < 120
                        ? seconds + " s"
                        : seconds < 7_200 ? seconds / 60 + " min" : seconds / 3_600 + " h")
                + " ago";
    }

    private String summary() {
        return "backup "
                + status.job().name()
                + (status.isPaused()
                        ? " (paused): "
                        : stalledSince.isPresent() ? " (stalled): " : ": ")
                + restorable()
                        .map(time -> "restorable up to " + withAge(time))
                        .orElse("nothing can be restored yet")
                + nontransactional()
                        .map(time -> "; tables without isolation at least up to " + withAge(time))
                        .orElse("");
    }

    /// The log has none of their changes, and supplements have only some of these tables.
    private Optional<HybridTime> nontransactional() {
        return known(state.last())
                .filter(_ -> schedule.isContinuous() && hasNontransactionalTables);
    }

    List<String> details() {
        List<String> lines = new ArrayList<>(List.of(summary()));
        lines.add(
                "  target       "
                        + schedule.target()
                        + (schedule.isEncrypted() ? ", encrypted" : ""));
        lines.add(
                "  schedule     "
                        + (schedule.isContinuous() ? "continuous, and " : "")
                        + "in full every "
                        + Durations.format(schedule.every())
                        + ", kept for "
                        + Durations.format(schedule.keep())
                        + (schedule.reread().isZero()
                                ? ""
                                : ", read again every " + Durations.format(schedule.reread())));
        known(state.first())
                .ifPresent(time ->
                        lines.add(
                                "  kept         from "
                                        + Moment.text(time)
                                        + ", "
                                        + BackupText.size(state.bytes())
                                        + (schedule.isContinuous() ? " with the log" : "")));
        known(state.last())
                .ifPresent(time ->
                        lines.add(
                                "  last backup  "
                                        + withAge(time)
                                        + ", by "
                                        + BackupText.count(state.writers(), "node")));
        if (!status.isPaused())
            known(state.nextDue(schedule))
                    .ifPresent(time ->
                            lines.add(
                                    "  next backup  "
                                            + (state.running().isEmpty()
                                                    ? Moment.text(time)
                                                    : "is running")));
        if (!problem().isEmpty()) lines.add("  problem      " + problem());
        return lines;
    }

    private String problem() {
        return Standstills.describe(status.job().detail(), stalledSince);
    }

    String json() {
        JsonObject object =
                new JsonObject()
                        .put("backup", status.job().name())
                        .put("target", schedule.target())
                        .put("continuous", schedule.isContinuous())
                        .put("encrypted", schedule.isEncrypted())
                        .put("every", Durations.format(schedule.every()))
                        .put("keep", Durations.format(schedule.keep()))
                        .put("paused", status.isPaused())
                        .put("runs_on", status.node())
                        .put("running", !state.running().isEmpty());
        restorable()
                .ifPresent(time ->
                        object.put("restorable_until", Moment.text(time))
                                .put("age_seconds", ageSeconds(time)));
        known(state.last())
                .ifPresent(time ->
                        object.put("first_backup", Moment.text(state.first()))
                                .put("last_backup", Moment.text(time))
                                .put("bytes", state.bytes())
                                .put("writers", state.writers()));
        nontransactional()
                .ifPresent(time -> object.put("nontransactional_age_seconds", ageSeconds(time)));
        return object.put("problem", problem()).toString();
    }
}
