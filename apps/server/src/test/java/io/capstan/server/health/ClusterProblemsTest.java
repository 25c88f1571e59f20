package io.capstan.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.Address;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.node.catalog.BootstrapRows;
import io.capstan.node.host.QuorumNeeds;
import io.capstan.node.identity.InitialCluster;
import io.capstan.server.health.NodeReport.LostReport;
import io.capstan.server.health.NodeReport.PeerReport;
import io.capstan.server.health.NodeReport.ReplicaReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests the problems and the fault tolerance that `status` reports.
class ClusterProblemsTest {
    private static final Address ADMIN = new Address("127.0.0.1", 1);
    private static final List<PeerReport> PEERS =
            Stream.of("n1", "n2", "n3", "n4")
                    .map(name ->
                            new PeerReport(name, name, "", "", "alive", 0, "", List.of(), "", ""))
                    .toList();

    private static ReplicaReport replica(ReplicaRole role, String failure) {
        return new ReplicaReport(
                2, 2, 3, role, 1, 7, "n1", failure, Map.of(), false, QuorumNeeds.NONE);
    }

    private static ClusterReport.Node node(
            String name, List<ReplicaReport> replicas, List<LostReport> lost) {
        NodeReport says =
                new NodeReport(
                        name,
                        name,
                        "k1",
                        "",
                        "normal",
                        replicas,
                        lost,
                        PEERS,
                        NodeReport.VersionsReport.FIRST,
                        List.of(),
                        OverloadReport.NONE,
                        "");
        return new ClusterReport.Node(name, "127.0.0.1:1", ADMIN, Optional.of(says), "", "alive");
    }

    private static ClusterReport.Node silent(String name) {
        return new ClusterReport.Node(name, "127.0.0.1:1", ADMIN, Optional.empty(), "", "dead");
    }

    private static ClusterReport with(ClusterReport.Node third) {
        ClusterReport.Node leader = node("n1", List.of(replica(ReplicaRole.LEADER, "")), List.of());
        ClusterReport.Node follower =
                node("n2", List.of(replica(ReplicaRole.FOLLOWER, "")), List.of());
        return new ClusterReport("k1", List.of(leader, follower, third));
    }

    private static ClusterReport leaderless(String... names) {
        return new ClusterReport(
                "k1",
                Stream.of(names)
                        .map(name ->
                                node(
                                        name,
                                        List.of(replica(ReplicaRole.QUORUM_MEMBER, "")),
                                        List.of()))
                        .toList());
    }

    private static List<String> problems(ClusterReport report) {
        return ClusterProblems.of(report).problems();
    }

    private static String margin(ClusterReport report) {
        return FaultTolerance.describe(report, List.of(), List.of(shard(3)));
    }

    /// A shard with three voters, on n1 to n3, and spares on the nodes after them.
    private static ShardDescriptor shard(int nodes) {
        List<Member> members =
                IntStream.rangeClosed(1, nodes)
                        .mapToObj(i -> new Member(new ReplicaId(i), new NodeId(i)))
                        .toList();
        List<ReplicaId> replicas = members.stream().map(Member::replica).toList();
        return new ShardDescriptor(
                new ShardId(2),
                new TableId(2),
                Partitioning.HASH,
                KeyRange.ALL,
                1,
                members,
                Configuration.ofVoters(replicas.subList(0, 3))
                        .withSpares(replicas.subList(3, nodes)));
    }

    private static String margin(ClusterReport report, String read, String write) {
        TreeMap<String, String> options = new TreeMap<>();
        options.put("replication", "quorum");
        options.put("conflict", "lww");
        options.put("read_quorum", read);
        options.put("write_quorum", write);
        TablePolicy policy = PolicyOptions.parse(options).orElseThrow();
        return FaultTolerance.describe(
                report,
                List.of(new TableEntry(new TableId(2), "carts", policy)),
                List.of(shard(3)));
    }

