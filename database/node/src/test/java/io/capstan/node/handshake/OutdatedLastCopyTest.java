package io.capstan.node.handshake;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.TableId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.Protocols;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import io.capstan.node.host.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Both replicas of a leaderless shard start from old copies, so that one must be kept.
class OutdatedLastCopyTest {
    private final TestCluster cluster = TestCluster.atNewestVersion(5);
    private final TestClient client = cluster.client();

    private void restore(TestNode... nodes) {
        for (TestNode node : nodes) cluster.kill(node.name);
        cluster.run(Duration.ofSeconds(6));
        for (TestNode node : nodes) {
            node.restoreFrom(cluster.node("copy-" + node.name));
            cluster.start(node.name);
        }
    }

    @ParameterizedTest
    @CsvSource({"quorum, false", "quorum, true", "multi_primary, false", "multi_primary, true"})
    void itPassesItsRowsOnAndIsReplacedWithoutNumberingAWrite(String replication, boolean atOnce) {
        var options =
                Map.of(
                        "replication",
                        replication,
                        "conflict",
                        "lww",
                        "replicas",
                        "2",
                        "shards",
                        "1");
        TableId table =
                client.createTable(
                        cluster.node("n1"),
                        "t",
                        Protocols.REGISTRY.parse(new TreeMap<>(options)).orElseThrow());
        cluster.run(Duration.ofSeconds(2));
        ShardDescriptor shard =
                cluster.nodes().stream()
                        .flatMap(node -> node.host().status().replicas().stream())
                        .map(NodeStatus.ReplicaStatus::descriptor)
                        .filter(each -> each.table().equals(table))
                        .findFirst()
                        .orElseThrow();
        List<TestNode> holders =
                cluster.nodes().stream().filter(node -> shard.holdsRowsOn(node.id())).toList();
        client.put(holders.getFirst(), table, "old", "v");
        cluster.run(Duration.ofSeconds(2));
        for (TestNode node : holders) cluster.copy(node.name, "copy-" + node.name);
        for (TestNode node : holders) client.put(node, table, "lost", "v");
        cluster.run(Duration.ofSeconds(2));

        if (atOnce) restore(holders.getFirst(), holders.getLast());
        else {
            restore(holders.getFirst());
            cluster.runUntil(
                    "one replica is given up",
                    () ->
                            holders.getLast()
                                            .host()
                                            .status()
                                            .replicas()
                                            .getLast()
                                            .descriptor()
                                            .epoch()
                                    > 1);
            restore(holders.getLast());
        }
        for (int i = 0; i < 200; i++) {
            client.send(holders.get(i % 2), client.putRequest(table, "new", "v"));
            cluster.run(Duration.ofMillis(100));
        }

        for (TestNode node : holders) {
            assertThat(node.replicas().get(shard.shard()))
                    .isNotNull()
                    .isNotIn(shard.configuration().voters());
            assertThat(node.storedKeys("old")).isNotEmpty();
            assertThat(node.storedKeys("new")).isNotEmpty();
            assertThat(node.failures).allMatch(failure -> failure.contains("is outdated"));
        }
    }
}
