package io.capstan.kafka.session;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.port.HostPort;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.store.KafkaNode;
import io.capstan.node.Protocols;
import io.capstan.serving.cluster.ClusterNode;
import io.capstan.serving.cluster.ClusterView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The nodes that serve Kafka's port, as this node names them to a client.
///
/// Every broker serves every call, so the choice only saves a hop. But a client stays with what it
/// was told. So a node that is cut off names brokers beyond the cut, which it takes for dead.
final class Brokers {
    record Broker(int id, HostPort address, ClusterNode node) {
        @Nullable String rack() {
            return node.locality().isNone() ? null : node.locality().toString();
        }
    }

    /// The shard of a partition or a group. `replicas` and `inSync` are ids of brokers.
    record Holders(int leader, List<Integer> replicas, List<Integer> inSync) {}

    private final KafkaNode shared;
    private final ClusterView view;
    private final SortedMap<NodeId, Broker> byNode = new TreeMap<>();
    private final Set<NodeId> dead = new TreeSet<>();
    private final Map<ShardId, Holders> holders = new LinkedHashMap<>();
    private final Broker self;
    private boolean namesDead;

    Brokers(Client client) {
        shared = client.shared;
        view = shared.node().view();
        for (ClusterNode node : view.nodes()) {
            if (!node.isAlive()) dead.add(node.id());
            // This node's own address may not be stored yet.
            node.address(GatewayKind.KAFKA)
                    .or(() ->
                            Optional.of(client.remote.localAddress())
                                    .filter(_ -> node.id().equals(view.self())))
                    .ifPresent(address ->
                            byNode.put(
                                    node.id(),
                                    new Broker(idOf(node.id()), HostPort.parse(address), node)));
        }
        self =
                Optional.ofNullable(byNode.get(view.self()))
                        .orElseThrow(Code.LEADER_NOT_AVAILABLE::rejection);
        namesDead = isInMinority();
    }

    private boolean isInMinority() {
        return 2 * dead.size() >= view.nodes().size();
    }

    /// Java's consumer needs the upper half of the numbers for its connections to coordinators.
    private static int idOf(NodeId node) {
        return Math.floorMod(node.value(), 1_000_000_000);
    }

    Broker self() {
        return self;
    }

    String clusterId() {
        return view.clusterId().toString();
    }

    /// Call it after [#holders], since it includes all that they name as leaders.
    List<Broker> listed() {
        return byNode.values().stream()
                .filter(each -> namesDead || !dead.contains(each.node.id()))
                .toList();
    }

    /// Present if [#holders] has sent the client away.
    Optional<Integer> leaderBeyondCut() {
        return holders.values().stream()
                .map(Holders::leader)
                .filter(id -> dead.contains(withId(id).node.id()))
                .findFirst();
    }

    Broker withId(int id) {
        return byNode.values().stream().filter(each -> each.id == id).findFirst().orElse(self);
    }

    Holders holders(Optional<TableEntry> table, Bytes prefix) {
        return table.flatMap(its -> view.shardOf(its.id(), prefix))
                .map(shard ->
                        holders.computeIfAbsent(
                                shard.shard(), _ -> holdersOf(table.orElseThrow(), shard, prefix)))
                .orElse(new Holders(self.id, List.of(self.id), List.of(self.id)));
    }

    private Holders holdersOf(TableEntry table, ShardDescriptor shard, Bytes prefix) {
        List<NodeId> nodes = shard.holders().stream().map(holder -> holder.node()).toList();
        return new Holders(
                leaderOf(table, shard, nodes, prefix).id,
                nodes.stream().map(Brokers::idOf).toList(),
                nodes.stream().filter(node -> !dead.contains(node)).map(Brokers::idOf).toList());
    }

    private Broker leaderOf(
            TableEntry table, ShardDescriptor shard, List<NodeId> nodes, Bytes prefix) {
        // The consumers of a topic with a weaker level are served on both sides. On the side with
        // most nodes, a shard may serve without a majority of its own.
        boolean sendsAway =
                table.policy().consistency() instanceof Consistency.Linearizable
                        && view.isCutOffFrom(table.id(), prefix)
                        && (isInMinority()
                                || !Protocols.REGISTRY.serves(
                                        table.policy(), shard, node -> !dead.contains(node)));
        namesDead |= sendsAway;
        Predicate<NodeId> isFit =
                node -> byNode.containsKey(node) && dead.contains(node) == sendsAway;
        List<NodeId> fit = nodes.stream().filter(isFit).toList();
        long choice = sendsAway ? shared.node().loop().randomLong() : shard.shard().value();
        return view.leader(shard.shard())
                .filter(leader -> !sendsAway && isFit.test(leader))
                .or(() ->
                        fit.isEmpty()
                                ? Optional.empty()
                                : Optional.of(fit.get(Math.floorMod(choice, fit.size()))))
                .map(byNode::get)
                .orElse(self);
    }
}
