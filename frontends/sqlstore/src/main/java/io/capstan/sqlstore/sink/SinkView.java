package io.capstan.sqlstore.sink;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.job.StandingJobs;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.catalog.Standstills;
import io.capstan.core.consistency.Durations;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A sink as commands and the console show it.
public record SinkView(StandingJobs.Status status, long nowMillis, Optional<Instant> stalledSince) {
    public static SinkView of(CapstanClient client, String name) {
        return of(
                client,
                new StandingJobs(client).get(SinkDefinition.KIND, name),
                new ClusterJobs(client).standstills());
    }

    private static SinkView of(
            CapstanClient client, StandingJobs.Status status, Standstills standstills) {
        return new SinkView(
                status, client.runtime().wallMillis(), standstills.ofJob(status.jobId()));
    }

    public static List<SinkView> all(CapstanClient client) {
        Standstills standstills = new ClusterJobs(client).standstills();
        return new StandingJobs(client)
                .list(SinkDefinition.KIND).stream()
                        .map(status -> of(client, status, standstills))
                        .toList();
    }

    public SinkDefinition definition() {
        return SinkDefinition.CODEC.decode(status.job().definition());
    }

    public String state() {
        if (status.isPaused()) return "paused";
        if (status.job().listedNote().isBlocked()) return "blocked";
        if (stalledSince.isPresent()) return "stalled";
        return status.job().detail().isEmpty() ? "running" : "waiting";
    }

    public String problem() {
        return Standstills.describe(status.job().detail(), stalledSince);
    }

    public long lagSeconds() {
        return Math.max(0, nowMillis - status.job().checkpoint().reached().millis()) / 1_000;
    }

    /// By their names in JSON.
    public Map<String, Object> facts() {
        StandingJob job = status.job();
        SinkDefinition sink = definition();
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("name", job.name());
        facts.put("state", state());
        facts.put("problem", problem());
        facts.put("to", sink.target());
        facts.put("database", sink.database());
        facts.put("tables", List.copyOf(sink.tables().keySet()));
        facts.put("topics", sink.topics());
        facts.put("owner", job.owner());
        facts.put("job", status.jobId());
        facts.put("node", status.node());
        if (!job.checkpoint().state().isEmpty())
            facts.put("messages", SinkProgress.of(job).delivered());
        facts.put(
                "checkpoint", Instant.ofEpochMilli(job.checkpoint().reached().millis()).toString());
        facts.put("lag_seconds", lagSeconds());
        facts.put("held_bytes", job.growth().bytes());
        facts.put("max_lag", Durations.format(sink.maxLag()));
        facts.put("resolved", Durations.format(sink.resolvedInterval()));
        facts.put("on_gap", sink.resyncsAfterGap() ? "resync" : "stop");
        return facts;
    }
}
