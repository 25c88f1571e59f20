package io.capstan.sim.scenario;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.Protocols;
import io.capstan.node.host.NodeStatus.ReplicaStatus;
import io.capstan.recording.scenario.CommandArguments;
import io.capstan.recording.scenario.ScenarioRequest;
import io.capstan.sim.world.SimNode;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/// The commands of a scenario that concern the whole cluster: its nodes, further tables, and the
/// system group.
record NodeSteps(ScenarioWorld world, ClientSteps clients) {

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    String join(CommandArguments words) {
        String name = words.next("a node");
        SimNode contact = world.node(words.takeOption("through").orElse("n1"));
        int place = Integer.parseInt(name.substring(1));
        if (place < 1
                || place > world.world().options().nodes()
                || world.world().nodes().stream().anyMatch(node -> node.place() == place))
            throw new IllegalArgumentException(name + " is not among the nodes that may join");
        SimNode node = world.world().startNode(place, name, List.of(contact));
        world.world().letClientsFollowPlaces();
        boolean joined = world.world().runUntil(() -> knows(contact, node), PATIENCE.toNanos());
        return name + (joined ? " has joined" : " has not joined");
    }

    private static boolean knows(SimNode node, SimNode peer) {
        return node.status().stream()
                .flatMap(status -> status.peers().stream())
                .anyMatch(known -> known.id().equals(peer.id()));
    }

    String createTable(CommandArguments words) {
        String name = words.next("a name");
        return run(
                words, new AdminOperation.CreateTable(name, words.policy(Protocols.REGISTRY, 1)));
    }

    String removeNode(CommandArguments words) {
        SimNode node = world.node(words.next("a node"));
        return run(words, new AdminOperation.RemoveNode(node.id()));
    }

    private String run(CommandArguments words, AdminOperation operation) {
        NodeOutcome outcome =
                clients.await(
                        words.takeOption("at").orElse(""),
                        TableId.SYSTEM,
                        ShardId.NONE,
                        Consistency.LINEARIZABLE,
                        operation,
                        PATIENCE);
        return outcome instanceof Outcome.Done ? "ok" : ScenarioRequest.formatOutcome(outcome);
    }

    /// The members in the newest epoch that a running replica has applied.
    String systemGroup() {
        ShardDescriptor group =
                world.world().nodes().stream()
                        .flatMap(node -> node.status().stream())
                        .flatMap(status -> status.replicas().stream())
                        .map(ReplicaStatus::descriptor)
                        .filter(shard -> shard.shard().equals(ShardId.SYSTEM))
                        .max(Comparator.comparingLong(ShardDescriptor::epoch))
                        .orElseThrow(() -> new IllegalArgumentException("no replica is up"));
        String learners = names(group, group.configuration().learners());
        return "voters "
                + names(group, group.configuration().voters())
                + (learners.isEmpty() ? "" : "; learners " + learners);
    }

    private String names(ShardDescriptor group, Collection<ReplicaId> replicas) {
        return replicas.stream()
                .flatMap(replica -> group.nodeOf(replica).flatMap(world.world()::nodeOf).stream())
                .map(SimNode::name)
                .sorted()
                .collect(Collectors.joining(" "));
    }
}
