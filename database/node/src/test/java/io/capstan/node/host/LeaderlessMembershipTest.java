package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.JobEntryCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.version.ConflictRule;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.kernel.port.KvBatch;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import io.capstan.node.host.NodeStatus.ReplicaStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Leaderless tables get new replicas like all others: through jobs, and at the request of the node
/// that lost one.
@Tag("slow")
class LeaderlessMembershipTest {
    private static final int SHARDS = 3;
    private static final int ROWS = 60;

    private final TestCluster world = new TestCluster(3);
    private final TestClient client = world.client();
    private TableId table = new TableId(0);

    private void tableWithRows(ReplicaCount read, ReplicaCount write) {
        world.awaitCatalog();
        TablePolicy policy =
                new TablePolicy(
                        "quorum",
                        3,
                        SHARDS,
                        Partitioning.HASH,
                        Duration.ofMinutes(1),
                        Consistency.EVENTUAL,
                        Optional.empty(),
                        Optional.of(
                                new QuorumPolicy(read, write, ConflictRule.LWW, Duration.ZERO)));
        table = client.createTable(world.node("n1"), "carts", policy);
        for (int i = 0; i < ROWS; i++) client.put(world.node("n1"), table, "k" + i, "v" + i);
    }

    private void everyRowIsReadAt(TestNode node) {
        for (int i = 0; i < ROWS; i++)
            assertThat(client.get(node, table, "k" + i, Consistency.EVENTUAL)).isEqualTo("v" + i);
    }

    private static List<ShardDescriptor> shardsOn(TestNode node) {
        return node.host().status().replicas().stream()
                .filter(each -> each.status().role() == ReplicaRole.QUORUM_MEMBER)
                .map(ReplicaStatus::descriptor)
                .filter(shard -> !shard.configuration().isJoint())
                .toList();
    }

    private void untilItHoldsAll(TestNode node) {
        world.runUntil(
                "every shard has a whole replica at " + node.id(),
                () -> shardsOn(node).size() == SHARDS);
    }

    @Test
    void aLostNodeIsReplaced() {
        tableWithRows(ReplicaCount.MAJORITY, ReplicaCount.MAJORITY);
        NodeId lost = world.node("n3").id();
        world.kill("n3");
        TestNode fresh = world.start("n4");
        world.run(Duration.ofSeconds(5));

        client.administer(
                world.node("n1"), ShardId.NONE, new AdminOperation.ReplaceNode(lost, fresh.id()));

        untilItHoldsAll(fresh);
        assertThat(shardsOn(fresh))
                .allSatisfy(shard -> assertThat(shard.replicaOn(lost)).isEmpty());
        world.kill("n1");
        everyRowIsReadAt(fresh);
    }

    /// Every write is first on one node alone.
    @Test
    void aReplacedLiveNodeHandsOverItsOwnWrites() {
        tableWithRows(ReplicaCount.ONE, ReplicaCount.ONE);
        NodeId leaving = world.node("n1").id();
        TestNode fresh = world.start("n4");
        world.run(Duration.ofSeconds(5));

        client.administer(
                world.node("n2"),
                ShardId.NONE,
                new AdminOperation.ReplaceNode(leaving, fresh.id()));

        untilItHoldsAll(fresh);
        everyRowIsReadAt(fresh);
    }

    /// Writes a row that only this node has: the others are cut off, and the node crashes at once.
    private void writeAloneAndDie(String name) {
        List<String> others = Stream.of("n1", "n2", "n3").filter(n -> !n.equals(name)).toList();
        others.forEach(other -> world.isolate(other, true));
        assertThat(client.put(world.node(name), table, "alone", "v"))
                .isInstanceOf(Outcome.Done.class);
        world.kill(name);
        others.forEach(other -> world.isolate(other, false));
    }

    /// The node is alive when the job is requested, and crashes before it has handed over its data.
    private AdminOperation.ReplaceNode replaceNodeThatCrashes() {
        tableWithRows(ReplicaCount.ONE, ReplicaCount.ONE);
        TestNode fresh = world.start("n4");
        AdminOperation.ReplaceNode replace =
                new AdminOperation.ReplaceNode(world.node("n3").id(), fresh.id());
        world.run(Duration.ofSeconds(5));
        fresh.stallSyncs(true);
        client.administer(world.node("n1"), ShardId.NONE, replace);
        writeAloneAndDie("n3");
        fresh.stallSyncs(false);
        world.run(Duration.ofSeconds(20));
        return replace;
    }

    private JobEntry job() {
        Request read =
                client.request(
                        TableId.SYSTEM,
                        Consistency.LINEARIZABLE,
                        tag -> new Query.Get(List.of(CatalogKeys.job(1))));
        NodeOutcome outcome = client.ask(world.node("n1"), read);
        return JobEntryCodec.INSTANCE.decode(TestClient.rows(outcome).getFirst().value());
    }

