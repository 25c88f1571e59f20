package io.capstan.cli.job;

import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ClusterJobs;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.JobEntry.Work;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.Standstills;
import io.capstan.core.id.NodeId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Formats the jobs that remove or replace a node, with their progress and the names of nodes, as
/// of one version of the catalog.
public final class RemovalFormatter {
    private final Map<NodeId, String> names = new TreeMap<>();
    private final List<JobEntry> jobs;
    private final List<ShardDescriptor> shards;
    private final Standstills standstills;

    private RemovalFormatter(
            List<JobEntry> jobs,
            List<ShardDescriptor> shards,
            List<NodeEntry> nodes,
            Standstills standstills) {
        this.standstills = standstills;
        this.jobs = jobs;
        this.shards = shards;
        nodes.forEach(node -> names.put(node.id(), node.name()));
    }

    /// Requests from the cluster only what the jobs need.
    public static RemovalFormatter of(ClusterCatalog catalog) {
        List<JobEntry> jobs = catalog.jobs();
        if (jobs.isEmpty())
            return new RemovalFormatter(jobs, List.of(), List.of(), Standstills.NONE);
        boolean runs = jobs.stream().anyMatch(JobEntry::isRunning);
        RemovalFormatter lines =
                new RemovalFormatter(
                        jobs,
                        runs ? catalog.shards() : List.of(),
                        catalog.removedNodes(),
                        runs ? ClusterJobs.standstills(catalog) : Standstills.NONE);
        catalog.nodes().forEach(node -> lines.names.put(node.id(), node.name()));
        return lines;
    }

    public List<JobEntry> jobs() {
        return jobs;
    }

    /// The running jobs, one line each.
    public List<String> running() {
        return jobs.stream().filter(JobEntry::isRunning).map(this::line).toList();
    }

    /// All jobs, one line each.
    public List<String> lines() {
        return jobs.stream().map(this::line).toList();
    }

    /// All jobs, one JSON object each.
    public List<String> json() {
        return jobs.stream().map(this::json).toList();
    }

    /// The number of shards that still have a replica on the node.
    public long remainingShards(JobEntry job) {
        return shards.stream().filter(s -> s.replicaOn(job.work().node()).isPresent()).count();
    }

    Optional<Instant> stalledSince(JobEntry job) {
        return standstills.ofJob(job.id()).filter(_ -> job.isRunning());
    }

    String description(JobEntry job) {
        return switch (job.work()) {
            case Work.Replace(NodeId node, NodeId replacement) ->
                    "replace " + name(node) + " with " + name(replacement);
            case Work.Remove(NodeId node) -> "remove " + name(node);
        };
    }

    public String line(JobEntry job) {
        String state =
                switch (job.state()) {
                    case RUNNING ->
                            remainingShards(job)
                                    + (remainingShards(job) == 1 ? " shard" : " shards")
                                    + " left";
                    case DONE -> "done";
                    case FAILED -> "failed";
                };
        String detail = Standstills.describe(job.detail(), stalledSince(job));
        return "job "
                + job.id()
                + ": "
                + description(job)
                + ": "
                + state
                + (detail.isEmpty() ? "" : "; " + detail);
    }

    public String json(JobEntry job) {
        JsonObject json =
                new JsonObject()
                        .put("job", job.id())
                        .put("work", job.work() instanceof Work.Remove ? "remove" : "replace")
                        .put("node", name(job.work().node()));
        job.work().target().ifPresent(target -> json.put("replacement", name(target)));
        stalledSince(job).ifPresent(time -> json.put("stalled_since", time.toString()));
        return json.put("state", job.state().name().toLowerCase(Locale.ROOT))
                .put("left", job.isRunning() ? remainingShards(job) : 0)
                .put("detail", job.detail())
                .toString();
    }

    private String name(NodeId node) {
        return names.getOrDefault(node, node.toString());
    }
}
