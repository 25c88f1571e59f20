package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Dropping tables.
class DropTableTest {
    private final TestCluster world = new TestCluster(3);
    private final TestClient client = world.client();
    private final TestNode n1 = world.node("n1");
    private final TestNode n2 = world.node("n2");
    private final TestNode n3 = world.node("n3");

    private TableId table() {
        world.awaitCatalog();
        TableId table = client.createTable(n1, "carts", TestCluster.policy(4));
        client.put(n1, table, "k", "v");
        return table;
    }

    private NodeOutcome drop(TestNode at, String name) {
        return client.administer(at, ShardId.NONE, new AdminOperation.DropTable(name));
    }

    private static List<ShardId> shardsAt(TestNode node) {
        return node.host().status().replicas().stream().map(r -> r.address().shard()).toList();
    }

    private static ErrorCode code(NodeOutcome outcome) {
        return ((Refusal) outcome).code();
    }

    @Test
    void aDroppedTableIsGoneEverywhere() {
        TableId table = table();
        assertThat(drop(n2, "carts")).isInstanceOf(Outcome.Done.class);
        for (TestNode node : world.nodes())
            world.runUntil(
                    node.name + " holds the system group alone",
                    () -> shardsAt(node).equals(List.of(ShardId.SYSTEM)));
        assertThat(code(client.put(n3, table, "k", "w"))).isEqualTo(ErrorCode.UNKNOWN_TABLE);
    }

    @Test
    void aNodeThatWasDownMeanwhileDropsItsReplicasWhenItReturns() {
        table();
        world.runUntil("n3 holds them", () -> shardsAt(n3).size() == 5);
        world.kill("n3");
        drop(n1, "carts");
        world.run(Duration.ofSeconds(5));

        world.start("n3");

        world.runUntil("its replicas are gone", () -> shardsAt(n3).equals(List.of(ShardId.SYSTEM)));
        assertThat(n3.failures).isEmpty();
        world.kill("n3");
        world.start("n3");
        world.run(Duration.ofSeconds(2));
        assertThat(shardsAt(n3)).containsExactly(ShardId.SYSTEM);
        assertThat(n3.failures).isEmpty();
    }

    @Test
    void aTableCreatedAgainUnderTheSameNameIsEmpty() {
        TableId first = table();
        drop(n1, "carts");
        TableId second = client.createTable(n1, "carts", TestCluster.policy(4));
        assertThat(second).isNotEqualTo(first);
        assertThat(client.get(n1, second, "k")).isEmpty();
        world.runUntil(
                "n2 holds the new shards alone",
                () ->
                        shardsAt(n2).size() == 5
                                && shardsAt(n2).stream()
                                        .noneMatch(s -> s.value() > 1 && s.value() < 6));
    }

    @Test
    void theSystemTableAndUnknownOnesAreNotDropped() {
        table();
        String system =
                n1.host().status().replicas().getFirst().descriptor().table().equals(TableId.SYSTEM)
                        ? "system"
                        : "";
        assertThat(code(drop(n1, system))).isEqualTo(ErrorCode.SYSTEM_TABLE);
        assertThat(code(drop(n1, "nowhere"))).isEqualTo(ErrorCode.NO_LEADER);
    }
}