    @Test
    void aSystemGroupThatHasNotGrownYetLimitsWhatTheClusterSurvives() {
        var voter =
                new ReplicaReport(
                        1,
                        1,
                        1,
                        ReplicaRole.LEADER,
                        1,
                        7,
                        "n1",
                        "",
                        Map.of(),
                        false,
                        QuorumNeeds.NONE);
        ClusterReport report =
                new ClusterReport(
                        "k1",
                        List.of(
                                node(
                                        "n1",
                                        List.of(voter, replica(ReplicaRole.LEADER, "")),
                                        List.of()),
                                node("n2", List.of(replica(ReplicaRole.FOLLOWER, "")), List.of()),
                                node("n3", List.of(replica(ReplicaRole.FOLLOWER, "")), List.of())));
        var founder = new NodeEntry(new NodeId(1), "n1", "127.0.0.1:1");
        ShardDescriptor group =
                BootstrapRows.systemShard(new InitialCluster(new ClusterId(1), List.of(founder)));
        assertThat(FaultTolerance.describe(report, List.of(), List.of(shard(3), group)))
                .startsWith("no further node may fail: the system group has 1 of 1 replicas")
                .contains("grows from 1 to 3 voters");
    }

    @Test
    void aNodeThatHearsNoneOfTheRunningNodesIsCutOff() {
        List<PeerReport> unheard =
                Stream.of("n1", "n2")
                        .map(name ->
                                new PeerReport(
                                        name, name, "", "", "dead", 0, "", List.of(), "", ""))
                        .toList();
        var says =
                new NodeReport(
                        "n3",
                        "n3",
                        "k1",
                        "",
                        "normal",
                        List.of(),
                        List.of(),
                        unheard,
                        NodeReport.VersionsReport.FIRST,
                        List.of(),
                        OverloadReport.NONE,
                        "");
        var node = new ClusterReport.Node("n3", "127.0.0.1:1", ADMIN, Optional.of(says), "", "");
        assertThat(with(node).nodeState("n3").orElseThrow().state()).isEqualTo("cut off");
        assertThat(problems(with(node))).singleElement().asString().startsWith("n3 is cut off");
        ClusterReport alone = new ClusterReport("k1", List.of(silent("n1"), silent("n2"), node));
        assertThat(alone.nodeState("n3").orElseThrow().state()).isEqualTo("alive");
    }

    @Test
    void aHealthyThreeNodeClusterToleratesOneFailure() {
        ClusterReport well =
                with(node("n3", List.of(replica(ReplicaRole.FOLLOWER, "")), List.of()));
        assertThat(problems(well)).isEmpty();
        assertThat(margin(well))
                .isEqualTo("any node may fail next without any shard refusing" + " requests");
    }

    @Test
    void sparesCountForWrites() {
        TreeMap<String, String> options = new TreeMap<>();
        options.put("replication", "quorum");
        options.put("conflict", "lww");
        options.put("read_quorum", "one");
        options.put("sloppy", "on");
        TablePolicy policy = PolicyOptions.parse(options).orElseThrow();
        List<TableEntry> tables = List.of(new TableEntry(new TableId(2), "carts", policy));
        ClusterReport three = leaderless("n1", "n2", "n3");
        List<ClusterReport.Node> four = new ArrayList<>(three.nodes());
        four.add(node("n4", List.of(replica(ReplicaRole.SPARE, "")), List.of()));
        assertThat(FaultTolerance.describe(three, tables, List.of(shard(3))))
                .startsWith("any node may fail next");
        assertThat(
                        FaultTolerance.describe(
                                new ClusterReport("k1", four), tables, List.of(shard(4))))
                .startsWith("any 2 nodes may fail next");
        assertThat(problems(new ClusterReport("k1", four))).isEmpty();
    }

    @Test
    void aLeaderlessShardReportsNoMissingLeader() {
        assertThat(problems(leaderless("n1", "n2", "n3"))).isEmpty();
    }

    @Test
    void aLeaderlessShardThatCatchesUpIsNotSaidToLackALeader() {
        ReplicaReport catchingUp =
                new ReplicaReport(
                        2,
                        2,
                        3,
                        ReplicaRole.LEARNER,
                        1,
                        7,
                        "",
                        "",
                        Map.of(),
                        true,
                        QuorumNeeds.NONE);
        ClusterReport report =
                new ClusterReport("k1", List.of(node("n1", List.of(catchingUp), List.of())));
        assertThat(report.leaderName(2)).isEqualTo("-");
        assertThat(problems(report))
                .containsExactly(
                        "s2 serves no requests: the replicas that answer are still catching up");
    }

    @Test
    void quorumSizesDecideTheFaultTolerance() {
        ClusterReport all = leaderless("n1", "n2", "n3");
        assertThat(margin(all, "one", "one")).startsWith("any 2 nodes may fail next");
        assertThat(margin(all, "majority", "majority")).startsWith("any node may fail next");
        assertThat(margin(all, "one", "all"))
                .isEqualTo("no further node may fail: s2 has 3 of 3 replicas working, and needs 3");
        assertThat(margin(leaderless("n1"), "one", "one")).startsWith("no further node may fail");
        assertThat(margin(leaderless("n1"), "majority", "one")).startsWith("s2 refuses requests");
    }

