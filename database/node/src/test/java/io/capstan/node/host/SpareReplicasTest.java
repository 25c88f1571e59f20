package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Outcome;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Spare replicas in a whole cluster.
class SpareReplicasTest {
    private static final TablePolicy SLOPPY =
            PolicyOptions.parse(
                            Map.of(
                                    "replication", "quorum",
                                    "conflict", "lww",
                                    "sloppy", "on",
                                    "read_quorum", "one",
                                    "shards", "1"))
                    .orElseThrow();

    private TestCluster world = new TestCluster(5);
    private TestClient client = world.client();
    private TableId table = new TableId(0);

    private void tableAmong(int nodes) {
        world = new TestCluster(nodes);
        client = world.client();
        world.awaitCatalog();
        table = client.createTable(world.node("n1"), "carts", SLOPPY);
        client.put(world.node("n1"), table, "k", "v");
    }

    /// The newest descriptor of the table's shard.
    private ShardDescriptor shard() {
        return world.nodes().stream()
                .filter(TestNode::isUp)
                .flatMap(node -> node.host().status().replicas().stream())
                .filter(each -> each.status().role() == ReplicaRole.QUORUM_MEMBER)
                .map(NodeStatus.ReplicaStatus::descriptor)
                .max((one, other) -> Long.compare(one.epoch(), other.epoch()))
                .orElseThrow();
    }

    private TestNode on(Member member) {
        return world.nodes().stream()
                .filter(node -> node.isUp() && node.id().equals(member.node()))
                .findFirst()
                .orElseThrow();
    }

    private List<NodeId> spares() {
        return shard().spares().stream().map(Member::node).toList();
    }

    @Test
    void aSpareHandsOverWritesWhileTheirReplicaIsDown() {
        tableAmong(5);
        List<TestNode> holders = shard().holders().stream().map(this::on).toList();
        world.kill(holders.get(1).name);
        world.kill(holders.get(2).name);
        world.run(Duration.ofSeconds(20));

        assertThat(client.put(holders.getFirst(), table, "k", "w"))
                .isInstanceOf(Outcome.Done.class);
        world.kill(holders.getFirst().name);
        TestNode back = world.start(holders.get(1).name);
        world.start(holders.get(2).name);

        world.runUntil(
                "the spare has handed it over",
                () -> client.get(back, table, "k", Consistency.EVENTUAL).equals("w"));
    }

    /// The disk of the node that accepted the write is lost, and the spare is cut off until the
    /// end.
    @Test
    void writesAcceptedByALostNodeSurvive() {
        tableAmong(5);
        List<TestNode> holders = shard().holders().stream().map(this::on).toList();
        TestNode spare = on(shard().spares().getFirst());
        world.kill(holders.get(1).name);
        world.kill(holders.get(2).name);
        world.run(Duration.ofSeconds(20));
        client.put(holders.getFirst(), table, "k", "w");
        NodeId lost = holders.getFirst().id();
        world.kill(holders.getFirst().name);
        world.isolate(spare.name, true);
        TestNode back = world.start(holders.get(1).name);
        world.start(holders.get(2).name);
        TestNode fresh = world.start("n6");
        world.run(Duration.ofSeconds(20));

        client.administer(back, ShardId.NONE, new AdminOperation.ReplaceNode(lost, fresh.id()));
        world.runUntil("the lost one is replaced", () -> shard().replicaOn(lost).isEmpty());
        assertThat(client.get(back, table, "k", Consistency.EVENTUAL)).isEqualTo("v");
        world.isolate(spare.name, false);

        world.runUntil(
                "all have it",
                () ->
                        shard().holders().stream()
                                .map(this::on)
                                .allMatch(each ->
                                        client.get(each, table, "k", Consistency.EVENTUAL)
                                                .equals("w")));
    }

    @Test
    void aNodeThatJoinsBecomesASpare() {
        tableAmong(3);
        assertThat(spares()).isEmpty();
        TestNode fresh = world.start("n4");
        world.runUntil("n4 is a spare", () -> spares().equals(List.of(fresh.id())));
    }

    @Test
    void aSpareOnARemovedNodeIsReplacedIfAnotherNodeIsFree() {
        tableAmong(4);
        NodeId leaving = spares().getFirst();
        TestNode fresh = world.start("n5");
        world.runUntil("there are two", () -> spares().size() == 2);
        client.administer(world.node("n1"), ShardId.NONE, new AdminOperation.RemoveNode(leaving));
        world.runUntil("it has gone", () -> spares().equals(List.of(fresh.id())));
        assertThat(shard().holders()).hasSize(3);
    }
}
