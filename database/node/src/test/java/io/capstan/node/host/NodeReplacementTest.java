package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.JobEntry.State;
import io.capstan.core.catalog.JobEntryCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Row;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.node.catalog.RemovedNodeNotice;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes are replaced and removed while the cluster continues to serve.
@Tag("slow")
class NodeReplacementTest {
    private final TestCluster world = new TestCluster(3);
    private final TestClient client = world.client();
    private final TestClient writer = world.client();
    private final List<Request> writes = new ArrayList<>();
    private TableId table = new TableId(0);

    private void tableOfSixShards() {
        world.awaitCatalog();
        table = client.createTable(world.node("n1"), "carts", TestCluster.policy(6));
        for (int i = 0; i < 20; i++) client.put(world.node("n1"), table, "k" + i, "v" + i);
    }

    private TestNode joined(String name) {
        TestNode joiner = world.start(name);
        NodeId id = joiner.id();
        world.runUntil(
                "every node knows " + name,
                () ->
                        world.nodes().stream()
                                .filter(m -> m != joiner && m.isUp())
                                .allMatch(m ->
                                        m.host().status().peers().stream()
                                                .anyMatch(p -> p.id().equals(id))));
        return joiner;
    }

    private NodeOutcome replace(TestNode at, NodeId old, NodeId replacement) {
        return client.administer(
                at, ShardId.NONE, new AdminOperation.ReplaceNode(old, replacement));
    }

    private NodeOutcome remove(TestNode at, NodeId node) {
        return client.administer(at, ShardId.NONE, new AdminOperation.RemoveNode(node));
    }

    private static JobEntry job(NodeOutcome outcome) {
        return JobEntryCodec.INSTANCE.decode(TestClient.rows(outcome).getFirst().value());
    }

    private static ErrorCode code(NodeOutcome outcome) {
        assertThat(outcome).isInstanceOf(Refusal.class);
        return ((Refusal) outcome).code();
    }

    private List<Row> rows(TestNode at, Bytes prefix) {
        return TestClient.rows(
                client.ask(
                        at,
                        client.request(
                                TableId.SYSTEM,
                                Consistency.LINEARIZABLE,
                                tag ->
                                        new Query.Scan(
                                                prefix,
                                                prefix.prefixEnd(),
                                                Query.MAX_ROWS,
                                                Bytes.EMPTY))));
    }

    private JobEntry job(TestNode at, long id) {
        return rows(at, CatalogKeys.job(id)).stream()
                .map(row -> JobEntryCodec.INSTANCE.decode(row.value()))
                .findFirst()
                .orElseThrow();
    }

    private List<ShardDescriptor> shards(TestNode at) {
        return rows(at, CatalogKeys.SHARDS).stream()
                .map(row -> ShardDescriptorCodec.INSTANCE.decode(row.value()))
                .toList();
    }

    private void untilDone(TestNode at, long id) {
        for (int tries = 0; tries < 120; tries++) {
            if (job(at, id).state() == State.DONE) return;
            world.run(Duration.ofMillis(500));
        }
        throw new AssertionError("the job is " + job(at, id) + "\n" + world.describe());
    }

    /// Sends a write without waiting for its answer.
    private void write(TestNode at) {
        Request request = writer.putRequest(table, "w" + writes.size(), "w" + writes.size());
        writes.add(request);
        writer.send(at, request);
        world.run(Duration.ofMillis(50));
    }

    private void allWritesAreThere(TestNode at) {
        int acknowledged = 0;
        for (int i = 0; i < writes.size(); i++) {
            if (!(writer.await(writes.get(i)) instanceof Outcome.Done)) continue;
            acknowledged++;
            assertThat(client.get(at, table, "w" + i)).isEqualTo("w" + i);
        }
        assertThat(acknowledged).isPositive();
        for (int i = 0; i < 20; i++) assertThat(client.get(at, table, "k" + i)).isEqualTo("v" + i);
    }

    /// Every shard has three voters, none of them on `left`.
    private void everyShardIsWhole(TestNode at, NodeId left) {
        assertThat(shards(at))
                .hasSize(7)
                .allSatisfy(shard -> {
                    assertThat(shard.replicaOn(left)).isEmpty();
                    assertThat(shard.configuration().voters()).hasSize(3);
                    assertThat(shard.configuration().learners()).isEmpty();
                    assertThat(shard.configuration().isJoint()).isFalse();
                });
    }

    private NodeId loseNodeWithSixShards() {
        tableOfSixShards();
        NodeId lost = world.node("n3").id();
        world.kill("n3");
        return lost;
    }

