package io.capstan.server.health;

import io.capstan.core.catalog.SystemGroupSize;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.JournalName;
import io.capstan.core.shard.ShardDescriptor;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// How many more nodes may fail before a table refuses normal requests. The shard that can lose the
/// fewest decides ([ClusterHealth]). Journals do not count, since only their own sides need them.
public record FaultTolerance(ClusterHealth health, ShardHealth weakest) {
    /// Empty if no shard is known.
    public static Optional<FaultTolerance> of(
            ClusterReport report, List<TableEntry> tables, List<ShardDescriptor> shards) {
        ClusterHealth health = report.health();
        List<TableId> journals =
                tables.stream()
                        .filter(table -> JournalName.isOne(table.name()))
                        .map(TableEntry::id)
                        .toList();
        return shards.stream()
                .filter(shard -> !journals.contains(shard.table()))
                .map(shard -> health.of(shard, policy(shard, tables)))
                .min(Comparator.comparingInt(ShardHealth::spareNodes))
                .map(weakest -> new FaultTolerance(health, weakest));
    }

    private static Optional<TablePolicy> policy(ShardDescriptor shard, List<TableEntry> tables) {
        return tables.stream()
                .filter(table -> table.id().equals(shard.table()))
                .findFirst()
                .map(TableEntry::policy);
    }

    /// One line for people.
    public static String describe(
            ClusterReport report, List<TableEntry> tables, List<ShardDescriptor> shards) {
        return of(report, tables, shards)
                .map(known -> known.line() + known.growth(report.nodes().size()))
                .orElse("the fault tolerance is unknown");
    }

    /// What will change, if the weakest shard is a system group that has not grown yet.
    private String growth(int nodes) {
        int size = SystemGroupSize.forNodes(nodes);
        int voters = weakest.shard().configuration().voters().size();
        if (!weakest.isSystemGroup() || voters >= size) return "";
        return String.format(
                Locale.ROOT,
                "; the system group grows from %d to %d voters once the new nodes have been alive"
                        + " for ten minutes, or a table has %d replicas",
                voters,
                size,
                size);
    }

    /// Whether any single node may fail.
    public boolean toleratesFailure() {
        return weakest.spareNodes() > 0;
    }

    public String line() {
        int spare = weakest.spareNodes();
        if (spare < 0) return name() + " refuses requests: " + left();
        if (spare == 0) return "no further node may fail: " + left();
        return "any "
                + (spare == 1 ? "node" : spare + " nodes")
                + " may fail next without any shard refusing requests";
    }

    private String name() {
        return weakest.isSystemGroup() ? "the system group" : weakest.shard().shard().toString();
    }

    private String left() {
        String missing =
                weakest.problems().entrySet().stream()
                        .map(each -> "; " + health.nameOf(each.getKey()) + ": " + each.getValue())
                        .collect(Collectors.joining());
        return String.format(
                "%s has %d of %d replicas working, and needs %d%s",
                name(),
                weakest.working(),
                weakest.shard().configuration().voters().size(),
                weakest.needed(),
                (weakest.needs().regions().isEmpty() ? "" : " and a majority in each region")
                        + missing);
    }
}
