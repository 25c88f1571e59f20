package io.capstan.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.node.host.QuorumNeeds;
import io.capstan.server.health.NodeReport.PeerReport;
import io.capstan.server.health.NodeReport.ReplicaReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Tests which replicas keep up, with one shard on the nodes n1 (the leader), n2 and n3.
class ClusterHealthTest {
    private static final NodeId THIRD = new NodeId(3);

    private static Configuration voters(long... ids) {
        return Configuration.ofVoters(LongStream.of(ids).mapToObj(ReplicaId::new).toList());
    }

    private static ShardDescriptor shard(Configuration members) {
        return new ShardDescriptor(
                new ShardId(2),
                new TableId(2),
                Partitioning.HASH,
                KeyRange.ALL,
                1,
                members.allReplicas().stream()
                        .map(replica -> new Member(replica, new NodeId(replica.value())))
                        .toList(),
                members);
    }

    private static PeerReport peer(String name, String liveness, String refused) {
        return new PeerReport(name, name, "", "", liveness, 0, "", List.of(), refused, "");
    }

    private static ReplicaReport replica(ReplicaRole role, Map<String, Long> lags) {
        return new ReplicaReport(2, 2, 3, role, 1, 7, "n1", "", lags, false, QuorumNeeds.NONE);
    }

    /// The report of a node that hears all others but `unheard`.
    private static NodeReport node(int id, ReplicaReport replica, String disk, String... unheard) {
        List<PeerReport> peers = new ArrayList<>();
        for (String name : List.of("n1", "n2", "n3", "n4"))
            if (!name.equals("n" + id))
                peers.add(peer(name, List.of(unheard).contains(name) ? "dead" : "alive", ""));
        return new NodeReport(
                "n" + id,
                "n" + id,
                "k",
                "",
                disk,
                List.of(replica),
                List.of(),
                peers,
                NodeReport.VersionsReport.FIRST,
                List.of(),
                OverloadReport.NONE,
                "");
    }

    private static NodeReport node(int id, String... unheard) {
        return node(
                id,
                replica(id == 1 ? ReplicaRole.LEADER : ReplicaRole.FOLLOWER, Map.of()),
                "normal",
                unheard);
    }

    private static ShardHealth health(NodeReport... reports) {
        return ClusterHealth.of(List.of(reports)).of(shard(voters(1, 2, 3)), Optional.empty());
    }

    private static void isMissingThird(ShardHealth found, String why) {
        assertThat(found.spareNodes()).isZero();
        assertThat(found.problems()).containsOnlyKeys(THIRD);
        assertThat(found.problems().get(THIRD)).contains(why);
        assertThat(found.servesWithout(THIRD)).isTrue();
        assertThat(found.servesWithout(new NodeId(2))).isFalse();
    }

    @Test
    void ofThreeNodesThatKeepUpOneMayFail() {
        ShardHealth found = health(node(1), node(2), node(3));
        assertThat(found.spareNodes()).isOne();
        assertThat(found.problems()).isEmpty();
    }

    /// For example a node with a wrong `--advertise`: its messages arrive, the answers do not.
    @Test
    void aNodeThatAnswersClientsButNotPeersDoesNotKeepUp() {
        isMissingThird(health(node(1, "n3"), node(2, "n3"), node(3)), "no connection");
        isMissingThird(health(node(1), node(2), node(3, "n1", "n2")), "no connection");
    }

    /// For example a node with a wrong clock, or with the data folder of another cluster.
    @Test
    void aNodeWhoseMessagesAreRefusedDoesNotKeepUp() {
        List<PeerReport> peers = List.of(peer("n2", "alive", ""), peer("n3", "alive", "8 h ahead"));
        NodeReport refusing =
                new NodeReport(
                        "n1",
                        "n1",
                        "k",
                        "",
                        "normal",
                        List.of(replica(ReplicaRole.LEADER, Map.of())),
                        List.of(),
                        peers,
                        NodeReport.VersionsReport.FIRST,
                        List.of(),
                        OverloadReport.NONE,
                        "");
        isMissingThird(health(refusing, node(2), node(3)), "no connection between it and n1");
    }

    @Test
    void aNodeWithAFullDiskDoesNotKeepUp() {
        ReplicaReport follower = replica(ReplicaRole.FOLLOWER, Map.of());
        isMissingThird(health(node(1), node(2), node(3, follower, "full")), "disk is full");
    }

    @Test
    void aReplicaThatIsCatchingUpDoesNotKeepUp() {
        NodeReport leader =
                node(1, replica(ReplicaRole.LEADER, Map.of("n2", 10L, "n3", 50_000L)), "normal");
        isMissingThird(health(leader, node(2), node(3)), "lacks 50000 entries");
        NodeReport learner = node(3, replica(ReplicaRole.LEARNER, Map.of()), "normal");
        isMissingThird(health(node(1), node(2), learner), "catching up");
    }

    @Test
    void anUnknownStateCountsAsUnsafe() {
        isMissingThird(health(node(1), node(2)), "nothing is heard");
        NodeReport withoutPeers =
                new NodeReport(
                        "n3",
                        "n3",
                        "k",
                        "",
                        "normal",
                        List.of(replica(ReplicaRole.FOLLOWER, Map.of())),
                        List.of(),
                        List.of(),
                        NodeReport.VersionsReport.FIRST,
                        List.of(),
                        OverloadReport.NONE,
                        "");
        isMissingThird(health(node(1), node(2), withoutPeers), "no connection");
        assertThat(health().spareNodes()).isNegative();
    }

    @Test
    void aNodeThatIsCutOffDoesNotMakeTheOthersLookBad() {
        ShardHealth found = health(node(1, "n2", "n3"), node(2, "n1"), node(3, "n1"));
        assertThat(found.keepingUp()).containsExactly(new NodeId(2), THIRD);
        assertThat(found.serves()).isTrue();
    }

    /// During a change of members both the old and the new voters need a majority.
    @Test
    void bothHalvesOfAJointConfigurationMustKeepUp() {
        Configuration joint =
                new Configuration(
                        voters(1, 2, 4).voters(),
                        voters(1, 2, 3).voters(),
                        new TreeSet<>(),
                        new TreeSet<>());
        ClusterHealth nodes = ClusterHealth.of(List.of(node(1), node(2), node(3)));
        ShardHealth found = nodes.of(shard(joint), Optional.empty());
        assertThat(found.serves()).isTrue();
        assertThat(found.spareNodes()).isZero();
    }

    /// The admin port of another node may be closed to the one that asks.
    @Test
    void aSilentAdminPortAloneDoesNotMakeStoppingUnsafe() {
        ShardDescriptor shard = shard(voters(1, 2, 3));
        ClusterHealth one = ClusterHealth.trustingPeers(List.of(node(1)));
        assertThat(one.of(shard, Optional.empty()).servesWithout(new NodeId(1))).isTrue();
        ClusterHealth unheard = ClusterHealth.trustingPeers(List.of(node(1, "n3")));
        assertThat(unheard.of(shard, Optional.empty()).servesWithout(new NodeId(1))).isFalse();
    }
}
