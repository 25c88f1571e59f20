package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// How long leaderless replicas keep tombstones.
@Tag("slow")
class TombstoneRetentionTest {
    private static TablePolicy policy(int replicas) {
        return PolicyOptions.parse(
                        Map.of(
                                "replication", "quorum",
                                "conflict", "lww",
                                "read_quorum", "one",
                                "write_quorum", "one",
                                "version_age", "1m",
                                "shards", "1",
                                "replicas", String.valueOf(replicas)))
                .orElseThrow();
    }

    private final TestCluster world = new TestCluster(3);
    private final TestClient client = world.client();

    /// Messages that the last replica sent earlier may still arrive, with the deleted row.
    @Test
    void aTombstoneIsKeptForAWhileAfterEveryReplicaHasIt() {
        world.awaitCatalog();
        TestNode one = world.node("n1");
        TableId table = client.createTable(one, "carts", policy(3));
        client.put(one, table, "k", "v");
        world.run(Duration.ofSeconds(5));
        world.isolate("n3", true);
        client.delete(one, table, "k");
        world.run(Duration.ofSeconds(150));
        client.put(one, table, "other", "v");
        world.run(Duration.ofSeconds(115));

        world.isolate("n3", false);
        world.run(Duration.ofSeconds(30));
        assertThat(one.storedKeys("k")).hasSize(1);
        world.run(Duration.ofMinutes(3));
        assertThat(one.storedKeys("k")).isEmpty();
    }

    @Test
    void aSoleReplicaAlsoRemovesItsTombstones() {
        world.awaitCatalog();
        TestNode one = world.node("n1");
        TableId table = client.createTable(one, "carts", policy(1));
        client.put(one, table, "k", "v");
        client.delete(one, table, "k");
        for (int i = 0; i < 20; i++) client.put(one, table, "other", "v" + i);
        assertThat(world.nodes()).anyMatch(node -> !node.storedKeys("k").isEmpty());
        world.run(Duration.ofMinutes(5));
        assertThat(world.nodes()).allMatch(node -> node.storedKeys("k").isEmpty());
    }
}
