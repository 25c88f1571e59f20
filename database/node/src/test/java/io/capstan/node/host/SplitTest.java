package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.KeyHash;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.LockRequest;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SplitTest {
    private final BoundsCluster cluster = new BoundsCluster();
    private final TestCluster world = cluster.world;
    private final TestClient client = cluster.client;
    private final TableId table = cluster.table;
    private final ShardId parent = cluster.shards().getFirst().shard();

    private Attempt attempt(long nonce) {
        return Attempt.first(new TransactionId(world.wallMillis(), nonce));
    }

    private NodeOutcome send(Operation operation) {
        return client.ask(cluster.node(), cluster.request(table, operation));
    }

    private NodeOutcome lock(Attempt attempt, String key) {
        var lock =
                new LockRequest(
                        attempt, LockMode.EXCLUSIVE, WaitPolicy.NOWAIT, 100, HybridTime.ZERO);
        var keys = new RowsToRead.Keys(List.of(Bytes.utf8(key)));
        return send(
                new TransactionQuery.Read(
                        keys, ReadTime.atLeast(HybridTime.ZERO), Optional.of(lock)));
    }

    private TestNode follower() {
        String leader = world.leaderOf(parent);
        return world.nodes().reversed().stream()
                .filter(node -> !node.name.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    private static ErrorCode code(NodeOutcome outcome) {
        return ((Refusal) outcome).code();
    }

    @Test
    void bothHalvesServeAtOnceUnderTheSameLeaderAndWithoutASnapshot() {
        String leader = world.leaderOf(parent);
        cluster.start(cluster.splitAt("m"));
        world.run(Duration.ofMillis(90));

        assertThat(cluster.ranges()).containsExactly("..m", "m..");
        assertThat(world.leaderOf(cluster.shards().getLast().shard())).isEqualTo(leader);
        cluster.writeAll("second");
        cluster.assertWhole();
        assertThat(world.nodes()).allMatch(node -> node.snapshots.isEmpty());
    }

    @Test
    void aWriteThatIsRepeatedAfterTheSplitTakesEffectOnce() {
        Request early = client.putRequest(table, "x", "early");
        client.ask(cluster.node(), early);
        world.client().put(cluster.node(), table, "x", "late");
        TestClient other = world.client();
        other.administer(cluster.node(), ShardId.NONE, cluster.splitAt("m"));
        world.run(Duration.ofSeconds(1));

        assertThat(client.ask(cluster.node(), early)).isInstanceOf(Outcome.Done.class);
        assertThat(client.get(cluster.node(), table, "x")).isEqualTo("late");
        assertThat(cluster.ranges()).hasSize(2);
    }

    @Test
    void aShardIsSplitInItsMiddleOnceHoweverOftenTheRequestArrives() {
        var request = new AdminOperation.SplitShard(table, parent, Bytes.EMPTY);
        cluster.run(request);
        assertThat(code(cluster.ask(request))).isEqualTo(ErrorCode.ALTER_REFUSED);
        assertThat(cluster.ranges()).hasSize(2);
        cluster.assertWhole();
    }

    @Test
    void aNodeThatWasDownMakesItsHalvesFromItsOwnLog() {
        TestNode late = follower();
        world.kill(late.name);
        for (String key : List.of("m", "s", "d")) cluster.run(cluster.splitAt(key));
        cluster.writeAll("second");

        world.start(late.name);

        cluster.assertWhole();
        assertThat(late.snapshots).isEmpty();
    }

    @Test
    void aNodeThatMissesTheSplitEntryGetsBothHalvesBySnapshots() {
        TestNode late = follower();
        world.kill(late.name);
        cluster.run(cluster.splitAt("m"));
        for (int i = 0; i < 2 * BoundsCluster.RETAINED_ENTRIES; i++) cluster.put("a", "v" + i);

        world.start(late.name);

        cluster.assertWhole();
        for (ShardDescriptor half : cluster.shards())
            assertThat(late.snapshots).anyMatch(each -> each.contains(half.shard() + "/"));
    }

    @Test
    void aLeaderThatIsCutOffServesNoOldRowOfTheRightHalf() {
        TestNode deposed = world.node(world.leaderOf(parent));
        TestNode other = follower();
        world.partition(deposed.name);
        world.run(Duration.ofSeconds(3));
        client.administer(other, ShardId.NONE, cluster.splitAt("m"));
        world.runUntil("the others have split", () -> other.replicas().size() == 3);
        assertThat(client.put(other, table, "x", "second")).isInstanceOf(Outcome.Done.class);

        Request read = client.read(table, "x", Consistency.LINEARIZABLE);
        client.send(deposed, read);
        world.run(Duration.ofSeconds(1));
        world.partition();
        assertThat(TestClient.rows(client.await(read)).getFirst().value().utf8())
                .isEqualTo("second");
    }

    @Test
    void aNodeIsReplacedWhileItsShardSplits() {
        TestNode leaving = follower();
        TestNode added = world.start("n4");
        world.run(Duration.ofSeconds(3));
        lock(attempt(1), "x");
        Job job = cluster.start(cluster.splitAt("m"));
        NodeId gone = leaving.id();
        cluster.ask(new AdminOperation.ReplaceNode(gone, added.id()));

        world.runUntil("n4 has both halves", () -> added.votesInShards(3));
        world.kill(leaving.name);
        assertThat(cluster.await(job).state()).isEqualTo(Job.State.DONE);
        assertThat(cluster.shards()).allMatch(shard -> shard.replicaOn(gone).isEmpty());
        assertThat(client.get(added, table, "x", Consistency.EVENTUAL)).isEqualTo("first");
    }

    @Test
    void aHashTableIsSplitAtTheHashOfTheKey() {
        TableId hashed = client.createTable(cluster.node(), "u", TestCluster.policy(1));
        List<String> keys = List.of("a", "b", "c", "d", "e", "f");
        for (String key : keys) client.put(cluster.node(), hashed, key, key);
        cluster.run(new AdminOperation.SplitTable(hashed, Bytes.utf8("c")));

        assertThat(cluster.shardsOf(hashed).getLast().range().from())
                .isEqualTo(Bytes.ofLong(KeyHash.of(Bytes.utf8("c"))));
        assertThat(client.scan(cluster.node(), hashed, 2))
                .containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    void aSplitIsNotPublishedBeforeItsRightHalfIsDurableSomewhere() {
        world.nodes().forEach(node -> node.stallFlushes(true));
        Job job = cluster.start(cluster.splitAt("m"));
        world.run(Duration.ofSeconds(2));
        assertThat(cluster.ranges()).containsExactly("..");

        world.nodes().forEach(node -> world.kill(node.name));
        world.nodes().forEach(node -> node.stallFlushes(false));
        cluster.startAll(List.of("n1", "n2", "n3"));

        assertThat(cluster.await(job).state()).isEqualTo(Job.State.DONE);
        cluster.assertWhole();
    }

    @Test
    void aLockOnTheRightHalfDelaysTheSplitButNoOtherTransaction() {
        Attempt holder = attempt(1);
        lock(holder, "x");
        Job job = cluster.start(cluster.splitAt("m"));
        world.run(Duration.ofSeconds(1));
        lock(holder, "x");
        assertThat(cluster.latest(job).detail()).contains(holder.transaction().toString());

        long before = world.wallMillis();
        assertThat(lock(attempt(2), "a")).isInstanceOf(Outcome.Done.class);
        assertThat(code(lock(attempt(3), "x"))).isEqualTo(ErrorCode.ROW_LOCKED);
        assertThat(world.wallMillis() - before).isLessThan(50);
        assertThat(cluster.await(job).state()).isEqualTo(Job.State.DONE);
    }

    @Test
    void aSplitWaitsUntilAPreparedTransactionIsResolved() {

        var rows =
                new ReadWriteSet(
                        List.of(),
                        List.of(),
                        List.of(new Mutation.Put(Bytes.utf8("x"), Bytes.EMPTY)));
        var parts = List.of(new CommitRequest.TablePart(table, rows));
        send(new CommitRequest(attempt(1), 0, false, parts, List.of(), HybridTime.ZERO, false));

        Job job = cluster.start(cluster.splitAt("m"));
        world.run(Duration.ofSeconds(2));
        assertThat(cluster.latest(job).detail()).contains("waits for transaction");

        assertThat(cluster.await(job).state()).isEqualTo(Job.State.DONE);
        assertThat(client.get(cluster.node(), table, "x")).isEqualTo("first");
    }

    @Test
    void aCancelledSplitGivesUpItsIdAndItsEpoch() {
        lock(attempt(1), "x");
        Job job = cluster.start(cluster.splitAt("m"));
        world.run(Duration.ofMillis(100));
        cluster.ask(
                new AdminOperation.ControlJob(job.id(), AdminOperation.ControlJob.Action.CANCEL));

        assertThat(cluster.await(job).state()).isEqualTo(Job.State.CANCELLED);
        assertThat(cluster.shards()).map(ShardDescriptor::epoch).containsExactly(2L);
        cluster.assertWhole();
    }

    @Test
    void aTableThatIsDroppedDuringASplitLeavesNothing() {
        cluster.run(cluster.splitAt("d"));
        world.nodes().forEach(node -> node.stallFlushes(true));
        Job job = cluster.start(cluster.splitAt("m"));
        world.run(Duration.ofSeconds(1));
        assertThat(cluster.ask(new AdminOperation.DropTable("t"))).isInstanceOf(Outcome.Done.class);
        world.nodes().forEach(node -> node.stallFlushes(false));

        assertThat(cluster.await(job).detail()).isEqualTo("the table was dropped");
        for (TestNode node : world.nodes())
            world.runUntil("only the system group is left", () -> node.votesInShards(1));
        assertThat(cluster.systemRows(Bytes.utf8("shard"))).hasSize(1);
        assertThat(cluster.systemRows(Bytes.utf8("res"))).isEmpty();
    }

    @Test
    void whatCannotBeSplitIsRefused() {
        cluster.run(cluster.splitAt("m"));
        assertThat(code(cluster.ask(cluster.splitAt("m")))).isEqualTo(ErrorCode.ALTER_REFUSED);
        assertThat(code(cluster.ask(cluster.splitAt("")))).isEqualTo(ErrorCode.MALFORMED);
        assertThat(
                        code(
                                cluster.ask(
                                        new AdminOperation.SplitTable(
                                                TableId.SYSTEM, Bytes.utf8("m")))))
                .isEqualTo(ErrorCode.SYSTEM_TABLE);
        var quorum =
                (PolicyCheck.Accepted)
                        PolicyOptions.parse(Map.of("replication", "quorum", "conflict", "lww"));
        TableId leaderless = client.createTable(cluster.node(), "u", quorum.policy());
        assertThat(code(cluster.ask(new AdminOperation.SplitTable(leaderless, Bytes.utf8("m")))))
                .isEqualTo(ErrorCode.IMPOSSIBLE_POLICY);
        var step = new AdminOperation.ChangeShard(1_000, new ShardChange.Freeze());
        assertThat(code(client.administer(cluster.node(), parent, step)))
                .isEqualTo(ErrorCode.MALFORMED);
    }

    @Test
    void theSchemaOfCqlStaysOneShard() {
        TableId schema =
                client.createTable(
                        cluster.node(),
                        "sample-own:schema",
                        PolicyOptions.parse(Map.of("partitioning", "prefix", "shards", "1"))
                                .orElseThrow());
        assertThat(code(cluster.ask(new AdminOperation.SplitTable(schema, Bytes.utf8("m")))))
                .isEqualTo(ErrorCode.IMPOSSIBLE_POLICY);
        assertThat(
                        code(
                                cluster.ask(
                                        new AdminOperation.CopyTable(
                                                schema,
                                                "sample-own:schema",
                                                new TreeMap<>(Map.of("shards", "2"))))))
                .isEqualTo(ErrorCode.IMPOSSIBLE_POLICY);
    }
}
