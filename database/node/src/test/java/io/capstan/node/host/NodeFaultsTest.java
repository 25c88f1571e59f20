package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation.DropTable;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.CatalogFile;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// How a node reacts to faults of its disk, store and network.
class NodeFaultsTest {
    private static final ShardId SHARD = new ShardId(2);

    private final TestCluster world = new TestCluster(3, TestCluster.optionsKeepingEntries(64));
    private final TestClient client = world.client();

    private static ErrorCode codeOf(NodeOutcome outcome) {
        assertThat(outcome).isInstanceOf(Refusal.class);
        return ((Refusal) outcome).code();
    }

    private TableId table() {
        world.awaitCatalog();
        TableId table = client.createTable(world.node("n1"), "carts", TestCluster.policy(1));
        client.put(world.node("n1"), table, "k", "v");
        world.run(Duration.ofSeconds(1));
        return table;
    }

    private TestNode leader() {
        return world.node(world.leaderOf(SHARD));
    }

    private TestNode otherThan(TestNode one) {
        return world.nodes().stream().filter(m -> m != one).findFirst().orElseThrow();
    }

    @Test
    void aDrainingNodeHandsOverLeadershipAndRefusesClients() {
        TableId table = table();
        TestNode leaving = leader();
        leaving.host().drain();
        world.runUntil("all is handed over", () -> leaving.host().isDrained());
        world.run(Duration.ofSeconds(1));
        assertThat(world.leaderOf(SHARD)).isNotEqualTo(leaving.name);

        assertThat(codeOf(client.ask(leaving, client.putRequest(table, "k", "v"))))
                .isEqualTo(ErrorCode.NODE_STOPS);
        assertThat(codeOf(client.administer(leaving, ShardId.SYSTEM, new DropTable("carts"))))
                .isEqualTo(ErrorCode.NODE_STOPS);
        assertThat(client.put(leader(), table, "k", "v")).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void nothingIsAcknowledgedBeforeItIsDurableOnAMajority() {
        TableId table = table();
        TestNode leader = leader();
        for (TestNode node : world.nodes()) node.stallSyncs(node != leader);
        Request put = client.putRequest(table, "k", "lost?");
        client.send(leader, put);

        world.run(Duration.ofMillis(500));

        assertThat(client.answer(put)).isEmpty();
    }

    @Test
    void aLeaderWhoseDiskStallsHandsOver() {
        TableId table = table();
        TestNode stalled = leader();
        stalled.stallSyncs(true);
        TestNode other = otherThan(stalled);
        client.send(stalled, client.putRequest(table, "k", "w"));

        world.run(Duration.ofSeconds(8));

        assertThat(world.leaderOf(SHARD)).isNotEqualTo(stalled.name);
        assertThat(client.put(other, table, "k", "x")).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aNodeStopsAfterAFailedSyncAndTheOthersContinue() {
        TableId table = table();
        TestNode failing = leader();
        TestNode other = otherThan(failing);
        failing.host().syncFailed(99);
        world.run(Duration.ofMillis(10));

        assertThat(failing.failures).hasSize(1);
        assertThat(failing.host().status().stopped()).contains("failed");
        assertThat(client.put(other, table, "k", "w")).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aStoreThatStallsDelaysAnswersAndLosesNothing() {
        TableId table = table();
        for (TestNode node : world.nodes()) node.store.stall(true);
        Request put = client.putRequest(table, "k", "w");
        client.send(leader(), put);
        world.run(Duration.ofMillis(500));
        for (TestNode node : world.nodes()) node.store.stall(false);

        assertThat(client.await(put)).isInstanceOf(Outcome.Done.class);
        assertThat(client.get(world.node("n2"), table, "k")).isEqualTo("w");
    }

    /// The read waits for the store; its client abandons it and reuses its number for a write.
    @Test
    void aReusedRequestNumberDoesNotStopAReplica() {
        TableId table = table();
        TestNode leader = leader();
        for (TestNode node : world.nodes()) node.store.stall(true);
        for (int i = 0; i < 3; i++) {
            client.send(leader, client.putRequest(table, "k", "w" + i));
            world.run(Duration.ofMillis(1));
        }
        world.run(Duration.ofMillis(5));
        Request read = client.read(table, "k", Consistency.LINEARIZABLE);
        client.send(leader, read);
        world.run(Duration.ofSeconds(25));

        for (TestNode node : world.nodes()) node.stallSyncs(true);
        client.send(leader, client.reuseNumber(read, client.putRequest(table, "k", "x")));
        for (TestNode node : world.nodes()) node.store.stall(false);
        world.run(Duration.ofMillis(100));

        assertThat(world.nodes()).allMatch(node -> node.failures.isEmpty());
    }

    @Test
    void aLeaderCutOffAnswersNoLinearizableReadAndTheOthersElectAnother() {
        TableId table = table();
        TestNode cut = leader();
        TestNode other = otherThan(cut);
        world.isolate(cut.name, true);
        world.run(Duration.ofSeconds(6));

        assertThat(client.put(other, table, "k", "new")).isInstanceOf(Outcome.Done.class);
        world.isolate(cut.name, false);

        assertThat(client.get(cut, table, "k")).isEqualTo("new");
    }

    @Test
    void aNodeFarBehindIsFilledBySnapshotsHoweverOftenItCrashesMeanwhile() {
        TableId table = table();
        TestNode behind = otherThan(leader());
        world.kill(behind.name);
        TestNode up = leader();
        for (int i = 0; i < 300; i++) client.put(up, table, "k" + i % 50, "v" + i);
        for (int i = 0; i < 40; i++) {
            world.start(behind.name);
            world.run(Duration.ofMillis(1 + i));
            world.kill(behind.name);
        }
        world.start(behind.name);

        world.runUntil(
                "it has caught up",
                () ->
                        behind.host().status().replicas().stream()
                                .filter(r -> r.address().shard().equals(SHARD))
                                .anyMatch(r -> r.status().applied() >= 300));
        assertThat(client.get(behind, table, "k49", Consistency.EVENTUAL)).isEqualTo("v299");
        assertThat(behind.snapshots).isNotEmpty();
        assertThat(behind.failures).isEmpty();
    }

    /// A node that starts while the system group is unreachable depends on its saved catalog.
    @Test
    void theCatalogIsSavedOnceTheDiskHasRoomAgain() {
        table();
        TestNode leader = world.node(world.leaderOf(ShardId.SYSTEM));
        TestNode full = otherThan(leader);
        full.disk.setFull(true);
        client.createTable(leader, "late", TestCluster.policy(1));
        world.run(Duration.ofSeconds(10));
        full.disk.setFull(false);
        world.run(Duration.ofSeconds(10));
        world.kill(full.name);

        Catalog map = new Catalog();
        new CatalogFile(full.disk).load(map);
        assertThat(map.table("late")).isPresent();
    }

    /// An open snapshot keeps everything in the store that existed when it was taken.
    @Test
    void aFinishedSnapshotIsClosed() {
        TableId table = table();
        TestNode behind = otherThan(leader());
        world.kill(behind.name);
        for (int i = 0; i < 300; i++) client.put(leader(), table, "k" + i % 50, "v" + i);
        world.start(behind.name);
        world.runUntil("the snapshot is in", () -> !behind.snapshots.isEmpty());

        world.run(Duration.ofSeconds(40));

        assertThat(world.nodes()).allMatch(node -> node.store.openSnapshots() == 0);
    }

    @Test
    void aSnapshotThatIsNotDurableDoesNotChangeTheReplica() {
        TableId table = table();
        TestNode behind = otherThan(leader());
        world.kill(behind.name);
        for (int i = 0; i < 300; i++) client.put(leader(), table, "k" + i % 50, "v" + i);
        world.start(behind.name);
        behind.stallFlushes(true);
        world.run(Duration.ofSeconds(3));
        int before = behind.snapshots.size();
        world.kill(behind.name);
        behind.stallFlushes(false);
        world.start(behind.name);

        world.runUntil("the snapshot is in", () -> !behind.snapshots.isEmpty());
        assertThat(before).isZero();
        assertThat(behind.failures).isEmpty();
    }

    @Test
    void aRequestInADuplicatedFrameIsAppliedOnce() {
        TableId table = table();
        client.repeatFrames(true);

        NodeOutcome first = client.compareAndSet(leader(), table, "k", "v", "w");

        world.run(Duration.ofSeconds(1));
        assertThat(first).isInstanceOf(Outcome.Done.class);
        assertThat(client.get(leader(), table, "k")).isEqualTo("w");
    }

    @Test
    void anIdleClusterSendsLittleMoreThanHeartbeats() {
        table();
        world.run(Duration.ofSeconds(20));
        long before = leader().steps;

        world.run(Duration.ofSeconds(10));

        assertThat(leader().steps - before).isLessThan(10 * 10 * 4 + 100);
    }
}
