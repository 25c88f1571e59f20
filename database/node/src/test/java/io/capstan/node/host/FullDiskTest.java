package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.AdminOperation.DropTable;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.kernel.actor.ResourcePressure.Level;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a cluster accepts while its disks are full.
class FullDiskTest {
    private static final ShardId SHARD = new ShardId(2);
    private static final long LITTLE = 64 << 20;
    private static final long MUCH = 64L << 30;

    private final TestCluster world = new TestCluster(3);
    private final TestClient client = world.client();

    private TableId table(String replication) {
        world.awaitCatalog();
        Map<String, String> options = new TreeMap<>(Map.of("replication", replication));
        options.put("shards", "1");
        if (replication.equals("quorum")) options.put("conflict", "lww");
        TablePolicy policy = PolicyOptions.parse(options).orElseThrow();
        TableId table = client.createTable(world.node("n1"), "carts", policy);
        assertThat(client.put(world.node("n1"), table, "k", "v")).isInstanceOf(Outcome.Done.class);
        return table;
    }

    private void setFreeBytes(long bytes) {
        for (TestNode node : world.nodes()) node.disk.setFreeBytes(bytes);
        world.run(Duration.ofSeconds(1));
    }

    private void assertRefused(NodeOutcome outcome) {
        assertThat(outcome).isInstanceOf(Refusal.class);
        assertThat(((Refusal) outcome).code()).isEqualTo(ErrorCode.DISK_FULL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "quorum"})
    void rowsCanBeDeletedAndReadButNotWritten(String replication) {
        TableId table = table(replication);
        TestNode node = world.node("n1");
        setFreeBytes(LITTLE);

        assertRefused(client.put(node, table, "k", "w"));
        assertThat(client.get(node, table, "k", Consistency.EVENTUAL)).isEqualTo("v");
        assertThat(client.delete(node, table, "k")).isInstanceOf(Outcome.Done.class);

        setFreeBytes(MUCH);
        assertThat(client.put(node, table, "k", "x")).isInstanceOf(Outcome.Done.class);
        assertThat(node.diskFullChanges).containsExactly(true, false);
    }

    @Test
    void theStatusSaysFullAlsoIfOnlyTheStoreFindsNoSpace() {
        TableId table = table("raft");
        TestNode leader = world.node(world.leaderOf(SHARD));
        TestNode follower =
                world.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
        follower.store.setFull(true);
        client.put(leader, table, "k", "w");
        world.run(Duration.ofSeconds(1));
        assertThat(follower.host().status().disk()).isEqualTo(Level.FULL);

        follower.store.setFull(false);
        world.run(Duration.ofSeconds(1));
        assertThat(follower.host().status().disk()).isEqualTo(Level.NORMAL);
    }

    @Test
    void tablesCanBeDropped() {
        table("raft");
        setFreeBytes(LITTLE);
        assertThat(client.administer(world.node("n1"), ShardId.SYSTEM, new DropTable("carts")))
                .isInstanceOf(Outcome.Done.class);
    }

    /// Otherwise the followers would use up the space that is reserved for deletions.
    @Test
    void aLeaderRefusesWritesWhileTheDisksOfMostMembersAreFull() {
        TableId table = table("raft");
        TestNode leader = world.node(world.leaderOf(SHARD));
        setFreeBytes(LITTLE);
        leader.disk.setFreeBytes(MUCH);
        world.run(Duration.ofMillis(200));
        client.delete(leader, table, "other");

        assertRefused(client.put(leader, table, "k", "w"));
        assertThat(client.delete(leader, table, "k")).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void writesContinueWhileOneFollowerIsFull() {
        TableId table = table("raft");
        TestNode leader = world.node(world.leaderOf(SHARD));
        TestNode follower =
                world.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
        follower.disk.setFreeBytes(LITTLE);
        world.run(Duration.ofSeconds(1));
        for (int i = 0; i < 5; i++)
            assertThat(client.put(leader, table, "k" + i, "w")).isInstanceOf(Outcome.Done.class);
    }

    /// An idle shard sends no messages that could say that there is room again.
    @Test
    void anIdleShardAcceptsWritesOnceThereIsRoom() {
        TableId table = table("raft");
        TestNode leader = world.node(world.leaderOf(SHARD));
        setFreeBytes(LITTLE);
        leader.disk.setFreeBytes(MUCH);
        world.run(Duration.ofSeconds(30));
        setFreeBytes(MUCH);
        Request put = client.putRequest(table, "k", "w");
        client.send(leader, put);
        assertThat(client.await(put)).isInstanceOf(Outcome.Done.class);
    }
}
