package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import io.capstan.storage.log.LogOptions;
import org.junit.jupiter.api.Test;

/// A log that is damaged while its node runs.
class LogCorruptionAtRuntimeTest {
    private static final ShardId QUIET = new ShardId(2);

    /// Segments of 16 KiB, two of which are kept, and no cache.
    private static final LogOptions SMALL = new LogOptions(16 << 10, 2, 0, 0, 4 << 10, 128 << 20);

    private final TestCluster world =
            new TestCluster(3, TestCluster.optionsKeepingEntries(32), SMALL);
    private final TestClient client = world.client();

    private static boolean hasLost(TestNode node, ShardId shard) {
        return node.host().status().lost().stream().anyMatch(l -> l.shard().equals(shard));
    }

    /// The entries of a quiet shard are read only when the log reclaims their segment.
    @Test
    void aReplicaWithCorruptRecordsIsReplaced() {
        world.awaitCatalog();
        TableId quiet = client.createTable(world.node("n1"), "quiet", TestCluster.policy(1));
        TableId busy = client.createTable(world.node("n1"), "busy", TestCluster.policy(1));
        for (int i = 0; i < 20; i++) client.put(world.node("n1"), quiet, "k" + i, "v" + i);
        TestNode spoilt = world.node(world.leaderOf(QUIET).equals("n3") ? "n2" : "n3");
        spoilt.corruptLog(60);
        for (int i = 0; i < 200; i++)
            client.put(world.node("n1"), busy, "k" + i, "v".repeat(1_000));

        world.runUntil("the loss is known", () -> hasLost(spoilt, QUIET));
        world.runUntil("it is replaced", () -> !hasLost(spoilt, QUIET));
        assertThat(client.get(spoilt, quiet, "k7")).isEqualTo("v7");
    }
}