    @Test
    void aLostNodeIsReplacedWhileWritesGoOn() {
        NodeId lost = loseNodeWithSixShards();
        TestNode fresh = joined("n4");
        TestNode n1 = world.node("n1");

        JobEntry begun = job(replace(n1, lost, fresh.id()));
        for (int i = 0; i < 40; i++) write(n1);
        untilDone(n1, begun.id());

        everyShardIsWhole(n1, lost);
        world.runUntil(
                "the new node holds every shard",
                () -> fresh.host().status().replicas().size() == 7);
        assertThat(rows(n1, CatalogKeys.node(lost))).isEmpty();
        assertThat(rows(n1, CatalogKeys.removedNode(lost))).hasSize(1);
        allWritesAreThere(fresh);
    }

    /// The number of shards that still name this node.
    private long shardsNaming(NodeId node) {
        SortedMap<ShardId, ShardDescriptor> newest = new TreeMap<>();
        for (TestNode machine : world.nodes())
            if (machine.isUp())
                for (NodeStatus.ReplicaStatus each : machine.host().status().replicas())
                    newest.merge(
                            each.address().shard(),
                            each.descriptor(),
                            (one, other) -> one.epoch() >= other.epoch() ? one : other);
        return newest.values().stream().filter(row -> row.replicaOn(node).isPresent()).count();
    }

    /// The leader that runs the job is killed when this many of seven shards are left, and
    /// restarted later.
    @ParameterizedTest
    @ValueSource(ints = {7, 6, 5, 3, 2, 1})
    void aJobContinuesAfterTheSystemLeaderCrashes(int left) {
        NodeId lost = loseNodeWithSixShards();
        TestNode fresh = joined("n4");
        TestNode asked = world.node("n1");
        JobEntry begun = job(replace(asked, lost, fresh.id()));

        while (shardsNaming(lost) > left) world.run(Duration.ofMillis(1));
        assertThat(shardsNaming(lost)).isPositive();
        String leader = world.leaderOf(ShardId.SYSTEM);
        world.kill(leader);
        for (int i = 0; i < 20; i++) write(fresh);
        world.run(Duration.ofSeconds(5));
        world.start(leader);
        for (int i = 0; i < 20; i++) write(fresh);
        untilDone(fresh, begun.id());

        everyShardIsWhole(fresh, lost);
        allWritesAreThere(fresh);
    }

    @Test
    void theLiveLeaderOfTheSystemGroupCanBeRemoved() {
        tableOfSixShards();
        joined("n4");
        joined("n5");
        TestNode leader = world.node(world.leaderOf(ShardId.SYSTEM));
        TestNode other = world.nodes().stream().filter(m -> m != leader).findFirst().orElseThrow();
        NodeId id = leader.id();

        JobEntry begun = job(remove(other, id));
        for (int i = 0; i < 20; i++) write(other);
        untilDone(other, begun.id());

        everyShardIsWhole(other, id);
        allWritesAreThere(other);
        world.runUntil(
                "the removed node has heard of it",
                () -> leader.host().status().stopped().contains("was removed"));
        assertThat(code(client.put(leader, table, "k", "v"))).isEqualTo(ErrorCode.NODE_REMOVED);
    }

    @Test
    void aNodeRemovedWhileDownStopsWhenItReturns() {
        tableOfSixShards();
        TestNode gone = world.node("n3");
        NodeId id = gone.id();
        world.kill("n3");
        TestNode fresh = joined("n4");
        TestNode n1 = world.node("n1");
        untilDone(n1, job(replace(n1, id, fresh.id())).id());
        client.put(n1, table, "k1", "newer");

        world.start("n3");
        world.runUntil("it is told", () -> gone.host().status().stopped().contains("was removed"));
        world.run(Duration.ofSeconds(5));

        assertThat(n1.refusedFrames).contains("node n3, which was removed from the cluster");
        assertThat(rows(n1, CatalogKeys.node(id))).isEmpty();
        everyShardIsWhole(n1, id);
        assertThat(client.get(fresh, table, "k1")).isEqualTo("newer");
    }

    @Test
    void aRemovedNodeRemembersItsRemovalAfterARestart() {
        tableOfSixShards();
        TestNode gone = world.node("n3");
        NodeId id = gone.id();
        TestNode fresh = joined("n4");
        TestNode n1 = world.node("n1");
        untilDone(n1, job(replace(n1, id, fresh.id())).id());
        world.runUntil("it is told", () -> gone.host().status().stopped().contains("was removed"));
        world.run(Duration.ofSeconds(1));
        world.kill("n3");
        assertThat(RemovedNodeNotice.readFrom(gone.disk)).isPresent();

        world.start("n3");
        world.isolate("n3", true);
        world.run(Duration.ofSeconds(2));

        assertThat(gone.host().status().stopped()).contains("was removed");
    }

