package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.Standstills;
import io.capstan.core.format.Feature;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.Mutation;
import io.capstan.core.time.HybridTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.LeasedKind;
import io.capstan.node.control.job.NodeStates;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Applies one rule to all jobs: one that has work, is not paused, and whose progress in the
/// catalog has not changed for [Standstills#LIMIT] stands still.
///
/// It runs at the leader of the system group and asks no job's runner, whose thread may be what
/// hangs. A new leader keeps the rows that it finds, and begins to count again for the other jobs.
final class StandstillWatch {
    private static final long INTERVAL_NANOS = 900_000_000L;

    /// `isFirst`: this leader has seen no other progress of the job.
    private record Seen(List<?> progress, long sinceNanos, HybridTime since, boolean isFirst) {}

    private final Catalog catalog;
    private final PendingWrites writes;
    private final SortedMap<Bytes, Seen> seen = new TreeMap<>();
    private long nextCheckNanos = Long.MIN_VALUE;

    StandstillWatch(Catalog catalog, PendingWrites writes) {
        this.catalog = catalog;
        this.writes = writes;
    }

    void reset() {
        seen.clear();
    }

    /// Whether it has something to forget or remove; the jobs themselves keep the runner awake.
    boolean hasWork() {
        return !seen.isEmpty() || !stalledKeys().isEmpty();
    }

    private Set<Bytes> stalledKeys() {
        return Standstills.in(catalog.rows()).rows().keySet();
    }

    void advance(Turn turn, JobSteps steps) {
        long nowNanos = turn.now().monotonicNanos();
        if (nowNanos < nextCheckNanos || catalog.clusterVersion() < Feature.STANDSTILLS.since())
            return;
        nextCheckNanos = nowNanos + INTERVAL_NANOS;
        SortedMap<Bytes, List<?>> active = progressOfActiveJobs(steps, turn.now().hybrid());
        seen.keySet().retainAll(active.keySet());
        active.forEach((key, progress) -> {
            Seen before = seen.get(key);
            if (before == null || !before.progress.equals(progress))
                seen.put(key, new Seen(progress, nowNanos, turn.now().hybrid(), before == null));
        });
        List<Mutation> changes = changesOfRows(nowNanos);
        if (!changes.isEmpty()) writes.write(turn, Standstills.PREFIX, List.of(), changes);
    }

    private List<Mutation> changesOfRows(long nowNanos) {
        Set<Bytes> marked = stalledKeys();
        List<Mutation> changes = new ArrayList<>();
        for (Bytes key : marked) if (!seen.containsKey(key)) changes.add(new Mutation.Delete(key));
        seen.forEach((key, last) -> {
            boolean standsStill = nowNanos - last.sinceNanos >= Standstills.LIMIT.toNanos();
            if (standsStill && !marked.contains(key))
                changes.add(new Mutation.Put(key, Standstills.valueOf(last.since)));
            if (!standsStill && !last.isFirst && marked.contains(key))
                changes.add(new Mutation.Delete(key));
        });
        return changes;
    }

    /// Values that change whenever a job gets on, and not when it only tries again.
    private SortedMap<Bytes, List<?>> progressOfActiveJobs(JobSteps steps, HybridTime now) {
        SortedMap<Bytes, List<?>> all = new TreeMap<>();
        for (Job job : Jobs.unfinished(catalog))
            if (job.state() != Job.State.PAUSED)
                progress(job, steps, now)
                        .ifPresent(its -> all.put(Standstills.keyOfJob(job.id()), its));
        for (JobEntry removal : catalog.jobs())
            if (removal.isRunning() && !NodeStates.isPaused(catalog, removal))
                all.put(
                        Standstills.keyOfJob(removal.id()),
                        List.of(catalog.shardsOn(removal.work().node()).size()));
        for (PolicyChange change : catalog.runningPolicyChanges())
            all.put(
                    Standstills.keyOfAlteration(change.table()),
                    List.of(change.step(), resizedShards(change)));
        return all;
    }

    private Optional<List<?>> progress(Job job, JobSteps steps, HybridTime now) {
        if (!LeasedKind.isStanding(job))
            return Optional.of(
                    List.of(job.state(), job.step(), job.done(), steps.progressWithinStep(job)));
        return catalog.jobRows().standing().stream()
                .filter(standing -> standing.isListedAs(job))
                .findFirst()
                .flatMap(standing -> standing.progress(now))
                .map(value -> List.of(value));
    }

    private long resizedShards(PolicyChange change) {
        return catalog.shardsOf(change.table()).values().stream()
                .filter(shard -> shard.configuration().voters().size() == change.to().replicas())
                .count();
    }
}