    @Test
    void aShardWithoutItsLeaderIsReported() {
        ClusterReport.Node follower =
                node("n1", List.of(replica(ReplicaRole.FOLLOWER, "")), List.of());
        assertThat(problems(new ClusterReport("k1", List.of(follower))))
                .singleElement()
                .asString()
                .startsWith("s2 has no leader: 1 of its replicas answer");
    }

    @Test
    void aReplicaThatLostRecordsIsReportedWithAdvice() {
        ClusterReport lost =
                with(node("n3", List.of(), List.of(new LostReport(2, "records 8..9 are lost"))));
        assertThat(problems(lost))
                .singleElement()
                .asString()
                .contains("s2 on n3", "records 8..9 are lost", "capstan node replace n3 --with");
        assertThat(margin(lost)).startsWith("no further node may fail: s2 has 2 of 3");
    }

    @Test
    void anUnresponsiveNodeIsReported() {
        ClusterReport silent = with(silent("n3"));
        assertThat(problems(silent)).singleElement().asString().startsWith("n3 is silent");
        assertThat(margin(silent)).startsWith("no further node may fail");
    }

    @Test
    void aStoppedReplicaDoesNotCountAsAVoter() {
        ClusterReport stopped =
                with(
                        node(
                                "n3",
                                List.of(replica(ReplicaRole.FOLLOWER, "it found a hole")),
                                List.of()));
        assertThat(problems(stopped)).singleElement().asString().contains("it found a hole");
        assertThat(margin(stopped)).startsWith("no further node may fail");
    }

    @Test
    void aFullDiskIsNamedAndCountsAsAFailure() {
        NodeReport full =
                new NodeReport(
                        "n3",
                        "n3",
                        "k1",
                        "",
                        "full",
                        List.of(replica(ReplicaRole.FOLLOWER, "")),
                        List.of(),
                        PEERS,
                        NodeReport.VersionsReport.FIRST,
                        List.of(),
                        OverloadReport.NONE,
                        "");
        ClusterReport report =
                with(
                        new ClusterReport.Node(
                                "n3", "127.0.0.1:1", ADMIN, Optional.of(full), "", "alive"));
        assertThat(problems(report))
                .singleElement()
                .asString()
                .startsWith("the disk of n3 is full");
        assertThat(margin(report))
                .isEqualTo(
                        "no further node may fail: s2 has 2 of 3 replicas working, and needs 2;"
                                + " n3: its disk is full");
    }

    @Test
    void aRoleOfALaterReleaseIsNoProblem() {
        NodeReport later =
                NodeReport.parse("{\"replicas\":[{\"shard\":2,\"voters\":3,\"role\":\"W\"}]}");
        ClusterReport report = with(node("n3", later.replicas(), List.of()));
        assertThat(problems(report)).isEmpty();
        assertThat(report.leaderName(2)).isEqualTo("n1");
    }

    @Test
    void aNodeThatIsShuttingDownDoesNotCount() {
        var replicas = List.of(Map.of("shard", 2L, "voters", 3L, "role", "F"));
        NodeReport says =
                NodeReport.of(
                        Map.of("id", "n3", "name", "n3", "stopping", true, "replicas", replicas));
        var third =
                new ClusterReport.Node("n3", "127.0.0.1:1", ADMIN, Optional.of(says), "", "alive");
        assertThat(margin(with(third)))
                .startsWith("no further node may fail")
                .endsWith("n3: it has stopped: its shutdown has begun");
    }

    @Test
    void aLearnerDoesNotCountAsAVoter() {
        ClusterReport learns =
                with(node("n3", List.of(replica(ReplicaRole.LEARNER, "")), List.of()));
        assertThat(margin(learns)).startsWith("no further node may fail");
    }

    @Test
    void aWrongClockComesFirstAndAStalledDiskNeedsNoSpace() {
        NodeReport says =
                NodeReport.of(
                        Map.of("name", "n3", "disk", "stalled", "clock_problem", "is paused"));
        var third =
                new ClusterReport.Node("n3", "127.0.0.1:1", ADMIN, Optional.of(says), "", "alive");
        assertThat(problems(with(third)))
                .startsWith("n3 is paused")
                .anyMatch(line -> line.contains("check the device"))
                .noneMatch(line -> line.contains("free space"));
    }
}
