package io.capstan.cql.store;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.serving.cluster.ClusterNode;
import io.capstan.serving.cluster.ClusterView;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a level asks of the replicas of a shard, and whether enough of them are alive, as far as
/// this node knows. The regions of the nodes are CQL's data centres.
final class LiveReplicas {
    private final ClusterView view;
    private final SortedMap<NodeId, ClusterNode> nodes = new TreeMap<>();
    private boolean areAllAlive;
    private boolean hasRegions;

    LiveReplicas(ClusterView view) {
        this.view = view;
        refresh();
    }

    void refresh() {
        nodes.clear();
        for (ClusterNode node : view.nodes()) nodes.put(node.id(), node);
        areAllAlive = nodes.values().stream().allMatch(ClusterNode::isAlive);
        hasRegions = nodes.keySet().stream().map(this::regionOf).distinct().count() > 1;
    }

    ReplicaCount count(TableEntry table, Bytes key, Level level) {
        return switch (level) {
            case ANY, ONE, LOCAL_ONE -> ReplicaCount.ONE;
            case TWO -> ReplicaCount.exactly(2);
            case THREE -> ReplicaCount.exactly(3);
            case QUORUM, SERIAL, LOCAL_SERIAL -> ReplicaCount.MAJORITY;
            case ALL -> ReplicaCount.ALL;
            case LOCAL_QUORUM ->
                    isLocal(level) ? ReplicaCount.LOCAL_MAJORITY : ReplicaCount.MAJORITY;
            case EACH_QUORUM ->
                    hasRegions ? majorityOfEachRegion(holders(table, key)) : ReplicaCount.MAJORITY;
        };
    }

    /// So many replicas that they include a majority of each region, whichever they are.
    private ReplicaCount majorityOfEachRegion(List<Member> holders) {
        SortedMap<String, Integer> byRegion = new TreeMap<>();
        for (Member member : holders) byRegion.merge(regionOf(member.node()), 1, Integer::sum);
        int fewest = byRegion.values().stream().min(Integer::compare).orElse(1);
        return ReplicaCount.exactly(Math.max(1, holders.size() - (fewest - 1) / 2));
    }

    /// Null if enough replicas are alive.
    StoreOutcome.@Nullable Unavailable shortage(TableEntry table, Bytes key, Level level) {
        boolean isNumber = level == Level.TWO || level == Level.THREE;
        if (areAllAlive && !isNumber && !isLocal(level)) return null;
        int required = required(table, key, level);
        int alive = alive(table, key, level).size();
        return alive < required ? new StoreOutcome.Unavailable(level, required, alive) : null;
    }

    int required(TableEntry table, Bytes key, Level level) {
        if (level == Level.LOCAL_QUORUM && isLocal(level))
            return counted(table, key, level).size() / 2 + 1;
        return count(table, key, level).resolve(table.policy().replicas());
    }

    List<Member> alive(TableEntry table, Bytes key, Level level) {
        return counted(table, key, level).stream()
                .filter(member -> isAlive(member.node()))
                .toList();
    }

    private List<Member> counted(TableEntry table, Bytes key, Level level) {
        List<Member> holders = holders(table, key);
        if (!isLocal(level)) return holders;
        return holders.stream()
                .filter(member -> regionOf(member.node()).equals(regionOf(view.self())))
                .toList();
    }

    /// The replica that counts an increment: this node's, else the one that took the last write.
    ReplicaId coordinator(TableEntry table, Bytes key, Level level) {
        List<Member> alive = alive(table, key, level);
        for (Member member : alive) if (member.node().equals(view.self())) return member.replica();
        Optional<NodeId> last = shard(table, key).flatMap(shard -> view.leader(shard.shard()));
        for (Member member : alive)
            if (last.equals(Optional.of(member.node()))) return member.replica();
        return alive.isEmpty() ? ReplicaId.NONE : alive.getFirst().replica();
    }

    private List<Member> holders(TableEntry table, Bytes key) {
        return shard(table, key).map(ShardDescriptor::holders).orElse(List.of());
    }

    private Optional<ShardDescriptor> shard(TableEntry table, Bytes key) {
        Bytes routingKey = table.policy().partitioning().routingKey(key);
        for (ShardDescriptor shard : view.shards(table.id()))
            if (shard.range().contains(routingKey)) return Optional.of(shard);
        return Optional.empty();
    }

    private boolean isLocal(Level level) {
        return (level == Level.LOCAL_QUORUM || level == Level.LOCAL_ONE)
                && hasRegions
                && !regionOf(view.self()).isEmpty();
    }

    boolean isAlive(NodeId id) {
        ClusterNode node = nodes.get(id);
        return node == null || node.isAlive();
    }

    String regionOf(NodeId id) {
        ClusterNode node = nodes.get(id);
        return node == null ? "" : node.locality().region();
    }
}
