package io.capstan.node.handshake;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.harness.TestNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Nodes return with their data under other addresses.
class NewAddressesTest extends ClusterWithRows {
    private void restartAt(String... addresses) {
        for (int i = 0; i < addresses.length; i++) {
            cluster.kill("n" + (i + 1));
            cluster.node("n" + (i + 1)).address = addresses[i];
        }
        for (int i = 0; i < addresses.length; i++) cluster.start("n" + (i + 1));
        runSeconds(6);
    }

    private void assertAllConnected() {
        for (TestNode node : cluster.nodes()) {
            assertRows(node, "first");
            assertThat(node.failures).isEmpty();
            assertThat(node.host().status().peers())
                    .hasSize(2)
                    .allSatisfy(peer -> {
                        assertThat(peer.liveness()).isEqualTo(Liveness.ALIVE);
                        assertThat(peer.address()).isEqualTo(cluster.node(peer.name()).address);
                    });
        }
    }

    @Test
    void aMajorityFindsEachOtherThroughTheNodeThatStayed() {
        restartAt("a:1", "b:1");
        assertAllConnected();
    }

    @Test
    void allNodesFindEachOtherThroughOneListedAddress() {
        n1.startOptions = new StartOptions(List.of("c:1"), false, false);
        n2.startOptions = n1.startOptions;
        restartAt("a:1", "b:1", "c:1");
        assertAllConnected();
    }

    @Test
    void nodesMayTakeEachOthersAddresses() {
        restartAt("n2:1", "n3:1", "n1:1");
        assertAllConnected();
    }

    @Test
    void aNodeThatReachesNobodyStillStarts() {
        restartAt("a:1", "b:1", "c:1");
        assertThat(cluster.nodes()).allMatch(ClusterWithRows::isReady);
    }

    @Test
    void aRemovedNodeIsNeverReadyWhereverItStarts() {
        TestNode n4 = cluster.start("n4");
        runSeconds(3);
        NodeId id = n4.id();
        cluster.kill("n4");
        client.administer(n1, ShardId.NONE, new AdminOperation.RemoveNode(id));
        runSeconds(5);
        n4.address = "elsewhere:1";
        cluster.start("n4");
        cluster.runUntil("n4 knows its state", () -> isReady(n4) || isExcluded(n4));
        assertThat(n4.host().exclusion().orElseThrow()).hasMessageContaining("n4 was removed");
    }
}
