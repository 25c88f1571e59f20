package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.VersionHold;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import io.capstan.storage.shard.StateGenerations;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Old versions that a reader holds, while the replicas that could serve it come and go.
class VersionHoldTest {
    private static final Duration LONG_AFTER_VERSION_AGE = Duration.ofSeconds(20);

    private final TestCluster world = TestCluster.atNewestVersion(3);
    private final TestClient client = world.client();
    private TableId table = TableId.SYSTEM;
    private ShardId shard = ShardId.NONE;
    private HybridTime snapshot = HybridTime.ZERO;

    @BeforeEach
    void writeTheVersionToHold() {
        world.awaitCatalog();
        createAndWrite("t", Duration.ofSeconds(5));
    }

    private void createAndWrite(String name, Duration pause) {
        Map<String, String> options = new TreeMap<>(Map.of("shards", "1", "version_age", "1s"));
        table = client.createTable(anyNode(), name, PolicyOptions.parse(options).orElseThrow());
        world.run(pause);
        var written = (Outcome.Done) client.put(anyNode(), table, "row", "held");
        snapshot = written.stamp();
        shard = written.shard();
    }

    @Test
    void eachLeaderServesHeldVersionsAlsoAfterItsRestart() {
        hold(Duration.ofHours(1), List.of(table));
        for (int round = 0; round < 4; round++) {
            overwriteAndWait();
            assertThat(readSnapshot().toString()).contains("held");
            String leader = world.leaderOf(shard);
            world.kill(leader);
            overwriteAndWait();
            world.start(leader);
        }
        assertThat(world.nodes()).allSatisfy(node -> assertThat(node.failures).isEmpty());
    }

    @Test
    void aHoldOutlastsASplitAndAMerge() {
        holdThroughSplitAndMerge();
    }

    private void holdThroughSplitAndMerge() {
        hold(Duration.ofHours(1), List.of(table));
        client.administer(
                anyNode(), ShardId.NONE, new AdminOperation.SplitTable(table, Bytes.utf8("row")));
        overwriteAndWait();
        Outcome.Done inRightHalf = (Outcome.Done) readSnapshot();
        assertThat(inRightHalf.shard()).isNotEqualTo(shard);
        assertThat(inRightHalf.toString()).contains("held");

        Bytes boundary = Partitioning.HASH.routingKey(Bytes.utf8("row")).slice(0, Long.BYTES);
        client.administer(
                anyNode(), ShardId.NONE, new AdminOperation.MergeShards(table, shard, boundary));
        overwriteAndWait();
        Outcome.Done merged = (Outcome.Done) readSnapshot();
        assertThat(merged.shard()).isEqualTo(shard);
        assertThat(merged.toString()).contains("held");
    }

    @Test
    void aHoldOutlastsASplitBeforeTheFirstCleanup() {
        createAndWrite("young", Duration.ofSeconds(1));
        world.run(Duration.ofMillis(1_500));

        holdThroughSplitAndMerge();
    }

    /// A replica that the node gets later may have the same keys in the store.
    @Test
    void aClosedReplicaLeavesNothingAndDoesNoCleanupThatWasDue() {
        client.put(anyNode(), table, "row", "newer");
        client.administer(anyNode(), ShardId.NONE, new AdminOperation.DropTable("t"));
        world.run(LONG_AFTER_VERSION_AGE);

        for (TestNode node : world.nodes())
            assertThat(StateGenerations.shardsWithKeys(node.store.latest())).doesNotContain(shard);
    }

    @Test
    void versionsGoWithoutFurtherWritesOnceTheLeaseHasRunOut() {
        hold(Duration.ofSeconds(30), List.of());
        overwriteAndWait();
        assertThat(anyNode().storedKeys("row")).hasSize(2);
        world.run(LONG_AFTER_VERSION_AGE);
        assertThat(world.nodes()).allSatisfy(node -> assertThat(node.storedKeys("row")).hasSize(1));
        assertThat(readSnapshot().toString()).contains("no longer has the versions");
    }

    @Test
    void aCleanupByClocksThatWereAheadGivesNoWrongAnswer() {
        table = client.createTable(anyNode(), "long", TestCluster.policy(1));
        world.run(Duration.ofSeconds(590));
        snapshot = ((Outcome.Done) client.put(anyNode(), table, "row", "held")).stamp();
        client.put(anyNode(), table, "row", "newer");
        world.run(Duration.ofSeconds(8));
        world.nodes().forEach(node -> node.setClockAhead(Duration.ofHours(2)));
        world.run(Duration.ofSeconds(10));
        for (TestNode node : world.nodes()) {
            node.flushStore();
            world.kill(node.name);
            node.setClockAhead(Duration.ZERO);
        }
        world.run(Duration.ofSeconds(1));
        world.nodes().forEach(node -> world.start(node.name));
        world.run(Duration.ofSeconds(10));
        assertThat(readSnapshot().toString()).contains("no longer has the versions");
    }

    @Test
    void aHoldOfAnotherTableKeepsNothing() {
        hold(Duration.ofHours(1), List.of(new TableId(table.value() + 1)));
        overwriteAndWait();
        assertThat(anyNode().storedKeys("row")).hasSize(1);
    }

    @Test
    void aHoldThatComesTooLateGivesNoWrongAnswerAfterARestart() {
        overwriteAndWait();
        client.createTable(anyNode(), "flushes_the_stores", TestCluster.policy(1));
        hold(Duration.ofHours(1), List.of());
        world.run(Duration.ofSeconds(3));
        for (String name : List.of("n1", "n2", "n3")) {
            world.kill(name);
            world.start(name);
            overwriteAndWait();
        }
        assertThat(readSnapshot().toString()).contains("no longer has the versions");
    }

    @Test
    void clientsCanWriteNothingButHoldsToTheSystemTable() {
        Mutation hold = put(new VersionHold(snapshot, snapshot, List.of()));
        for (Mutation other :
                List.of(
                        new Mutation.Delete(CatalogKeys.ROLES),
                        new Mutation.Put(VersionHold.key(2), Bytes.utf8("no hold"))))
            assertThat(write(List.of(hold, other)).toString())
                    .contains("cannot write the system table");
    }

    private void hold(Duration lease, List<TableId> tables) {
        var hold = new VersionHold(snapshot, snapshot.plusMillis(lease.toMillis()), tables);
        assertThat(write(List.of(put(hold)))).isInstanceOf(Outcome.Done.class);
    }

    private static Mutation put(VersionHold hold) {
        return new Mutation.Put(VersionHold.key(1), hold.encode());
    }

    private NodeOutcome write(List<Mutation> writes) {
        return client.ask(
                anyNode(),
                client.request(
                        TableId.SYSTEM,
                        Consistency.LINEARIZABLE,
                        tag -> new Command.ConditionalWrite(tag, List.of(), writes)));
    }

    private void overwriteAndWait() {
        world.run(Duration.ofSeconds(3));
        assertThat(client.put(anyNode(), table, "row", "newer")).isInstanceOf(Outcome.Done.class);
        world.run(LONG_AFTER_VERSION_AGE);
    }

    private NodeOutcome readSnapshot() {
        var read =
                new TransactionQuery.Read(
                        new RowsToRead.Keys(List.of(Bytes.utf8("row"))),
                        ReadTime.exactly(snapshot),
                        Optional.empty());
        return client.ask(anyNode(), client.request(table, Consistency.LINEARIZABLE, _ -> read));
    }

    private TestNode anyNode() {
        return world.nodes().stream().filter(TestNode::isUp).findFirst().orElseThrow();
    }
}
