package io.capstan.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.AlterRules;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.TransactionId;
import io.capstan.kernel.port.KvBatch;
import io.capstan.node.handshake.StartOptions;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestFolder;
import io.capstan.node.harness.TestNode;
import io.capstan.storage.shard.StateGenerations;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RecoveryTest {
    private static final String RANGE = "partitioning=range";
    private static final String QUORUM = "replication=quorum conflict=lww";

    @Test
    void oneOfThreeKeepsItsRowsAndGrowsAgain() {
        var cluster = new DamagedCluster(3);
        TableId log = cluster.create("log", "shards=2");
        TableId carts = cluster.create("carts", QUORUM);
        cluster.put(log, "old", "a", "b", "c");
        cluster.put(carts, "old", "a");
        cluster.killAll();

        PlanSummary plan = cluster.recover("n1");

        assertThat(plan.lost()).containsExactly("n2", "n3");
        assertThat(plan.tables()).extracting(PlanSummary.Table::behind).containsExactly(1L, 2L);
        cluster.put(log, "new", "c");
        cluster.join("n4", "n5");
        TablePolicy one = cluster.catalog().table(log).orElseThrow().policy();
        TablePolicy three =
                AlterRules.apply(one, new TreeMap<>(Collections.singletonMap("replicas", "3")))
                        .orElseThrow();
        cluster.administer(new AdminOperation.AlterTable("log", one, three));
        cluster.await(
                "three replicas",
                catalog ->
                        catalog.shards().stream()
                                .allMatch(shard ->
                                        shard.members().size() == 3
                                                && !shard.configuration().isJoint()
                                                && shard.configuration().learners().isEmpty()
                                                && shard.members().stream()
                                                        .noneMatch(member ->
                                                                catalog.isRemoved(member.node()))));
        cluster.world.kill("n1");
        cluster.run(5);
        TestNode n4 = cluster.world.node("n4");
        assertThat(cluster.client.get(n4, log, "a")).isEqualTo("old");
        assertThat(cluster.client.get(n4, log, "c")).isEqualTo("new");
        assertThat(cluster.client.get(n4, carts, "a", Consistency.EVENTUAL)).isEqualTo("old");
    }

    @Test
    void aCopiedFolderWaitsForNoNodeThatItsRecoveryHasRemoved() {
        var cluster = new DamagedCluster(3);
        TableId log = cluster.create("log", RANGE);
        cluster.create("carts", QUORUM);
        cluster.put(log, "old", "a");
        cluster.killAll();
        cluster.n1().startOptions = new StartOptions(List.of(), true, false);

        cluster.recover("n1");

        assertThat(cluster.n1().host().waitsFor()).isEmpty();
        assertThat(cluster.get(log, "a")).containsExactly("old");
    }

    @Test
    void aClusterOfTheFirstVersionGetsNoNewBoundsVersion() {
        var cluster = new DamagedCluster(new TestCluster(3));
        cluster.world.awaitCatalog();
        TableId table = cluster.create("t", RANGE);
        cluster.put(table, "old", "a");
        cluster.killAll();

        cluster.recover("n1");

        assertThat(cluster.get(table, "a")).containsExactly("old");
        assertThat(cluster.shards(table).getFirst().epoch()).isLessThan(1000);
    }

    @Test
    void theOldMajorityIsRefusedAndToldWhy() {
        var cluster = new DamagedCluster(3);
        TableId table = cluster.create("t", RANGE);
        cluster.put(table, "old", "a");
        cluster.killAll();
        cluster.world.partition("n1");
        cluster.start("n2", "n3");
        TestNode n2 = cluster.world.node("n2");
        assertThat(cluster.client.put(n2, table, "a", "theirs")).isInstanceOf(Outcome.Done.class);
        TableId theirs = cluster.client.createTable(n2, "theirs", TestCluster.policy(1));
        cluster.recover("n1");

        cluster.world.partition();
        cluster.run(5);

        for (String name : List.of("n2", "n3"))
            assertThat(cluster.world.node(name).host().status().stopped())
                    .contains("was removed", "capstan recover");
        assertThat(cluster.get(table, "a")).containsExactly("old");
        assertThat(cluster.catalog().table("theirs")).isEmpty();
        assertThat(cluster.create("ours", "replicas=1")).isGreaterThan(theirs);
    }

    @Test
    void ofTwoSurvivorsTheMoreAdvancedOneGivesTheShard() {
        var cluster = new DamagedCluster(5);
        TableId table = cluster.create("t", "replicas=5");
        cluster.put(table, "old", "a");
        cluster.world.kill("n2");
        cluster.run(3);
        cluster.put(table, "new", "a");
        TableId later = cluster.create("later", "replicas=4");
        cluster.put(later, "new", "a");
        cluster.killAll();

        cluster.recover("n2", "n5");

        TestNode n2 = cluster.world.node("n2");
        assertThat(cluster.client.get(n2, table, "a")).isEqualTo("new");
        assertThat(cluster.client.get(n2, later, "a")).isEqualTo("new");
    }

    @Test
    void shardsWithoutASurvivorAreNamedAndBeginEmpty() {
        var cluster = new DamagedCluster(3);
        List<TableId> tables =
                List.of(
                        cluster.create("a", "shards=6 replicas=1"),
                        cluster.create("b", QUORUM + " shards=6 replicas=1"));
        String[] keys = LongStream.range(0, 20).mapToObj(i -> "k" + i).toArray(String[]::new);
        for (TableId table : tables) cluster.put(table, "old", keys);
        cluster.killAll();

        PlanSummary plan = cluster.recover("n1");

        for (int i = 0; i < tables.size(); i++) {
            List<KeyRange> empty = plan.tables().get(i).empty();
            assertThat(empty).isNotEmpty();
            assertThat(plan.tables().get(i).behind()).isZero();
            for (String key : keys) {
                Bytes routingKey = Partitioning.HASH.routingKey(Bytes.utf8(key));
                assertThat(
                                cluster.client.get(
                                        cluster.n1(), tables.get(i), key, Consistency.EVENTUAL))
                        .isEqualTo(
                                empty.stream().anyMatch(range -> range.contains(routingKey))
                                        ? ""
                                        : "old");
            }
            cluster.put(tables.get(i), "new", keys);
        }
    }

    @Test
    void aSplitThatOnlyTheLogHasIsApplied() {
        var cluster = new DamagedCluster(3);
        TableId table = cluster.create("t", RANGE);
        cluster.put(table, "old", "a", "x");
        cluster.n1().stallFlushes(true);
        cluster.split(table, "m");
        cluster.killAll();
        cluster.n1().stallFlushes(false);

        cluster.recover("n1");

        assertThat(cluster.shards(table)).hasSize(2);
        assertThat(cluster.get(table, "a", "x")).containsExactly("old", "old");
    }

    @Test
    void aCopyFromBeforeTheSplitsFillsTheGapsAroundANewerOne() {
        var cluster = new DamagedCluster(5);
        TableId table = cluster.create("t", RANGE + " replicas=5");
        cluster.put(table, "old", "a", "k", "x");
        cluster.run(1);
        cluster.world.kill("n2");
        cluster.run(3);
        cluster.split(table, "h");
        cluster.split(table, "p");
        cluster.put(table, "new", "a", "k", "x");
        List<ShardDescriptor> shards = cluster.shards(table);
        cluster.killAll();
        for (ShardDescriptor moved : List.of(shards.getFirst(), shards.getLast())) {
            KvBatch batch = new KvBatch();
            StateGenerations.dropShard(
                    cluster.n1().store.latest(),
                    moved.shard(),
                    moved.replicaOn(new NodeId(1)).orElseThrow(),
                    batch);
            cluster.n1().store.write(batch);
        }
        cluster.folder("n1").flushStore();

        cluster.recover("n1", "n2");

        assertThat(cluster.get(table, "a", "k", "x")).containsExactly("old", "new", "old");
        assertThat(cluster.client.scan(cluster.n1(), table, 10)).containsExactly("a", "k", "x");
    }

    @Test
    void noMomentOfAMergeLosesRows() {
        SortedSet<Integer> shardCounts = new TreeSet<>();
        for (int entries = 0; entries <= 3; entries++) {
            var cluster = new DamagedCluster(3);
            TableId table = cluster.create("t", RANGE);
            cluster.split(table, "m");
            cluster.put(table, "old", "a", "x");
            ShardDescriptor left = cluster.shards(table).getFirst();
            long before = epochs(cluster.n1());
            cluster.administer(
                    new AdminOperation.MergeShards(table, left.shard(), left.range().until()));
            // Not begun; the right side is frozen; the left side has merged; all is published.
            long raised = Math.min(entries, 2);
            cluster.world.runUntil("the step", () -> epochs(cluster.n1()) >= before + raised);
            if (entries == 3) cluster.run(1);
            for (TestNode node : cluster.world.nodes()) cluster.world.kill(node.name);

            cluster.recover("n1");

            assertThat(cluster.get(table, "a", "x")).containsExactly("old", "old");
            cluster.put(table, "new", "a", "x");
            shardCounts.add(cluster.shards(table).size());
            cluster.split(table, "c");
            assertThat(cluster.get(table, "a", "x")).containsExactly("new", "new");
        }
        assertThat(shardCounts).containsExactly(1, 2);
    }

    private static long epochs(TestNode node) {
        return node.host().status().replicas().stream()
                .mapToLong(replica -> replica.descriptor().epoch())
                .sum();
    }

    @Test
    void aPartFollowsAnotherParticipantIfTheDecisionIsLost() {
        var cluster = new DamagedCluster(3);
        TableId table = cluster.create("t", RANGE);
        cluster.split(table, "h");
        cluster.split(table, "p");
        List<ShardDescriptor> shards = cluster.shards(table);
        ShardId decider = shards.getFirst().shard();
        Attempt committed = Attempt.first(new TransactionId(cluster.world.wallMillis(), 1));
        Attempt undecided = Attempt.first(new TransactionId(cluster.world.wallMillis(), 2));
        send(
                cluster,
                shards.get(1),
                tag -> new TransactionCommand.Prepare(tag, committed, 0, decider, write("k")));
        send(
                cluster,
                shards.get(2),
                tag -> new TransactionCommand.Prepare(tag, committed, 0, decider, write("x")));
        send(
                cluster,
                shards.get(2),
                tag -> new TransactionCommand.Prepare(tag, undecided, 0, decider, write("y")));
        HybridTime time = HybridTime.ofMillis(cluster.world.wallMillis());
        send(
                cluster,
                shards.get(1),
                tag -> new TransactionCommand.Finish(tag, committed, Optional.of(time)));
        cluster.killAll();

        PlanSummary plan = cluster.recover("n1");

        assertThat(List.of(plan.committed(), plan.undecided())).containsExactly(1L, 1L);
        assertThat(cluster.get(table, "k", "x", "y")).containsExactly("written", "written", "");
        cluster.put(table, "free", "y");
    }

    private static ReadWriteSet write(String key) {
        return new ReadWriteSet(
                List.of(),
                List.of(),
                List.of(new Mutation.Put(Bytes.utf8(key), Bytes.utf8("written"))));
    }

    private static void send(
            DamagedCluster cluster, ShardDescriptor shard, Function<RequestTag, Operation> step) {
        Request request = cluster.client.request(shard.table(), Consistency.LINEARIZABLE, step);
        cluster.client.sendAsNode(
                cluster.world.node(cluster.world.leaderOf(shard.shard())),
                request.withShard(shard.shard(), shard.epoch()));
        cluster.world.run(Duration.ofMillis(20));
    }

    @Test
    void aRecoveryThatCrashesAtAnySyncCanBeRepeated() {
        var cluster = new DamagedCluster(3);
        TableId table = cluster.create("t", RANGE);
        cluster.split(table, "m");
        cluster.put(table, "old", "a", "x");
        cluster.killAll();
        TestNode before = cluster.world.copy("n1", "before");
        String id = cluster.plan("n1").summary().id();
        for (int syncs = 0; crashes(cluster, syncs); syncs++) {
            assertThat(RecoveryMarker.startRefusal(cluster.n1().disk, "D1").isPresent())
                    .isEqualTo(syncs > 0);
            assertThat(cluster.recover("n1").id()).isEqualTo(id);
            assertThat(cluster.get(table, "a", "x")).containsExactly("old", "old");
            cluster.world.kill("n1");
            cluster.n1().restoreFrom(before);
        }
        assertThat(cluster.recover("n1").id()).isEqualTo(id);
        assertThat(RecoveryMarker.startRefusal(cluster.n1().disk, "D1")).isEmpty();
    }

    private static boolean crashes(DamagedCluster cluster, int syncs) {
        try {
            new Recovery(List.of(new TestFolder(cluster.n1(), syncs)), new TreeMap<>()).apply();
            return false;
        } catch (IllegalStateException crash) {
            assertThat(crash).hasMessage("crashed");
            return true;
        }
    }

    @Test
    void wrongSurvivorsAreRefusedBeforeAnythingChanges() {
        var cluster = new DamagedCluster(3);
        TableId table = cluster.create("t", RANGE);
        cluster.put(table, "old", "a");
        cluster.killAll();
        cluster.world.machine("empty");
        SortedMap<String, Bytes> files = new TreeMap<>();
        Bytes outdated = Recovery.collect(cluster.folder("n1"));
        assertThat(RecoveryMarker.startRefusal(cluster.n1().disk, "D1"))
                .get()
                .asString()
                .contains("--cancel");
        assertThatThrownBy(() -> cluster.plan("n1")).hasMessageContaining("add their files");
        Recovery.cancel(cluster.folder("n1"));

        assertThatThrownBy(() -> cluster.plan("n1", "n2"))
                .hasMessageContaining("no majority is lost");
        assertThatThrownBy(() -> cluster.plan("n1", "n1")).hasMessageContaining("second folder");
        assertThatThrownBy(() -> cluster.plan("empty"))
                .hasMessageContaining("belongs to no cluster");
        files.put("f", outdated);
        assertThatThrownBy(() -> new Recovery(List.of(cluster.folder("n2")), files))
                .hasMessageContaining("--data n2 --collect");
        files.put("f", outdated.slice(0, outdated.length() - 1));
        assertThatThrownBy(() -> new Recovery(List.of(cluster.folder("n2")), files))
                .hasMessageContaining("not a complete file");

        cluster.start("n1", "n2");
        assertThat(cluster.get(table, "a")).containsExactly("old");
        cluster.killAll();
        files.put("f", outdated);
        assertThatThrownBy(() -> new Recovery(List.of(cluster.folder("n1")), files))
                .hasMessageContaining("collect its file again");
    }

    @Test
    void aCopiedFolderDoesNotProveThatNothingIsLost() {
        var cluster = new DamagedCluster(3);
        cluster.create("a", "shards=6 replicas=1");
        cluster.create("b", QUORUM + " shards=6 replicas=1");
        cluster.run(2);
        cluster.killAll();
        cluster.n1().startOptions = new StartOptions(List.of(), true, false);

        assertThat(
                        new Recovery(List.of(new TestFolder(cluster.n1())), new TreeMap<>())
                                .summary()
                                .tables())
                .allMatch(table -> table.behind() > 0);
    }
}