    @Test
    void unsafeRemovalsAreRefusedWithAReason() {
        tableOfSixShards();
        TestNode n1 = world.node("n1");
        NodeId id = n1.id();
        NodeId other = world.node("n2").id();
        assertThat(code(remove(n1, other))).isEqualTo(ErrorCode.NOT_ENOUGH_NODES);
        assertThat(code(remove(n1, new NodeId(77)))).isEqualTo(ErrorCode.NO_LEADER);
        assertThat(code(replace(n1, id, id))).isEqualTo(ErrorCode.NODE_UNFIT);
        NodeOutcome held = replace(n1, id, other);
        assertThat(code(held)).isEqualTo(ErrorCode.NODE_UNFIT);
        assertThat(((Refusal) held).message())
                .isEqualTo(
                        "node n2 already holds a replica of s1, like n1; choose a node that has"
                                + " just joined, or use capstan node remove n1");
        NodeId away = joined("n4").id();
        world.kill("n4");
        world.run(Duration.ofSeconds(5));
        assertThat(code(replace(n1, other, away))).isEqualTo(ErrorCode.NODE_UNFIT);
        world.isolate("n3", true);
        world.run(Duration.ofSeconds(5));
        assertThat(code(remove(n1, other))).isEqualTo(ErrorCode.NOT_ENOUGH_NODES);
    }

    @Test
    void theLastNodeCannotBeRemoved() {
        TestCluster lonely = new TestCluster(1);
        lonely.awaitCatalog();
        TestNode only = lonely.node("n1");
        NodeOutcome refused =
                lonely.client()
                        .administer(only, ShardId.NONE, new AdminOperation.RemoveNode(only.id()));
        assertThat(code(refused)).isEqualTo(ErrorCode.NOT_ENOUGH_NODES);
        assertThat(((Refusal) refused).message()).contains("is the last node of its cluster");
    }

    @Test
    void aNodeHasOneJobAndARepeatedRequestReturnsIt() {
        NodeId lost = loseNodeWithSixShards();
        TestNode fresh = joined("n4");
        TestNode more = joined("n5");
        TestNode n1 = world.node("n1");
        JobEntry begun = job(replace(n1, lost, fresh.id()));

        assertThat(job(replace(n1, lost, fresh.id()))).isEqualTo(begun);
        world.runUntil(
                "n2 knows the job",
                () ->
                        world.node("n2").host().status().catalogVersion()
                                >= n1.host().status().catalogVersion());
        assertThat(job(replace(world.node("n2"), lost, fresh.id())).id()).isEqualTo(begun.id());
        assertThat(code(replace(n1, lost, more.id()))).isEqualTo(ErrorCode.NODE_BUSY);
        assertThat(code(remove(n1, fresh.id()))).isEqualTo(ErrorCode.NODE_BUSY);
        untilDone(n1, begun.id());
        assertThat(code(remove(n1, lost))).isEqualTo(ErrorCode.UNKNOWN_NODE);
    }

    @Test
    void aNewTableAvoidsANodeThatIsBeingReplaced() {
        NodeId lost = loseNodeWithSixShards();
        TestNode fresh = joined("n4");
        TestNode n1 = world.node("n1");
        JobEntry begun = job(replace(n1, lost, fresh.id()));

        client.createTable(n1, "more", TestCluster.policy(4));

        assertThat(shards(n1))
                .filteredOn(shard -> shard.shard().value() > 7)
                .hasSize(4)
                .allSatisfy(shard -> assertThat(shard.replicaOn(lost)).isEmpty());
        untilDone(n1, begun.id());
    }

    @Test
    void aLostReplacementCanBeReplacedByAnotherNode() {
        NodeId lost = loseNodeWithSixShards();
        TestNode first = joined("n4");
        NodeId firstId = first.id();
        TestNode second = joined("n5");
        TestNode n1 = world.node("n1");
        JobEntry begun = job(replace(n1, lost, firstId));
        world.kill("n4");
        world.run(Duration.ofSeconds(5));
        assertThat(job(n1, begun.id()).detail())
                .isEqualTo("waiting for node n4, which is not alive");

        JobEntry next = job(replace(n1, lost, second.id()));
        untilDone(n1, next.id());

        assertThat(job(n1, begun.id()).state()).isEqualTo(State.FAILED);
        everyShardIsWhole(n1, lost);
    }
}