    @Test
    void replacementWaitsForANodeThatIsDown() {
        replaceNodeThatCrashes();
        assertThat(job().detail())
                .isEqualTo(
                        "node n3 is down and has not handed over its data yet; start it again, or"
                                + " repeat the command while it is down to continue without it");

        world.start("n3");

        untilItHoldsAll(world.node("n4"));
        assertThat(client.get(world.node("n4"), table, "alone", Consistency.EVENTUAL))
                .isEqualTo("v");
    }

    @Test
    void repeatingTheCommandGivesUpANodeThatIsDown() {
        AdminOperation.ReplaceNode replace = replaceNodeThatCrashes();

        client.administer(world.node("n1"), ShardId.NONE, replace);

        untilItHoldsAll(world.node("n4"));
        everyRowIsReadAt(world.node("n4"));
        world.runUntil("the job is done", () -> job().state() == JobEntry.State.DONE);
    }

    /// A long pause is enough for other nodes to suspect a node.
    @Test
    void aSuspectedNodeIsNotGivenUp() {
        tableWithRows(ReplicaCount.ONE, ReplicaCount.ONE);
        String leader = world.leaderOf(ShardId.SYSTEM);
        String leaving = leader.equals("n3") ? "n2" : "n3";
        TestNode fresh = world.start("n4");
        world.run(Duration.ofSeconds(5));

        List<String> others = List.of("n1", leaving.equals("n3") ? "n2" : "n3");
        others.forEach(other -> world.isolate(other, true));
        client.put(world.node(leaving), table, "alone", "v");
        others.forEach(other -> world.isolate(other, false));
        world.isolate(leaving, true);
        world.run(Duration.ofMillis(700));
        NodeId suspected = world.node(leaving).id();
        client.administer(
                world.node(leader),
                ShardId.NONE,
                new AdminOperation.ReplaceNode(suspected, fresh.id()));
        world.run(Duration.ofMillis(300));
        world.isolate(leaving, false);

        untilItHoldsAll(fresh);
        assertThat(client.get(fresh, table, "alone", Consistency.EVENTUAL)).isEqualTo("v");
    }

    @Test
    void aLostSuccessorIsReplacedByAnother() {
        tableWithRows(ReplicaCount.MAJORITY, ReplicaCount.MAJORITY);
        NodeId leaving = world.node("n3").id();
        TestNode lost = world.start("n4");
        world.run(Duration.ofSeconds(5));
        lost.stallSyncs(true);
        client.administer(
                world.node("n1"), ShardId.NONE, new AdminOperation.ReplaceNode(leaving, lost.id()));
        world.run(Duration.ofSeconds(5));
        world.kill("n4");
        TestNode fresh = world.start("n5");
        world.run(Duration.ofSeconds(5));

        client.administer(
                world.node("n1"),
                ShardId.NONE,
                new AdminOperation.ReplaceNode(leaving, fresh.id()));

        untilItHoldsAll(fresh);
        everyRowIsReadAt(fresh);
    }

    @Test
    void aReplicaThatLostRecordsIsReplacedUnderANewId() {
        tableWithRows(ReplicaCount.MAJORITY, ReplicaCount.MAJORITY);
        TestNode spoilt = world.node("n3");
        world.kill("n3");
        spoilt.corruptLog(8);

        world.start("n3");

        assertThat(spoilt.failures).isNotEmpty();
        world.runUntil("nothing is lost", () -> spoilt.host().status().lost().isEmpty());
        untilItHoldsAll(spoilt);
        everyRowIsReadAt(spoilt);
    }

    /// A row disappears from the store unnoticed: every replica still lists the same writes.
    @Test
    void aSilentlyMissingRowIsFoundAndRepaired() {
        tableWithRows(ReplicaCount.MAJORITY, ReplicaCount.MAJORITY);
        TestNode forgetful = world.node("n3");
        world.run(Duration.ofSeconds(5));
        lose(forgetful, "k7");

        for (int i = 0; i < 3; i++) {
            for (int shard = 0; shard < ROWS; shard++)
                client.put(world.node("n1"), table, "more" + shard, "write" + i);
            world.run(Duration.ofMinutes(7));
        }

        assertThat(forgetful.host().status().replicas())
                .anyMatch(each -> each.status().detail().contains("mended=1"));
        world.kill("n1");
        everyRowIsReadAt(forgetful);
    }

    /// Deletes the row with this key from the node's store.
    private static void lose(TestNode node, String key) {
        KvBatch batch = new KvBatch();
        node.storedKeys(key).forEach(batch::delete);
        assertThat(batch.isEmpty()).isFalse();
        node.store.write(batch);
    }
}
