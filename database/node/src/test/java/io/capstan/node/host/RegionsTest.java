package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.PlacementCard;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.CreatePlacedTable;
import io.capstan.core.request.AdminOperation.PlaceTable;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A simulated cluster in three regions. The founders n1 to n3 are in `eu`, and hold the system
/// group and the table `carts` at first. n4 and n5 are in `us`, n6 and n7 in `asia`.
@Tag("slow")
class RegionsTest {
    private static final String[] REGIONS = {"eu", "eu", "eu", "us", "us", "asia", "asia"};

    private final JobCluster cluster = new JobCluster(3, JobCluster.RAFT + " shards=2");

    RegionsTest() {
        for (int i = 1; i <= REGIONS.length; i++) {
            TestNode node = cluster.world.machine("n" + i);
            node.locality = new Locality(REGIONS[i - 1], "z" + i);
            if (node.isUp()) cluster.world.kill(node.name);
            cluster.world.start(node.name);
        }
        cluster.world.run(Duration.ofSeconds(4));
    }

    private static SortedMap<String, String> options(String key, String value) {
        return new TreeMap<>(Map.of(key, value));
    }

    private TableId create(String name, String policy) {
        return cluster.client.createTable(cluster.node("n1"), name, JobCluster.policy(policy));
    }

    private NodeOutcome createIn(String places, String name, String policy) {
        var table = new AdminOperation.CreateTable(name, JobCluster.policy(policy));
        return cluster.ask(new CreatePlacedTable(table, options("placement", places)));
    }

    private static String refusal(NodeOutcome outcome) {
        assertThat(outcome).isInstanceOf(Refusal.class);
        return ((Refusal) outcome).message();
    }

    /// The regions of each shard's members, without repeating equal lists.
    private static List<String> regions(Catalog catalog, String table) {
        Localities localities = Localities.in(catalog.rows());
        return catalog.shardsOf(catalog.table(table).orElseThrow().id()).values().stream()
                .map(shard ->
                        shard.members().stream()
                                .map(member -> localities.of(member.node()).region())
                                .sorted()
                                .collect(Collectors.joining(" ")))
                .distinct()
                .toList();
    }

    private void awaitRegions(String table, String expected) {
        cluster.await(
                table + " is in " + expected,
                catalog -> regions(catalog, table).equals(List.of(expected)));
    }

    private String card(String name) {
        Catalog catalog = cluster.catalog();
        TableEntry table = catalog.table(name).orElseThrow();
        return new PlacementCard(
                        Localities.in(catalog.rows()),
                        table.id(),
                        table.policy(),
                        Placement.in(catalog.rows(), table.id()),
                        List.copyOf(catalog.shards()))
                .lines();
    }

    private void assertNothingMoves() {
        cluster.world.run(Duration.ofSeconds(12));
        List<Job> before = Jobs.all(cluster.catalog());
        cluster.world.run(Duration.ofSeconds(12));
        assertThat(Jobs.all(cluster.catalog())).isEqualTo(before);
    }

    @Test
    void weakReadsStayInTheirRegion() {
        TableId raft = create("orders", JobCluster.RAFT + " shards=3");
        TableId quorum = create("events", JobCluster.QUORUM + " read_quorum=one");
        for (TestNode node : cluster.world.nodes())
            for (String key : List.of("a", "b", "c")) {
                cluster.client.put(node, raft, key, key);
                cluster.client.put(node, quorum, key, key);
                cluster.world.run(Duration.ofMillis(100));
                assertReadsInRegion(node, raft, key, Consistency.EVENTUAL);
                assertReadsInRegion(
                        node, raft, key, new Consistency.Bounded(Duration.ofSeconds(1)));
                assertReadsInRegion(node, quorum, key, Consistency.EVENTUAL);
            }
    }

    @Test
    void quorumRequestsPreferTheirRegionAlsoAfterAFailureThere() {
        TableId events =
                TestClient.tableOf(
                        createIn("region=us,region=eu,zone=z1", "events", JobCluster.QUORUM));
        cluster.world.run(Duration.ofSeconds(1));
        for (int i = 0; i < 8; i++)
            assertThat(answered(cluster.client.read(events, "k", Consistency.EVENTUAL), "n4"))
                    .containsExactlyInAnyOrder(cluster.id("n4"), cluster.id("n5"));
        cluster.world.isolate("n1", true);
        assertThat(answered(writeAtOne(events), "n2")).doesNotContain(cluster.id("n1"));
        cluster.world.isolate("n1", false);
        cluster.world.run(Duration.ofSeconds(3));
        assertThat(answered(writeAtOne(events), "n2")).containsExactly(cluster.id("n1"));
    }

    private Request writeAtOne(TableId table) {
        return cluster.client.putRequest(table, "k", "v").withReplicaCount(ReplicaCount.ONE);
    }

    private List<NodeId> answered(Request request, String node) {
        return ((Outcome.Done) cluster.client.ask(cluster.node(node), request))
                .evidence()
                .answered();
    }

    /// The region is cut off during the read, so asking another one would cost a timeout.
    private void assertReadsInRegion(TestNode node, TableId table, String key, Consistency level) {
        cluster.world.partition(
                cluster.world.nodes().stream()
                        .filter(other -> other.locality.mayShareRegion(node.locality))
                        .map(other -> other.name)
                        .toArray(String[]::new));
        long before = cluster.world.monotonicNanos();
        assertThat(cluster.client.get(node, table, key, level)).isEqualTo(key);
        assertThat(Duration.ofNanos(cluster.world.monotonicNanos() - before))
                .isLessThan(Duration.ofMillis(10));
        cluster.world.partition();
    }

