package io.capstan.server.telemetry;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.host.NodeStatus.PeerStatus;
import io.capstan.node.host.NodeStatus.ReplicaStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/// The metrics with a series for each shard, follower or node, rebuilt from the node's status at
/// each scrape.
///
/// Bounded to the first [#MAX_SHARDS] replicas by shard, the first [#MAX_FOLLOWERS] pairs of shard
/// and follower, and the first [#MAX_MEMBERS] nodes. Further replicas count only in the sums;
/// `/status` lists every shard.
final class ShardMetrics {
    static final int MAX_SHARDS = 64;
    static final int MAX_FOLLOWERS = 128;
    static final int MAX_MEMBERS = 32;

    private static final List<Metric> REPLICA_METRICS =
            List.of(
                    Metric.IS_LEADER,
                    Metric.HAS_LEADER,
                    Metric.TERM,
                    Metric.COMMIT,
                    Metric.APPLIED);

    private final Map<Metric, MultiGauge> gauges = new EnumMap<>(Metric.class);
    private final DisplayNames displayNames;

    ShardMetrics(MeterRegistry registry, DisplayNames displayNames) {
        this.displayNames = displayNames;
        for (Metric metric : REPLICA_METRICS) gauges.put(metric, gauge(metric, registry));
        for (Metric metric :
                List.of(
                        Metric.FOLLOWER_LAG,
                        Metric.MEMBER_STATE,
                        Metric.LINK_BROKEN,
                        Metric.NODE_INFO,
                        Metric.TABLE_INFO)) gauges.put(metric, gauge(metric, registry));
    }

    private static MultiGauge gauge(Metric metric, MeterRegistry registry) {
        return MultiGauge.builder(metric.key()).description(metric.doc()).register(registry);
    }

    void refresh(NodeStatus status) {
        List<ReplicaStatus> told = status.replicas().stream().limit(MAX_SHARDS).toList();
        replicas(Metric.IS_LEADER, told, of -> of.status().isLeader() ? 1 : 0);
        replicas(Metric.HAS_LEADER, told, of -> of.lacksLeader() ? 0 : 1);
        replicas(Metric.TERM, told, of -> of.status().term());
        replicas(Metric.COMMIT, told, of -> of.status().commit());
        replicas(Metric.APPLIED, told, of -> of.status().applied());
        publish(Metric.FOLLOWER_LAG, lags(status, told));
        publish(Metric.MEMBER_STATE, members(status));
        publish(Metric.LINK_BROKEN, links(status));
        publish(Metric.NODE_INFO, List.of(info(status)));
        publish(
                Metric.TABLE_INFO,
                told.stream()
                        .map(one -> one.descriptor().table())
                        .distinct()
                        .<Row<?>>map(this::info)
                        .toList());
    }

    private Row<?> info(TableId table) {
        return Row.of(Tags.of("table", table.toString(), "table_name", displayNames.of(table)), 1);
    }

    private void replicas(
            Metric metric, List<ReplicaStatus> told, ToDoubleFunction<ReplicaStatus> figure) {
        publish(
                metric,
                told.stream()
                        .<Row<?>>map(one -> Row.of(labels(one), figure.applyAsDouble(one)))
                        .toList());
    }

    private void publish(Metric metric, List<? extends Row<?>> rows) {
        Objects.requireNonNull(gauges.get(metric)).register(rows, true);
    }

    private static List<Row<?>> lags(NodeStatus status, List<ReplicaStatus> told) {
        Map<NodeId, String> names = new TreeMap<>();
        for (PeerStatus peer : status.peers()) names.put(peer.id(), peer.name());
        List<Row<?>> rows = new ArrayList<>();
        for (ReplicaStatus one : told)
            for (ActorStatus.PeerProgress peer : one.status().peers()) {
                if (rows.size() == MAX_FOLLOWERS) return rows;
                String name = names.getOrDefault(peer.node(), peer.node().toString());
                long lag = Math.max(0, one.status().last() - peer.match());
                rows.add(Row.of(labels(one).and("follower", name), lag));
            }
        return rows;
    }

    private static List<Row<?>> members(NodeStatus status) {
        return status.peers().stream()
                .limit(MAX_MEMBERS)
                .<Row<?>>map(
                        peer -> Row.of(Tags.of("member", peer.name()), number(peer.liveness())))
                .toList();
    }

    /// Broken links come first, so that the limit hides none of them.
    private static List<Row<?>> links(NodeStatus status) {
        return status.peers().stream()
                .sorted(Comparator.comparing(peer -> peer.linkFault().isEmpty()))
                .limit(MAX_MEMBERS)
                .<Row<?>>map(peer ->
                        Row.of(
                                Tags.of("member", peer.name()),
                                peer.linkFault().isPresent() ? 1 : 0))
                .toList();
    }

    private static int number(Liveness liveness) {
        return switch (liveness) {
            case ALIVE -> 0;
            case SUSPECTED -> 1;
            case DEAD -> 2;
        };
    }

    private static Row<?> info(NodeStatus status) {
        return Row.of(
                Tags.of(
                        "node",
                        status.name(),
                        "cluster",
                        status.cluster().toString(),
                        "incarnation",
                        Long.toString(status.incarnation())),
                1);
    }

    private static Tags labels(ReplicaStatus one) {
        return Tags.of(
                "table",
                one.descriptor().table().toString(),
                "shard",
                one.address().shard().toString());
    }
}
