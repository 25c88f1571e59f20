package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;

/// A node lost records of some of its replicas, and gets new ones in their place.
class ReplicaReplacementTest {
    private final TestCluster world = new TestCluster(3);
    private final TestClient client = world.client();
    private TableId table = new TableId(0);

    private TestNode withRows() {
        world.awaitCatalog();
        table = client.createTable(world.node("n1"), "carts", TestCluster.policy(3));
        for (int i = 0; i < 60; i++) client.put(world.node("n1"), table, "k" + i, "v" + i);
        return world.node("n3");
    }

    @Test
    void aReplicaThatLostRecordsIsReplacedUnderANewId() {
        TestNode damaged = withRows();
        SortedMap<ShardId, ReplicaId> before = damaged.replicas();
        world.kill("n3");
        damaged.corruptLog(8);

        world.start("n3");

        assertThat(damaged.failures).isNotEmpty();
        world.runUntil("n3 is whole again", () -> damaged.votesInShards(4));
        SortedMap<ShardId, ReplicaId> after = damaged.replicas();
        assertThat(after.keySet()).isEqualTo(before.keySet());
        assertThat(after.values()).isNotEqualTo(before.values());
        world.kill("n1");
        for (int i = 0; i < 60; i++)
            assertThat(client.get(damaged, table, "k" + i)).isEqualTo("v" + i);
    }

    /// The corrupt records are still on the disk, but their replica is closed.
    @Test
    void aReplacedReplicaSurvivesMoreRestarts() {
        TestNode damaged = withRows();
        world.kill("n3");
        damaged.corruptLog(8);
        world.start("n3");
        for (int i = 0; i < 4; i++) {
            world.run(Duration.ofMillis(400L * i * i));
            world.kill("n3");
            world.start("n3");
        }
        world.runUntil("n3 is whole again", () -> damaged.votesInShards(4));
        SortedMap<ShardId, ReplicaId> after = damaged.replicas();
        damaged.failures.clear();

        world.kill("n3");
        world.start("n3");
        world.run(Duration.ofSeconds(5));

        assertThat(damaged.replicas()).isEqualTo(after);
        assertThat(damaged.votesInShards(4)).isTrue();
        assertThat(damaged.failures).isEmpty();
    }

    /// With one of the three nodes down there is no majority to replace it, so nothing is given up.
    @Test
    void aLostReplicaWaitsForAMajority() {
        TestNode damaged = withRows();
        world.kill("n3");
        damaged.corruptLog(8);
        world.kill("n2");
        world.start("n3");
        world.run(Duration.ofSeconds(10));
        assertThat(damaged.host().status().lost()).isNotEmpty();

        world.start("n2");

        world.runUntil("n3 is whole again", () -> damaged.votesInShards(4));
    }
}
