package io.capstan.sim.scenario;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.host.NodeStatus.ReplicaStatus;
import io.capstan.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The replicas of the scenario's one shard, seen from outside, across all nodes.
final class ShardView {
    private static final long SECOND = 1_000_000_000L;

    private final ScenarioWorld world;

    /// Kept, so that clients can go on while no replica is up.
    private @Nullable TableId table;

    ShardView(ScenarioWorld world) {
        this.world = world;
    }

    private List<ReplicaStatus> replicas() {
        List<ReplicaStatus> replicas = new ArrayList<>();
        for (SimNode node : world.world().nodes()) {
            node.status().stream()
                    .flatMap(s -> s.replicas().stream())
                    .filter(r -> r.address().shard().value() > ShardId.SYSTEM.value())
                    .forEach(replicas::add);
        }
        return replicas;
    }

    /// The descriptor of the newest epoch that any replica has applied.
    ShardDescriptor descriptor() {
        return replicas().stream()
                .map(ReplicaStatus::descriptor)
                .max((a, b) -> Long.compare(a.epoch(), b.epoch()))
                .orElseThrow(() -> new IllegalArgumentException("no replica is up"));
    }

    TableId table() {
        if (table == null || !replicas().isEmpty()) table = descriptor().table();
        return table;
    }

    ReplicaId replicaOn(String name) {
        return descriptor()
                .replicaOn(world.node(name).id())
                .orElseThrow(() -> new IllegalArgumentException("no replica on " + name));
    }

    /// The leader of the newest term.
    Optional<NodeId> leader() {
        return replicas().stream()
                .filter(r -> r.status().isLeader())
                .max((a, b) -> Long.compare(a.status().term(), b.status().term()))
                .map(r -> r.address().node());
    }

    /// Waits until the shard has a leader or, if the table has none, until all replicas are open.
    boolean awaitAvailable(TablePolicy policy) {
        boolean led = policy.has(Trait.LEADER);
        int copies = policy.shards() * policy.replicas();
        return world.world()
                .runUntil(
                        () -> led ? leader().isPresent() : replicas().size() == copies,
                        30 * SECOND);
    }

    String leadership() {
        return leader().map(n -> n + " leads").orElse("nobody leads");
    }

    String memberNodes() {
        return String.join(
                " ", descriptor().members().stream().map(m -> m.node().toString()).toList());
    }

    List<String> members() {
        return List.of(descriptor().configuration().toString(), memberNodes());
    }

    List<String> status() {
        List<String> lines = new ArrayList<>();
        for (ReplicaStatus replica : replicas()) {
            String behind =
                    leader().isEmpty() ? "" : " behind=" + (commit() - replica.status().applied());
            lines.add(
                    replica.address().node()
                            + " "
                            + replica.status().label()
                            + behind
                            + (replica.failure().isEmpty() ? "" : " stopped"));
        }
        return lines;
    }

    private long commit() {
        return replicas().stream().mapToLong(r -> r.status().commit()).max().orElse(0);
    }

    String awaitAgreement() {
        boolean level = world.world().runUntil(this::allHaveAppliedAll, 20 * SECOND);
        return level ? "all hold the same" : "not all have caught up";
    }

    private boolean allHaveAppliedAll() {
        return replicas().stream().allMatch(r -> r.status().applied() == commit());
    }
}
