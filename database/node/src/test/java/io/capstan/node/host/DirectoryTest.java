package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.directory.Directory;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Locality;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.ControlJob;
import io.capstan.core.request.AdminOperation.MovePartition;
import io.capstan.core.request.AdminOperation.ResetPartition;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.directory.DirectoryJob;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The directory table `tenants` has the placement `eu`, where n1 to n3 and the system group are.
/// The nodes n4 to n7 are in `us`.
@Tag("slow")
class DirectoryTest {
    private static final List<String> KEYS = List.of("a/1", "acme", "acme/1", "acme/2", "zeta/1");

    private final JobCluster cluster = new JobCluster(3, JobCluster.RAFT);
    private final TableId table;

    DirectoryTest() {
        for (int i = 1; i <= 7; i++) {
            TestNode node = cluster.world.machine("n" + i);
            node.locality = new Locality(i <= 3 ? "eu" : "us", "z" + i);
            if (node.isUp()) cluster.world.kill(node.name);
            cluster.world.start(node.name);
        }
        cluster.world.run(Duration.ofSeconds(4));
        table = TestClient.tableOf(create("tenants", "partitioning=range"));
        KEYS.forEach(key -> put("n1", key, key));
    }

    private NodeOutcome create(String name, String policy) {
        var creation = new AdminOperation.CreateTable(name, JobCluster.policy(policy));
        var placed =
                new AdminOperation.CreatePlacedTable(
                        creation, new TreeMap<>(Map.of("placement", "region=eu")));
        return cluster.ask(
                new AdminOperation.CreateDirectoryTable(placed, PartitionLayout.KEY_VALUE));
    }

    private void put(String node, String key, String value) {
        assertThat(cluster.client.put(cluster.node(node), table, key, value))
                .isInstanceOf(Outcome.Done.class);
    }

    private AdminOperation move(String partition, String option, String value) {
        return new MovePartition(table, partition, new TreeMap<>(Map.of(option, value)), List.of());
    }

    private AdminOperation moveTo(String partition, String... nodes) {
        return new MovePartition(
                table,
                partition,
                new TreeMap<>(),
                cluster.catalog().nodes().stream()
                        .filter(node -> List.of(nodes).contains(node.name()))
                        .map(NodeEntry::id)
                        .toList());
    }

    private void run(AdminOperation operation) {
        Job job = cluster.awaitEnd(cluster.start(operation));
        assertThat(job.state()).as(job.detail()).isEqualTo(Job.State.DONE);
    }

    private ShardDescriptor shardOf(Catalog catalog, String key) {
        return catalog.shardAt(table, Bytes.utf8(key)).orElseThrow();
    }

    private List<String> holdersOf(String key) {
        return cluster.holders(shardOf(cluster.catalog(), key).shard());
    }

    private List<String> boundaries(Catalog catalog) {
        return catalog.shardsOf(table).keySet().stream().skip(1).map(Bytes::utf8).toList();
    }

    private void assertAllRowsAt(String node) {
        for (String key : KEYS)
            assertThat(cluster.client.get(cluster.node(node), table, key)).isEqualTo(key);
    }

    @Test
    void aPartitionMovesAloneAndServesWhileTheSystemGroupIsAway() {
        run(move("acme", "placement", "region=us"));
        run(moveTo("empty", "n5", "n6", "n7"));
        run(move("empty", "leader_preference", "region=us,zone=z7"));

        assertThat(boundaries(cluster.catalog()))
                .containsExactly("acme/", "acme0", "empty/", "empty0");
        assertThat(holdersOf("acme/1")).hasSize(3).isSubsetOf("n4", "n5", "n6", "n7");
        assertThat(holdersOf("empty/1")).containsExactly("n5", "n6", "n7");
        assertThat(cluster.world.leaderOf(shardOf(cluster.catalog(), "empty/1").shard()))
                .isEqualTo("n7");
        for (String key : List.of("acme", "b/1", "zeta/1"))
            assertThat(holdersOf(key)).containsExactly("n1", "n2", "n3");
        assertAllRowsAt("n4");

        List.of("n1", "n2", "n3", "n4", "n5").forEach(cluster.world::kill);
        List.of("n4", "n5").forEach(cluster.world::start);
        cluster.world.run(Duration.ofSeconds(5));
        put("n4", "empty/1", "first");
        assertThat(cluster.client.get(cluster.node("n4"), table, "acme/2")).isEqualTo("acme/2");
    }

