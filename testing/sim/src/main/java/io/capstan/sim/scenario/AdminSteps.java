package io.capstan.sim.scenario;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.recording.scenario.ScenarioRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The administrative commands of a scenario: leadership and membership.
final class AdminSteps {
    private static final Duration TRANSFER_PATIENCE = Duration.ofSeconds(5);
    private static final Duration CHANGE_PATIENCE = Duration.ofSeconds(20);
    private static final long LEADERSHIP_NANOS = 3_000_000_000L;

    private final ScenarioWorld world;
    private final ShardView shard;
    private final ClientSteps clients;
    private long lastReplica = 100;

    AdminSteps(ScenarioWorld world, ShardView shard, ClientSteps clients) {
        this.world = world;
        this.shard = shard;
        this.clients = clients;
    }

    String elect(String name) {
        Optional<NodeId> wanted = Optional.of(world.node(name).id());
        for (int tries = 0; tries < 10; tries++) {
            if (shard.leader().equals(wanted)) return name + " leads";
            transfer(name);
            world.world().runUntil(() -> shard.leader().equals(wanted), LEADERSHIP_NANOS);
        }
        return name + " does not lead";
    }

    NodeOutcome transfer(String name) {
        return clients.await(
                "",
                shard.table(),
                shard.descriptor().shard(),
                Consistency.LINEARIZABLE,
                new AdminOperation.TransferLeadership(shard.replicaOn(name)),
                TRANSFER_PATIENCE);
    }

    String addMember(String name) {
        return change(List.of(new MemberChange.AddVoter(newMember(name))));
    }

    String addLearner(String name) {
        return change(List.of(new MemberChange.AddLearner(newMember(name))));
    }

    String remove(String name) {
        return change(List.of(new MemberChange.Remove(shard.replicaOn(name))));
    }

    String replace(String old, String with) {
        return change(
                List.of(
                        new MemberChange.Remove(shard.replicaOn(old)),
                        new MemberChange.AddVoter(newMember(with))));
    }

    /// A new replica on the node, or the learner that it already has.
    private Member newMember(String name) {
        NodeId node = world.node(name).id();
        return new Member(
                shard.descriptor().replicaOn(node).orElseGet(() -> new ReplicaId(++lastReplica)),
                node);
    }

    private String change(List<MemberChange> changes) {
        ShardDescriptor now = shard.descriptor();
        return ScenarioRequest.formatOutcome(
                clients.await(
                        "",
                        now.table(),
                        now.shard(),
                        Consistency.LINEARIZABLE,
                        new AdminOperation.ChangeMembers(now.epoch(), changes),
                        CHANGE_PATIENCE));
    }
}