    @Test
    void aTableThatHasSpreadSurvivesTheLossOfARegionWithEveryWrite() {
        assertThat(card("carts"))
                .contains("any one zone", "does not survive the loss of region=eu");
        cluster.set("balancing=on balance.delay=1s");
        awaitRegions("carts", "asia eu us");
        awaitRegions("system", "asia eu us");
        assertThat(card("carts")).contains("any one region").doesNotContain("not survive");
        cluster.write(20);

        List.of("n1", "n2", "n3").forEach(cluster.world::kill);
        cluster.world.run(Duration.ofSeconds(5));

        cluster.write(10);
        TableId carts = cluster.catalog().table("carts").orElseThrow().id();
        assertThat(cluster.client.scan(cluster.node("n6"), carts, 100)).hasSize(35);
    }

    @Test
    void theBalancerFollowsAChangedPlacementAndLeaderPreferenceAndThenRests() {
        cluster.set("balancing=on balance.delay=1s");
        cluster.ask(new PlaceTable("carts", options("placement", "region=us,region=asia,zone=z6")));
        assertThat(card("carts")).contains("2 of 2 shards still have a replica elsewhere");
        awaitRegions("carts", "asia us us");

        cluster.ask(new PlaceTable("carts", options("leader_preference", "region=asia")));
        assertNothingMoves();

        assertThat(cluster.holders(JobCluster.SHARD)).containsExactly("n4", "n5", "n6");
        assertThat(Stream.of(2, 3).map(id -> cluster.world.leaderOf(new ShardId(id))))
                .containsOnly("n6");
        cluster.assertNothingIsLost("n6");
    }

    @Test
    void drainingRemovingAndResizingKeepTheSpread() {
        create("orders", JobCluster.RAFT + " shards=4");
        assertThat(regions(cluster.catalog(), "orders")).containsExactly("asia eu us");
        TablePolicy three = JobCluster.policy(JobCluster.RAFT + " shards=4");
        TablePolicy five = JobCluster.policy(JobCluster.RAFT + " shards=4 replicas=5");
        alter(three, five);
        assertThat(regions(cluster.catalog(), "orders"))
                .allMatch(all -> all.matches("(asia ){1,2}(eu ){1,2}us( us)?"));
        alter(five, three);
        assertThat(regions(cluster.catalog(), "orders")).containsExactly("asia eu us");

        cluster.awaitEnd(cluster.start(new AdminOperation.DrainNode(cluster.id("n4"))));
        NodeId removed = cluster.id("n6");
        cluster.ask(new AdminOperation.RemoveNode(removed));
        cluster.await("n6 is removed", catalog -> catalog.isRemoved(removed));

        assertThat(regions(cluster.catalog(), "orders")).containsExactly("asia eu us");
        assertThat(cluster.catalog().row(Localities.key(removed))).isEmpty();
    }

    @Test
    void aReplicaGoesToAnotherRegionIfItsOwnHasNoRoom() {
        create("orders", JobCluster.RAFT + " shards=4");
        cluster.node("n5").disk.setFreeBytes(8 << 20);
        cluster.world.run(Duration.ofSeconds(2));
        Job drain = cluster.start(new AdminOperation.DrainNode(cluster.id("n4")));
        assertThat(cluster.awaitEnd(drain).state()).isEqualTo(Job.State.DONE);
        assertThat(regions(cluster.catalog(), "orders")).anyMatch(all -> !all.contains("us"));
    }

    private void alter(TablePolicy from, TablePolicy to) {
        assertThat(cluster.ask(new AdminOperation.AlterTable("orders", from, to)))
                .isInstanceOf(Outcome.Done.class);
        cluster.await("the change ends", catalog -> catalog.runningPolicyChanges().isEmpty());
        cluster.world.run(Duration.ofSeconds(1));
    }

    @Test
    void whatWouldBreakAPlacementIsRefused() {
        assertThat(refusal(createIn("region=us", "a", JobCluster.RAFT)))
                .startsWith("3 replicas need as many nodes in region=us, which has 2");
        assertThat(refusal(createIn("region=eu,region=mars", "a", JobCluster.RAFT)))
                .contains("is in region=mars");
        assertThat(refusal(createIn("region=eu", "a", JobCluster.QUORUM + " sloppy=on")))
                .contains("sloppy=on");
        assertThat(refusal(createIn("eu", "a", JobCluster.RAFT)))
                .contains("neither region=NAME nor zone=NAME");
        assertThat(cluster.catalog().table("a")).isEmpty();

        TableId table = TestClient.tableOf(createIn("region=eu", "a", JobCluster.RAFT));
        ShardId shard = List.copyOf(cluster.catalog().shardsOf(table).values()).getFirst().shard();
        assertThat(regions(cluster.catalog(), "a")).containsExactly("eu eu eu");
        assertThat(
                        refusal(
                                cluster.ask(
                                        new PlaceTable(
                                                "a", options("leader_preference", "region=us")))))
                .contains("outside the placement");
        assertThat(
                        refusal(
                                cluster.ask(
                                        new AdminOperation.AlterTable(
                                                "a",
                                                JobCluster.policy(JobCluster.RAFT),
                                                JobCluster.policy("replicas=5")))))
                .contains("which has 3");
        assertThat(
                        cluster.refusal(
                                new AdminOperation.MoveReplica(
                                        shard, cluster.id("n2"), cluster.id("n4"))))
                .contains("outside the table's placement");
        assertThat(cluster.refusal(new AdminOperation.DrainNode(cluster.id("n2"))))
                .contains("no other live node in region=eu");
        assertThat(refusal(cluster.ask(new AdminOperation.RemoveNode(cluster.id("n2")))))
                .contains("no other live node in region=eu");

        cluster.ask(new AdminOperation.DropTable("a"));
        assertThat(cluster.catalog().row(Placement.key(table))).isEmpty();
    }
}