    @Test
    void whatWouldBreakAnEntryOrDivideAPartitionIsRefused() {
        assertThat(cluster.refusal(moveTo("acme", "n4", "n5")))
                .contains("3 replicas need as many nodes");
        assertThat(cluster.refusal(move("acme", "placement", "region=mars")))
                .contains("region=mars");
        assertThat(cluster.refusal(move("acme", "leader_preference", "region=us")))
                .contains("outside the placement");
        assertThat(cluster.refusal(move("acme/1", "placement", "region=us")))
                .contains("text without '/'");
        assertThat(cluster.refusal(new ResetPartition(table, "acme"))).contains("has no entry");
        assertThat(create("q", JobCluster.QUORUM + " partitioning=range"))
                .isInstanceOf(Refusal.class);
        assertThat(cluster.refusal(new AdminOperation.SplitTable(table, Bytes.utf8("acme/2"))))
                .contains("inside partition 'acme'");
        assertThat(Jobs.all(cluster.catalog())).isEmpty();

        run(moveTo("acme", "n4", "n5", "n6"));
        ShardDescriptor own = shardOf(cluster.catalog(), "acme/1");
        for (ShardDescriptor left : List.of(shardOf(cluster.catalog(), "a"), own))
            assertThat(
                            cluster.refusal(
                                    new AdminOperation.MergeShards(
                                            table, left.shard(), left.range().until())))
                    .contains("'acme' has an entry");
        assertThat(
                        cluster.awaitEnd(
                                        cluster.start(
                                                new AdminOperation.SplitShard(
                                                        table, own.shard(), own.range().until())))
                                .detail())
                .contains("never divided");
        assertThat(
                        cluster.refusal(
                                new AdminOperation.MoveReplica(
                                        own.shard(), cluster.id("n4"), cluster.id("n7"))))
                .contains("outside the partition's placement, nodes=n4,n5,n6");
        assertThat(cluster.refusal(new AdminOperation.DrainNode(cluster.id("n4"))))
                .contains("partition 'acme'");
        assertThat(cluster.refusal(new AdminOperation.RemoveNode(cluster.id("n4"))))
                .contains("partition 'acme'");
        cluster.ask(
                new AdminOperation.PlaceTable(
                        "tenants", new TreeMap<>(Map.of("placement", "none"))));
        assertThat(
                        cluster.refusal(
                                new AdminOperation.AlterTable(
                                        "tenants",
                                        JobCluster.policy("partitioning=range"),
                                        JobCluster.policy("partitioning=range replicas=5"))))
                .startsWith("partition 'acme': 5 replicas");

        cluster.ask(new AdminOperation.DropTable("tenants"));
        assertThat(cluster.catalog().rows().keySet())
                .noneMatch(key -> key.startsWith(Directory.PREFIX));
    }

    @Test
    void aPausedMoveRestsAndACancelledOneReturnsToTheEarlierEntry() {
        run(moveTo("acme", "n1", "n2", "n3"));
        cluster.set("balancing=on balance.delay=500ms");
        cluster.world.kill("n6");
        cluster.world.run(Duration.ofSeconds(3));
        Job job = cluster.start(moveTo("acme", "n4", "n5", "n6"));
        cluster.awaitJob(
                DirectoryJob.KIND,
                its -> its.detail().contains("no other live node in nodes=n4,n5,n6"));
        assertThat(cluster.start(moveTo("acme", "n4", "n5", "n6")).id()).isEqualTo(job.id());
        assertThat(cluster.refusal(moveTo("acme", "n4", "n5", "n7")))
                .contains("job " + job.id() + " is moving");

        cluster.control(job, ControlJob.Action.PAUSE);
        cluster.world.start("n6");
        cluster.world.run(Duration.ofSeconds(5));
        assertThat(holdersOf("acme/1")).contains("n4", "n5").doesNotContain("n6");

        cluster.set("balancing=off");
        cluster.control(job, ControlJob.Action.CANCEL);
        cluster.await("acme is back", _ -> holdersOf("acme/1").equals(List.of("n1", "n2", "n3")));

        cluster.world.kill("n6");
        cluster.world.run(Duration.ofSeconds(3));
        Job first = cluster.start(moveTo("a", "n4", "n5", "n6"));
        cluster.await(
                "a has begun to move",
                _ -> holdersOf("a/1").contains("n4") && holdersOf("a/1").size() == 3);
        cluster.control(first, ControlJob.Action.CANCEL);
        cluster.awaitEnd(first);
        ShardDescriptor left = shardOf(cluster.catalog(), "a/1");
        assertThat(
                        cluster.refusal(
                                new AdminOperation.MergeShards(
                                        table, left.shard(), left.range().until())))
                .contains("outside the table's placement");
        assertAllRowsAt("n7");
    }

    @Test
    void theClusterHealsSplitsAndMergesAroundAnEntryUntilItIsReset() {
        run(move("acme", "placement", "region=us"));
        for (int i = 0; i < 24; i++) put("n1", "big/" + i, "x".repeat(500));
        String dead = holdersOf("acme/1").getFirst();
        cluster.world.kill(dead);
        cluster.set(
                "healing=on node.replace_after=1s splitting=on balancing=on balance.delay=500ms split.size=8KiB");
        cluster.await(
                "big has a shard",
                catalog -> boundaries(catalog).equals(List.of("acme/", "acme0", "big/", "big0")));
        cluster.await("acme is healed", _ -> !holdersOf("acme/1").contains(dead));
        assertThat(holdersOf("acme/1")).hasSize(3).isSubsetOf("n4", "n5", "n6", "n7");

        cluster.set("split.size=1MiB");
        cluster.await(
                "big is merged", catalog -> boundaries(catalog).equals(List.of("acme/", "acme0")));
        run(new ResetPartition(table, "acme"));
        assertThat(holdersOf("acme/1")).containsExactly("n1", "n2", "n3");
        cluster.await("acme is merged", catalog -> boundaries(catalog).isEmpty());
        assertAllRowsAt("n2");
    }
}
