package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DroppedRowsTest {
    /// On a full disk nothing else would make room.
    @Test
    void theRowsOfADroppedTableAreDeletedHoweverLongItsClosingTakes() {
        TestCluster world = new TestCluster(3);
        TestClient client = world.client();
        world.awaitCatalog();
        TestNode node = world.node("n1");
        for (int millis = 15; millis < 120; millis += 13) {
            client.put(node, client.createTable(node, "t", TestCluster.policy(1)), "dropped", "v");
            world.run(Duration.ofSeconds(1));
            assertThat(node.storedKeys("dropped")).isNotEmpty();
            client.send(
                    node,
                    client.request(
                            TableId.SYSTEM,
                            Consistency.LINEARIZABLE,
                            _ -> new AdminOperation.DropTable("t")));
            node.afterTurn = () -> node.stallSyncs(node.replicas().size() == 1);
            world.runUntil("the replica is closed", () -> node.replicas().size() == 1);
            world.run(Duration.ofMillis(millis));
            node.afterTurn = () -> {};
            node.stallSyncs(false);
            world.run(Duration.ofSeconds(2));

            assertThat(node.storedKeys("dropped")).isEmpty();
        }
    }
}
