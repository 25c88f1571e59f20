package io.capstan.console.cluster;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.json.JsonFields;
import io.capstan.server.health.ClusterHealth;
import io.capstan.server.health.ShardHealth;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// One page of the shards of a table, with the state of each replica. Those in most danger are
/// first.
public record ShardListPage(int total, int pageSize, List<Shard> shards) {
    private static final int PAGE_SIZE = 12;

    /// Pages are numbered from 0.
    public record Request(String table, long page) {}

    /// `spareNodes`: see [ShardHealth#spareNodes].
    public record Shard(long id, int spareNodes, List<Replica> replicas) {}

    /// `status`: as in its node's `/status`; empty if that node is silent. `problem`: why it does
    /// not keep up, if so. `missing`: see [#missingMutations].
    public record Replica(
            String node, Optional<Map<String, Object>> status, String problem, long missing) {}

    public static ShardListPage of(ClusterSample sample, Request request) {
        TableEntry table = sample.table(request.table());
        ClusterHealth health = sample.report().health();
        List<ShardHealth> all =
                sample.shards().stream()
                        .filter(shard -> shard.table().equals(table.id()))
                        .map(shard -> health.of(shard, Optional.of(table.policy())))
                        .sorted(Comparator.comparingLong(ShardHealth::working))
                        .toList();
        long skipped = (long) Math.clamp(request.page(), 0, all.size()) * PAGE_SIZE;
        return new ShardListPage(
                all.size(),
                PAGE_SIZE,
                all.stream()
                        .skip(skipped)
                        .limit(PAGE_SIZE)
                        .map(shard -> shard(sample, shard))
                        .toList());
    }

    private static Shard shard(ClusterSample sample, ShardHealth health) {
        long id = health.shard().shard().value();
        List<ClusterSample.Node> members =
                sample.nodes().stream()
                        .filter(node -> health.shard().replicaOn(node.entry().id()).isPresent())
                        .toList();
        List<Optional<Map<String, Object>>> statuses =
                members.stream().map(node -> status(node, id)).toList();
        List<Long> missing =
                missingMutations(statuses.stream().map(its -> its.orElse(Map.of())).toList());
        List<Replica> replicas = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            NodeEntry node = members.get(i).entry();
            replicas.add(
                    new Replica(
                            node.name(),
                            statuses.get(i),
                            health.problems().getOrDefault(node.id(), ""),
                            missing.get(i)));
        }
        return new Shard(id, health.spareNodes(), replicas);
    }

    private static Optional<Map<String, Object>> status(ClusterSample.Node node, long shard) {
        return node.replicas().stream()
                .filter(replica -> JsonFields.number(replica, "shard") == shard)
                .findFirst();
    }

    /// For each quorum replica, how many mutations it lacks that another one holds. Its status says
    /// how many it holds of each writer without a gap; those after a gap count as missing. Nodes
    /// before release 0.4 do not say it, and get 0.
    static List<Long> missingMutations(List<Map<String, Object>> statuses) {
        Map<String, Long> mostByWriter = new TreeMap<>();
        long[] held = new long[statuses.size()];
        for (int i = 0; i < held.length; i++) {
            if (statuses.get(i).get("holds") instanceof Map<?, ?> holds)
                for (var entry : holds.entrySet()) {
                    long count = ((Number) entry.getValue()).longValue();
                    held[i] += count;
                    mostByWriter.merge(entry.getKey().toString(), count, Math::max);
                }
            else held[i] = Long.MAX_VALUE;
        }
        long all = mostByWriter.values().stream().mapToLong(Long::longValue).sum();
        return Arrays.stream(held).mapToObj(count -> Math.max(0, all - count)).toList();
    }
}
