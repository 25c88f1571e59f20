package io.capstan.membership.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.kernel.actor.Liveness;
import java.util.List;
import org.junit.jupiter.api.Test;

class LivenessActorTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);

    private final LivenessTestCluster world = new LivenessTestCluster(3);

    @Test
    void aPeerThatSendsHeartbeatsIsAliveAndNothingIsPublished() {
        world.run(10_000);
        assertThat(world.opinion(1, 2)).isEqualTo(Liveness.ALIVE);
        assertThat(world.suspicions(1)).isEmpty();
    }

    @Test
    void onePeerGetsOneHeartbeatAnInterval() {
        world.run(10_000);
        assertThat(world.heartbeats(1, 2)).isBetween(99, 101);
    }

    @Test
    void aSilentPeerIsSuspectedThenDeadAndAliveAgainOnceHeard() {
        world.run(1_000);
        world.cut(2, 1);
        world.cut(2, 3);
        world.run(599 - 100);
        assertThat(world.opinion(1, 2)).isEqualTo(Liveness.ALIVE);
        world.run(300);
        assertThat(world.opinion(1, 2)).isEqualTo(Liveness.SUSPECTED);
        world.run(1_500);
        assertThat(world.opinion(1, 2)).isEqualTo(Liveness.DEAD);
        world.heal();
        world.run(200);
        assertThat(world.opinion(1, 2)).isEqualTo(Liveness.ALIVE);
        assertThat(world.suspicions(1))
                .extracting(s -> s.liveness())
                .startsWith(Liveness.SUSPECTED, Liveness.DEAD);
        assertThat(world.suspicions(1).getLast().why()).startsWith("heard again after");
    }

    @Test
    void aPeerIsNeverDeadBeforeItsFullSilence() {
        world.run(1_000);
        long lastHeard = world.millis();
        world.cut(2, 1);
        while (world.opinion(1, 2) != Liveness.DEAD) world.run(1);
        assertThat(world.millis() - lastHeard).isBetween(1_900L, 2_200L);
    }

    @Test
    void aSilenceIsPublishedOnceNotOnceAnInterval() {
        world.run(1_000);
        world.cut(2, 1);
        world.run(10_000);
        assertThat(world.suspicions(1))
                .extracting(s -> s.liveness())
                .containsExactly(Liveness.SUSPECTED, Liveness.DEAD);
    }

    @Test
    void onAOneWayLinkBothEndsSuspectButOnlyTheReceivingEndDeclaresDeath() {
        world.run(1_000);
        world.cut(1, 2);
        world.run(5_000);
        assertThat(world.opinion(2, 1)).isEqualTo(Liveness.DEAD);
        assertThat(world.opinion(1, 2)).isEqualTo(Liveness.SUSPECTED);
        assertThat(world.suspicions(1).getLast().why())
                .startsWith("it has not heard this node for");
        assertThat(world.opinion(1, 3)).isEqualTo(Liveness.ALIVE);
        assertThat(world.opinion(3, 1)).isEqualTo(Liveness.ALIVE);
        world.heal();
        world.run(300);
        assertThat(world.opinion(1, 2)).isEqualTo(Liveness.ALIVE);
        assertThat(world.opinion(2, 1)).isEqualTo(Liveness.ALIVE);
    }

    @Test
    void aPausedNodeSuspectsNobodyAfterItsPause() {
        world.run(1_000);
        world.pause(1, 10_000);
        world.run(15_000);
        assertThat(world.suspicions(1)).isEmpty();
        assertThat(world.marks(1)).contains(LivenessMark.OWN_PAUSE_FORGIVEN);
        assertThat(world.suspicions(2))
                .extracting(s -> s.liveness())
                .containsExactly(Liveness.SUSPECTED, Liveness.DEAD, Liveness.ALIVE);
    }

    @Test
    void aPeerThatDiedDuringThePauseIsStillDetected() {
        world.run(1_000);
        world.pause(1, 1_000);
        world.stop(2);
        world.run(4_000);
        assertThat(world.opinion(1, 2)).isEqualTo(Liveness.DEAD);
    }

    @Test
    void aRestartedPeerIsHeardThoughItCountsFromOneAgain() {
        world.run(3_000);
        world.stop(2);
        world.run(5_000);
        world.restart(2);
        world.run(300);
        assertThat(world.opinion(1, 2)).isEqualTo(Liveness.ALIVE);
        assertThat(world.opinion(2, 1)).isEqualTo(Liveness.ALIVE);
        assertThat(world.suspicions(2)).isEmpty();
        assertThat(world.marks(1)).contains(LivenessMark.PEER_RESTARTED);
    }

    @Test
    void repeatedAndLateHeartbeatsAreIgnored() {
        world.run(1_000);
        world.stop(2);
        world.repeatLastHeartbeat(2, 1, 50);
        world.run(2_500);
        assertThat(world.opinion(1, 2)).isEqualTo(Liveness.DEAD);
        assertThat(world.marks(1)).contains(LivenessMark.OLD_HEARTBEAT_IGNORED);
    }

    @Test
    void theNewestCatalogVersionIsLearnedEvenFromAnUnknownNode() {
        world.run(500);
        world.actor(2).setCatalogVersion(17);
        world.run(500);
        assertThat(world.actor(1).newestCatalogVersion()).isEqualTo(17);
        world.actor(1).setPeers(List.of(N3), List.of());
        world.actor(2).setCatalogVersion(23);
        world.run(500);
        assertThat(world.actor(1).newestCatalogVersion()).isEqualTo(23);
        assertThat(world.marks(1)).contains(LivenessMark.STRANGER_HEARD);
    }

    @Test
    void aNodeRemovedFromTheCatalogIsForgotten() {
        world.run(500);
        world.actor(1).setPeers(List.of(N1, N3), List.of());
        world.run(500);
        assertThat(world.actor(1).allLiveness()).containsOnlyKeys(N3);
        assertThat(world.actor(1).liveness(N2)).isEqualTo(Liveness.ALIVE);
        int before = world.heartbeats(1, 2);
        world.run(500);
        assertThat(world.heartbeats(1, 2)).isEqualTo(before);
    }

    @Test
    void itsStatusFitsOneLine() {
        world.run(1_000);
        world.stop(3);
        world.run(1_000);
        assertThat(world.actor(1).status().detail()).isEqualTo("n2:alive n3:suspected");
    }

    /// Distinguishes a broken link from a dead node, which is possible only with the help of other
    /// nodes.
    @Test
    void aSuspicionReportDescribesTheEvidence() {
        world.run(5_000);
        world.cut(2, 1);
        world.run(20_000);
        SuspicionReport cutOff = world.actor(1).suspicion(N2).orElseThrow();
        assertThat(cutOff.describe(NodeId::toString))
                .startsWith("nothing heard for 20.0 s (phi ")
                .endsWith("it answers pings through n3, but not directly");
        assertThat(cutOff.accusers(NodeId::toString)).isEmpty();
        world.heal();
        world.run(5_000);
        assertThat(world.actor(1).suspicion(N2)).isEmpty();
        world.stop(2);
        world.run(30_000);
        SuspicionReport dead = world.actor(1).suspicion(N2).orElseThrow();
        assertThat(dead.forMillis()).isBetween(27_000L, 29_000L);
        assertThat(dead.describe(NodeId::toString))
                .endsWith("no answer to a ping, directly or through n3");
        assertThat(dead.accusers(NodeId::toString)).containsExactly("n1", "n3");
    }

    @Test
    void inALargeClusterOnlyNodesWithSharedShardsSendHeartbeatsAndSwimWatchesTheOthers() {
        LivenessTestCluster many = new LivenessTestCluster(20);
        many.run(10_000);
        assertThat(many.heartbeats(1, 2)).isBetween(99, 101);
        assertThat(many.heartbeats(1, 10)).isZero();
        many.stop(10);
        many.run(5_000);
        assertThat(many.opinion(9, 10)).isEqualTo(Liveness.DEAD);
        many.run(20_000);
        assertThat(many.opinion(1, 10)).isEqualTo(Liveness.DEAD);
        assertThat(many.marks(1)).contains(LivenessMark.HEARSAY_BELIEVED);
        many.restart(10);
        many.run(10_000);
        for (int node = 1; node <= 20; node++)
            assertThat(many.opinion(node, 10)).isEqualTo(Liveness.ALIVE);
    }

    /// Two nodes may have different catalogs: a node that receives heartbeats also sends them.
    @Test
    void aLinkIsKeptUpAsLongAsEitherEndNeedsIt() {
        LivenessTestCluster many = new LivenessTestCluster(20);
        many.actor(1).setPeers(LivenessTestCluster.everybody(20), List.of(new NodeId(10)));
        many.run(10_000);
        assertThat(many.heartbeats(10, 1)).isGreaterThan(95);
        assertThat(many.suspicions(1)).isEmpty();
        many.actor(1).setPeers(LivenessTestCluster.everybody(20), List.of());
        many.run(3_000);
        int before = many.heartbeats(10, 1);
        many.run(3_000);
        assertThat(many.heartbeats(10, 1)).isEqualTo(before);
        assertThat(many.suspicions(10)).isEmpty();
    }
}
