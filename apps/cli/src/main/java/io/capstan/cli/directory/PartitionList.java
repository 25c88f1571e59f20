package io.capstan.cli.directory;

import io.capstan.cli.directory.PartitionLine.Excess;
import io.capstan.cli.directory.PartitionLine.State;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.ClusterPlacements;
import io.capstan.client.net.StatisticsReader;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.Job;
import io.capstan.core.directory.Directory;
import io.capstan.core.directory.DirectoryEntry;
import io.capstan.core.directory.PartitionChange;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Placement;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.statistics.ClusterStatistics;
import io.capstan.core.statistics.ShardStatistics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Collects what `capstan directory list` shows: the catalog, and the nodes' figures if the user
/// may see them.
final class PartitionList {
    private final Directory directory;
    private final StatisticsReader reader;
    private final ClusterStatistics statistics;
    private final ClusterSettings settings;
    private final Localities localities;
    private final Placement ofTable;
    private final TreeMap<Bytes, ShardDescriptor> shards = new TreeMap<>();
    private final Map<NodeId, String> nodeNames = new TreeMap<>();
    private final Map<Bytes, Job> jobs = new TreeMap<>();

    PartitionList(CapstanClient client, ClusterCatalog catalog, Directory directory) {
        this.directory = directory;
        reader = StatisticsReader.of(client);
        statistics = statistics(reader, directory.table());
        settings = ClusterJobs.settings(catalog);
        localities = ClusterPlacements.localities(catalog);
        ofTable = ClusterPlacements.placement(catalog, directory.table());
        for (ShardDescriptor shard : catalog.shards())
            if (shard.table().equals(directory.table())) shards.put(shard.range().from(), shard);
        catalog.nodes().forEach(node -> nodeNames.put(node.id(), node.name()));
        for (Job job : ClusterJobs.all(catalog)) {
            if (job.hasEnded() || !job.kind().equals(PartitionChange.JOB_KIND)) continue;
            PartitionChange change = PartitionChange.decode(job.data());
            if (change.table().equals(directory.table())) jobs.put(change.prefix(), job);
        }
    }

    private static ClusterStatistics statistics(StatisticsReader reader, TableId table) {
        try {
            return reader.table(table, false);
        } catch (CapstanException _) {
            return ClusterStatistics.UNKNOWN;
        }
    }

    /// The partitions that have an entry or a job, that are too large or too hot, or whose prefixes
    /// are among `more`; then the shards without an entry.
    List<PartitionLine> lines(List<Bytes> more) {
        SortedSet<Bytes> prefixes = new TreeSet<>(more);
        prefixes.addAll(jobs.keySet());
        directory.entries().forEach(entry -> prefixes.add(entry.prefix()));
        for (ShardDescriptor shard : shards.values())
            if (!excesses(shard).isEmpty())
                directory.layout().prefixOf(shard.range()).ifPresent(prefixes::add);
        return Stream.concat(
                        prefixes.stream().flatMap(prefix -> line(prefix).stream()),
                        Stream.of(withoutEntry()))
                .toList();
    }

    /// Empty if the table was dropped while its rows were read.
    private Optional<PartitionLine> line(Bytes prefix) {
        KeyRange span = directory.layout().span(prefix);
        return Optional.ofNullable(shards.floorEntry(span.from()))
                .map(at -> line(prefix, span, at.getValue()));
    }

    private PartitionLine line(Bytes prefix, KeyRange span, ShardDescriptor shard) {
        Optional<DirectoryEntry> entry = directory.entry(prefix);
        Optional<Job> job = Optional.ofNullable(jobs.get(prefix));
        boolean isPlaced =
                entry.map(its -> its.isMetBy(shard, localities))
                        .orElseGet(() -> isWithinTablePlacement(shard));
        boolean isAlone = shard.range().equals(span);
        return new PartitionLine(
                Optional.of(directory.layout().format().nameOf(prefix)),
                entry.isPresent(),
                List.of(shard.shard()),
                nodes(List.of(shard)),
                leaders(List.of(shard)),
                entry.map(DirectoryEntry::placement).orElse(ofTable),
                isAlone ? bytes(List.of(shard)) : bytes(span),
                job.map(its -> its.state() == Job.State.PAUSED ? State.PAUSED : State.MOVING)
                        .orElse(isPlaced ? State.PLACED : State.MISPLACED),
                job.map(Job::id),
                isAlone ? excesses(shard) : List.of());
    }

    private PartitionLine withoutEntry() {
        List<ShardDescriptor> others =
                shards.values().stream()
                        .filter(shard -> directory.entryOf(shard.range()).isEmpty())
                        .toList();
        return new PartitionLine(
                Optional.empty(),
                false,
                others.stream().map(ShardDescriptor::shard).toList(),
                nodes(others),
                leaders(others),
                ofTable,
                bytes(others),
                others.stream().allMatch(this::isWithinTablePlacement)
                        ? State.PLACED
                        : State.MISPLACED,
                Optional.empty(),
                List.of());
    }

    private boolean isWithinTablePlacement(ShardDescriptor shard) {
        return shard.members().stream()
                .allMatch(member -> ofTable.allows(member.node(), localities));
    }

    private List<Excess> excesses(ShardDescriptor shard) {
        ShardStatistics figures = statistics.shard(shard).orElse(null);
        List<Excess> excesses = new ArrayList<>();
        if (figures == null) return excesses;
        if (figures.bytes() > settings.splitBytes()) excesses.add(Excess.LARGE);
        if (settings.splitLoad() > 0 && figures.load().perSecond() > settings.splitLoad())
            excesses.add(Excess.HOT);
        return excesses;
    }

    private List<String> nodes(List<ShardDescriptor> some) {
        return names(some.stream().flatMap(shard -> shard.members().stream()).map(Member::node));
    }

    private List<String> leaders(List<ShardDescriptor> some) {
        return names(
                some.stream()
                        .flatMap(shard ->
                                statistics.shard(shard).flatMap(ShardStatistics::leader).stream()));
    }

    private List<String> names(Stream<NodeId> nodes) {
        return nodes.map(node -> nodeNames.getOrDefault(node, node.toString()))
                .distinct()
                .sorted()
                .toList();
    }

    private Optional<Long> bytes(List<ShardDescriptor> some) {
        List<ShardStatistics> known =
                some.stream().flatMap(shard -> statistics.shard(shard).stream()).toList();
        return known.size() < some.size()
                ? Optional.empty()
                : Optional.of(known.stream().mapToLong(ShardStatistics::bytes).sum());
    }

    private Optional<Long> bytes(KeyRange span) {
        try {
            return reader.bytes(directory.table(), List.of(span)).stream().boxed().findFirst();
        } catch (CapstanException _) {
            return Optional.empty();
        }
    }
}
