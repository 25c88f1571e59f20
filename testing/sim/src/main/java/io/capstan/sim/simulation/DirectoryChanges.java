package io.capstan.sim.simulation;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.directory.Directory;
import io.capstan.core.directory.DirectoryEntry;
import io.capstan.core.directory.PartitionChange;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import io.capstan.core.locality.Placement;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.ControlJob;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.directory.DirectoryJob;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.NodeStates;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.workload.DirectoryMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Chooses changes of the directories for [Resharding]: it moves and resets the partitions that
/// clients are using, and pauses and cancels those jobs. Each place of the world is a zone, so an
/// entry can still be met after one of its nodes was replaced.
///
/// It checks that
/// 1. no shard ever begins inside a partition
/// 2. a partition keeps its own shard from the end of its job until its next job
/// 3. every entry is met once the faults have ended
final class DirectoryChanges {
    /// A table with so many entries gets no further one.
    private static final int MAX_ENTRIES = 3;

    private static final double RESETS = 0.25;
    private static final double LEADER_PREFERENCES = 0.5;
    private static final double CANCELLATIONS = 0.2;
    private static final double PAUSES = 0.15;

    private final int places;
    private final ViolationCollector violations;
    private final RunCounters counters;
    private final Randomness random;

    /// The nodes of each unfinished job's shard at the last look.
    private final SortedMap<Long, List<NodeId>> nodesByJob = new TreeMap<>();

    private Catalog catalog = new Catalog();

    DirectoryChanges(ExternalWorkload.Run run, RunCounters counters) {
        places = run.config().nodes();
        violations = run.violations();
        this.counters = counters;
        random = new Randomness(run.config().seed()).stream("directories");
    }

    static Locality localityOf(int place) {
        return new Locality("", "z" + place);
    }

    /// Empty if the key is in no partition, or its job is left to run.
    Optional<AdminOperation> changeAt(ClientLoad.HotKey hot) {
        return Directory.in(catalog.rows(), hot.table())
                .flatMap(directory ->
                        directory
                                .layout()
                                .prefixIn(hot.key())
                                .flatMap(prefix -> change(directory, prefix)));
    }

    private Optional<AdminOperation> change(Directory directory, Bytes hot) {
        boolean isFull = directory.entries().size() >= MAX_ENTRIES;
        Bytes prefix = isFull ? random.pick(directory.entries()).prefix() : hot;
        Optional<Job> running = DirectoryJob.on(catalog, directory.table(), prefix);
        if (running.isPresent()) return control(running.get());
        String name = directory.layout().format().nameOf(prefix);
        if (directory.entry(prefix).isPresent() && random.chance(isFull ? 2 * RESETS : RESETS))
            return Optional.of(new AdminOperation.ResetPartition(directory.table(), name));
        int replicas = catalog.table(directory.table()).orElseThrow().policy().replicas();
        return Optional.of(
                new AdminOperation.MovePartition(
                        directory.table(), name, placement(replicas), List.of()));
    }

    private Optional<AdminOperation> control(Job job) {
        if (random.chance(CANCELLATIONS))
            return Optional.of(new ControlJob(job.id(), ControlJob.Action.CANCEL));
        if (job.state() == Job.State.PAUSED)
            return Optional.of(new ControlJob(job.id(), ControlJob.Action.RESUME));
        return random.chance(PAUSES)
                ? Optional.of(new ControlJob(job.id(), ControlJob.Action.PAUSE))
                : Optional.empty();
    }

    private SortedMap<String, String> placement(int replicas) {
        List<String> zones = new ArrayList<>();
        for (int place = 1; place <= places; place++) zones.add(localityOf(place).toString());
        int count = replicas + random.below(2);
        while (zones.size() > count) zones.remove(random.below(zones.size()));
        SortedMap<String, String> options = new TreeMap<>();
        options.put(Placement.PLACES, String.join(",", zones));
        options.put(
                Placement.LEADER_PREFERENCE,
                random.chance(LEADER_PREFERENCES) ? random.pick(zones) : "none");
        return options;
    }

    /// The requests that let the paused jobs end.
    List<AdminOperation> resumptions() {
        return Jobs.unfinished(catalog).stream()
                .filter(job -> job.state() == Job.State.PAUSED)
                .<AdminOperation>map(job -> new ControlJob(job.id(), ControlJob.Action.RESUME))
                .toList();
    }

    /// Takes a later state of the catalog.
    void check(Catalog latest) {
        catalog = latest;
        for (Directory directory : directories())
            for (ShardDescriptor shard : catalog.shardsOf(directory.table()).values())
                if (directory.layout().divides(shard.range().from()))
                    violations.report(
                            ViolationCollector.BOUNDS, shard + " begins inside a partition");
        SortedMap<Bytes, Job> lastJobs = new TreeMap<>();
        for (Job job : Jobs.ofKind(catalog, DirectoryJob.KIND))
            lastJobs.put(PartitionChange.decode(job.data()).entryKey(), job);
        lastJobs.values().forEach(this::checkLast);
    }

    private void checkLast(Job job) {
        PartitionChange change = PartitionChange.decode(job.data());
        Directory directory = Directory.in(catalog.rows(), change.table()).orElse(null);
        if (directory == null) return;
        KeyRange span = directory.layout().span(change.prefix());
        ShardDescriptor shard = catalog.shardAt(change.table(), span.from()).orElse(null);
        if (shard == null) return;
        List<NodeId> nodes = NodeStates.voters(shard);
        List<NodeId> before =
                job.hasEnded() ? nodesByJob.remove(job.id()) : nodesByJob.put(job.id(), nodes);
        if (before != null && !before.containsAll(nodes))
            counters.markReached(DirectoryMark.PARTITION_CHANGED_NODES);
        if (job.state() == Job.State.CANCELLED && before != null)
            counters.markReached(DirectoryMark.PARTITION_MOVE_CANCELLED);
        if (job.state() != Job.State.DONE) return;
        if (before != null)
            counters.markReached(
                    change.after().isEmpty()
                            ? DirectoryMark.PARTITION_RESET
                            : DirectoryMark.PARTITION_PLACED);
        if (!change.after().isEmpty() && !shard.range().equals(span))
            violations.report(
                    ViolationCollector.BOUNDS,
                    "after the job '" + job.description() + "', the partition is in " + shard);
    }

    List<DirectoryEntry> unmetEntries() {
        Localities localities = Localities.in(catalog.rows());
        List<DirectoryEntry> unmet = new ArrayList<>();
        for (Directory directory : directories())
            for (DirectoryEntry entry : directory.entries())
                if (catalog.shardAt(directory.table(), entry.span().from())
                        .filter(shard -> entry.isMetBy(shard, localities))
                        .isEmpty()) unmet.add(entry);
        return unmet;
    }

    private List<Directory> directories() {
        return catalog.tables().stream()
                .flatMap(table -> Directory.in(catalog.rows(), table.id()).stream())
                .toList();
    }
}
