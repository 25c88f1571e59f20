package io.capstan.cli.job;

import io.capstan.cli.common.TextTable;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ClusterJobs;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.catalog.PolicyChangeCodec;
import io.capstan.core.catalog.Standstills;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.ShardId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.time.HybridTime;
import io.capstan.json.JsonObject;
import io.capstan.node.control.job.LeasedKind;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A job as the commands show it, whatever row of the catalog it comes from.
///
/// `id`: a number, or `alter-TABLE` for the change of a policy, which has none. `progress`: in
/// words; may be empty. `record`: absent for removals, alterations and sagas.
public record JobView(
        String id,
        String kind,
        String description,
        Job.State state,
        String progress,
        String detail,
        Optional<Job> record,
        Optional<Instant> stalledSince) {
    /// The row of a standstill outlasts a pause or the end by a moment.
    public JobView {
        if (state == Job.State.PAUSED || state.compareTo(Job.State.DONE) >= 0)
            stalledSince = Optional.empty();
    }

    /// All jobs, by number, and then the running changes of policies.
    public static List<JobView> all(ClusterCatalog catalog) {
        RemovalFormatter removals = RemovalFormatter.of(catalog);
        Standstills standstills = ClusterJobs.standstills(catalog);
        SortedMap<Long, JobView> numbered = new TreeMap<>();
        List<Long> paused = JobKeys.idsUnder(JobKeys.PAUSED, catalog.rows(JobKeys.PAUSED));
        for (JobEntry job : removals.jobs())
            numbered.put(job.id(), of(job, paused.contains(job.id()), removals));
        for (Job job : ClusterJobs.all(catalog)) numbered.put(job.id(), of(job, standstills));
        return Stream.concat(numbered.values().stream(), alterations(catalog, standstills))
                .toList();
    }

    public static JobView of(Job job, Standstills standstills) {
        return new JobView(
                Long.toString(job.id()),
                job.kind(),
                job.description(),
                job.state(),
                job.total() > 0
                        ? job.done() + " of " + job.total()
                        : job.done() > 0 ? job.done() + " so far" : "",
                job.detail(),
                Optional.of(job),
                standstills.ofJob(job.id()));
    }

    static Job.State stateOf(JobEntry job) {
        return switch (job.state()) {
            case RUNNING -> Job.State.RUNNING;
            case DONE -> Job.State.DONE;
            case FAILED -> Job.State.FAILED;
        };
    }

    private static JobView of(JobEntry job, boolean isPaused, RemovalFormatter removals) {
        return new JobView(
                Long.toString(job.id()),
                job.work().target().isPresent() ? "replace" : "remove",
                removals.description(job),
                isPaused && job.isRunning() ? Job.State.PAUSED : stateOf(job),
                job.isRunning() ? removals.remainingShards(job) + " left" : "",
                job.detail(),
                Optional.empty(),
                removals.stalledSince(job));
    }

    private static Stream<JobView> alterations(ClusterCatalog catalog, Standstills standstills) {
        List<PolicyChange> running =
                catalog.rows(CatalogKeys.POLICY_CHANGES).values().stream()
                        .map(PolicyChangeCodec.INSTANCE::decode)
                        .filter(PolicyChange::isRunning)
                        .toList();
        List<TableEntry> tables = running.isEmpty() ? List.of() : catalog.tables();
        return running.stream()
                .flatMap(change ->
                        tables.stream()
                                .filter(table -> table.id().equals(change.table()))
                                .map(table ->
                                        new JobView(
                                                "alter-" + table.name(),
                                                "alter",
                                                "change the policy of " + table.name(),
                                                Job.State.RUNNING,
                                                "",
                                                catalog.progress(change),
                                                Optional.empty(),
                                                standstills.ofAlteration(table.id()))));
    }

    boolean hasEnded() {
        return record.map(Job::hasEnded).orElse(state != Job.State.RUNNING && !isOpenRemoval());
    }

    boolean isAutomatic() {
        return record.filter(Job::automatic).isPresent();
    }

    String stateText() {
        return state == Job.State.RUNNING && stalledSince.isPresent() ? "stalled" : storedState();
    }

    private String storedState() {
        return state.name().toLowerCase(Locale.ROOT);
    }

    String detailText() {
        return Standstills.describe(detail, stalledSince);
    }

    /// `job 7: drain node n3: running, 4 of 13`.
    public String line() {
        return "job "
                + id
                + ": "
                + description
                + ": "
                + stateText()
                + (progress.isEmpty() ? "" : ", " + progress)
                + (detailText().isEmpty() ? "" : "; " + detailText());
    }

    /// One line for each fact.
    List<String> facts() {
        TextTable facts = new TextTable("job", id);
        facts.row("kind", kind);
        facts.row("does", description);
        facts.row("state", stateText());
        if (!progress.isEmpty()) facts.row("progress", progress);
        if (!detailText().isEmpty()) facts.row("detail", detailText());
        record.ifPresent(job -> {
            if (!job.shards().isEmpty())
                facts.row(
                        "shards",
                        job.shards().stream()
                                .map(ShardId::toString)
                                .collect(Collectors.joining(" ")));
            facts.row(
                    "started",
                    instant(job.started()) + (job.automatic() ? " by the cluster" : " by a user"));
            facts.row(job.hasEnded() ? "ended" : "updated", instant(job.updated()));
        });
        if (!hasEnded() && !id.startsWith(SagaJobs.PREFIX))
            facts.row("can stop", canStop() ? "yes" : "no");
        return facts.lines();
    }

    public JsonObject json() {
        JsonObject json =
                new JsonObject()
                        .put("job", id.matches("\\d+") ? new JsonObject.Raw(id) : id)
                        .put("work", kind)
                        .put("description", description)
                        .put("state", storedState())
                        .put("progress", progress)
                        .put("detail", detail)
                        .put("automatic", isAutomatic())
                        .put(
                                "cancellable",
                                canStop() && record.filter(LeasedKind::includes).isEmpty());
        record.ifPresent(job ->
                json.put("needsDecision", job.needsDecision())
                        .put("done", job.done())
                        .put("left", Math.max(0, job.total() - job.done()))
                        .put("shards", job.shards().stream().map(ShardId::value).toList())
                        .put("started", instant(job.started()))
                        .put("updated", instant(job.updated())));
        stalledSince.ifPresent(time -> json.put("stalled_since", time.toString()));
        return json;
    }

    private boolean isOpenRemoval() {
        return List.of("remove", "replace").contains(kind)
                && (state == Job.State.RUNNING || state == Job.State.PAUSED);
    }

    private boolean canStop() {
        return isOpenRemoval()
                || record.filter(job -> job.cancellable() && !job.hasEnded() && !job.isUndoing())
                        .isPresent();
    }

    private static String instant(HybridTime time) {
        return Instant.ofEpochMilli(time.millis()).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
