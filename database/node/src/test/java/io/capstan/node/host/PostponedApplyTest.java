package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A follower that learns of a commit while it syncs later entries.
class PostponedApplyTest {
    private static final ShardId SHARD = new ShardId(2);

    private final TestCluster world = new TestCluster(3);
    private final TestClient client = world.client();
    private TableId table;
    private TestNode follower;

    @BeforeEach
    void commitWhileTheFollowerSyncs() {
        world.awaitCatalog();
        table = client.createTable(world.node("n1"), "t", TestCluster.policy(1));
        client.put(world.node("n1"), table, "first", "v");
        TestNode leader = world.node(world.leaderOf(SHARD));
        follower = world.node(leader.name.equals("n1") ? "n2" : "n1");
        client.put(leader, table, "k", "v");
        follower.stallSyncs(true);
        client.put(leader, table, "later", "v");
        world.run(Duration.ofMillis(500));
        assertThat(follower.storedKeys("k")).isEmpty();
    }

    @Test
    void appliesOnceTheSyncIsComplete() {
        follower.stallSyncs(false);
        world.run(Duration.ofMillis(10));
        assertThat(follower.storedKeys("k")).hasSize(1);
    }

    @Test
    void appliesAtOnceForARead() {
        assertThat(client.get(follower, table, "k", Consistency.EVENTUAL)).isEqualTo("v");
    }

    @Test
    void appliesOnceTheDiskCountsAsStalled() {
        world.run(Duration.ofSeconds(2));
        assertThat(follower.storedKeys("k")).hasSize(1);
    }
}
