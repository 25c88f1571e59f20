package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// The outcome of creating a table while nodes are down.
class CreateTableWithNodesDownTest {
    private final TestCluster world = new TestCluster(3);
    private final TestClient client = world.client();

    private TestNode loseAllBut(String name) {
        for (TestNode node : world.nodes()) if (!node.name.equals(name)) world.kill(node.name);
        return world.node(name);
    }

    @Test
    void createTableIsRefusedAtOnceWithoutALeader() {
        world.awaitCatalog();
        TestNode left = loseAllBut("n1");
        world.run(Duration.ofSeconds(5));
        Request creation = client.creation("carts", TestCluster.policy(1));
        client.send(left, creation);
        world.run(Duration.ofMillis(100));

        assertThat(client.answer(creation))
                .hasValueSatisfying(answer ->
                        assertThat(answer)
                                .isInstanceOfSatisfying(
                                        Refusal.class,
                                        refused ->
                                                assertThat(refused.code())
                                                        .isEqualTo(ErrorCode.NO_LEADER)));
    }

    @Test
    void aNewTableAvoidsTwoDeadNodesOfFive() {
        TestCluster five = new TestCluster(5);
        five.awaitCatalog();
        five.kill("n1");
        five.kill("n2");
        five.run(Duration.ofSeconds(20));
        TestClient user = five.client();
        TableId table = user.createTable(five.node("n3"), "carts", TestCluster.policy(16));

        assertThat(user.put(five.node("n3"), table, "apples", "7"))
                .isInstanceOf(Outcome.Done.class);
        assertThat(user.scan(five.node("n3"), table, 10)).hasSize(1);
    }

    @Test
    void createTableIsUnknownIfALeaderMayHaveWrittenIt() {
        world.awaitCatalog();
        TestNode leader = loseAllBut(world.leaderOf(ShardId.SYSTEM));

        assertThat(client.askToCreate(leader, "carts", TestCluster.policy(1)))
                .isInstanceOf(Outcome.Unknown.class);
    }
}
