package io.capstan.cli.shard;

import io.capstan.cli.common.TextTable;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.statistics.ClusterStatistics;
import io.capstan.json.JsonObject;
import io.capstan.server.telemetry.LogLine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Formats shards, with the names of tables and nodes.
public final class ShardFormatter {
    private final Map<TableId, String> tables = new TreeMap<>();
    private final Map<NodeId, String> nodes = new TreeMap<>();
    private final Set<TableId> leaderlessTables = new TreeSet<>();

    public ShardFormatter(List<TableEntry> tables, List<NodeEntry> nodes) {
        for (TableEntry table : tables) {
            this.tables.put(table.id(), table.name());
            if (!table.policy().has(Trait.LEADER)) leaderlessTables.add(table.id());
        }
        nodes.forEach(node -> this.nodes.put(node.id(), node.name()));
    }

    String table(ShardDescriptor shard) {
        TableId id = shard.table();
        return tables.getOrDefault(id, id.equals(TableId.SYSTEM) ? "system" : id.toString());
    }

    String node(NodeId node) {
        return nodes.getOrDefault(node, node.toString());
    }

    /// One aligned line per shard below a header, or one JSON object per line. `leader` is asked
    /// only about shards that have leaders.
    public List<String> of(
            List<ShardDescriptor> shards,
            Function<ShardDescriptor, String> leader,
            Function<ShardDescriptor, String> sqlContent,
            ClusterStatistics statistics,
            boolean json) {
        if (json)
            return shards.stream()
                    .map(shard -> {
                        JsonObject line =
                                Usage.of(statistics.shard(shard))
                                        .addTo(json(shard, leaderText(shard, leader)));
                        String content = sqlContent.apply(shard);
                        return (content.isEmpty() ? line : line.put("sql_content", content))
                                .toString();
                    })
                    .toList();
        boolean hasSql = shards.stream().anyMatch(shard -> !sqlContent.apply(shard).isEmpty());
        TextTable rows =
                new TextTable(
                        "SHARD",
                        "TABLE",
                        "RANGE",
                        "LEADER",
                        "EPOCH",
                        "REPLICAS",
                        "SIZE",
                        "READS/S",
                        "WRITES/S",
                        hasSql ? "HOLDS" : "");
        for (ShardDescriptor shard : shards) {
            Usage usage = Usage.of(statistics.shard(shard));
            rows.row(
                    shard.shard().toString(),
                    table(shard),
                    range(shard),
                    leaderText(shard, leader),
                    Long.toString(shard.epoch()),
                    replicas(shard),
                    usage.size(),
                    usage.reads(),
                    usage.writes(),
                    LogLine.printable(sqlContent.apply(shard)));
        }
        return rows.lines();
    }

    String leaderText(ShardDescriptor shard, Function<ShardDescriptor, String> leader) {
        return leaderlessTables.contains(shard.table()) ? "-" : leader.apply(shard);
    }

    /// Hash ranges are printed as hashes, key ranges as keys.
    static String range(ShardDescriptor shard) {
        KeyRange range = shard.range();
        return bound(shard, range.from()) + ".." + bound(shard, range.until());
    }

    private static String bound(ShardDescriptor shard, Bytes bound) {
        if (bound.isEmpty()) return "";
        return shard.partitioning() == Partitioning.HASH ? bound.hex() : KeyText.of(bound);
    }

    private String replicas(ShardDescriptor shard) {
        return shard.members().stream()
                .map(member ->
                        node(member.node())
                                + unusualRole(shard, member)
                                        .map(role -> "(" + role + ")")
                                        .orElse(""))
                .collect(Collectors.joining(" "));
    }

    /// Empty for a voter that stays.
    private static Optional<String> unusualRole(ShardDescriptor shard, Member member) {
        if (shard.configuration().isLearner(member.replica())) return Optional.of("learner");
        if (shard.configuration().isSpare(member.replica())) return Optional.of("spare");
        return shard.configuration().voters().contains(member.replica())
                ? Optional.empty()
                : Optional.of("leaving");
    }

    private JsonObject json(ShardDescriptor shard, String leader) {
        return new JsonObject()
                .put("shard", shard.shard())
                .put("table", table(shard))
                .put("from", bound(shard, shard.range().from()))
                .put("until", bound(shard, shard.range().until()))
                .put("leader", leader)
                .put("epoch", shard.epoch())
                .put(
                        "replicas",
                        shard.members().stream().map(member -> json(shard, member)).toList());
    }

    private JsonObject json(ShardDescriptor shard, Member member) {
        return new JsonObject()
                .put("replica", member.replica())
                .put("node", node(member.node()))
                .put("role", unusualRole(shard, member).orElse("voter"));
    }
}
