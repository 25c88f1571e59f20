package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.TableId;
import io.capstan.core.request.Outcome;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A node whose wall clock was an hour ahead for a short time.
class ClockAheadTest {
    private final TestCluster world = new TestCluster(3);
    private final TestClient client = world.client();

    private NodeStatus.PeerStatus seenBy(String name, String peer) {
        return world.node(name).host().status().peers().stream()
                .filter(each -> each.name().equals(peer))
                .findFirst()
                .orElseThrow();
    }

    private TestNode setAheadAndBack(String name) {
        TestNode node = world.node(name);
        node.setClockAhead(Duration.ofHours(1));
        world.run(Duration.ofSeconds(1));
        node.setClockAhead(Duration.ZERO);
        world.run(Duration.ofSeconds(10));
        return node;
    }

    @Test
    void peersReportWhyTheyRefuseItsFrames() {
        world.awaitCatalog();
        setAheadAndBack("n3");

        assertThat(seenBy("n1", "n3").refusedFrames())
                .matches("it was sent 3[56]\\d\\d\\.\\d s ahead of the receiver's clock; .*")
                .contains("restart that node");
        assertThat(seenBy("n1", "n3").liveness()).isEqualTo(Liveness.DEAD);
        assertThat(seenBy("n1", "n2").refusedFrames()).isEmpty();
        assertThat(seenBy("n3", "n1").refusedFrames()).isEmpty();
    }

    @Test
    void aRestartMakesItsFramesAcceptedAgain() {
        world.awaitCatalog();
        TableId table = client.createTable(world.node("n1"), "carts", TestCluster.policy(3));
        setAheadAndBack("n3");
        world.kill("n3");
        TestNode again = world.start("n3");
        world.run(Duration.ofSeconds(5));

        assertThat(seenBy("n1", "n3").refusedFrames()).isEmpty();
        assertThat(seenBy("n1", "n3").liveness()).isEqualTo(Liveness.ALIVE);
        assertThat(client.put(again, table, "k", "v")).isInstanceOf(Outcome.Done.class);
        assertThat(client.get(world.node("n1"), table, "k")).isEqualTo("v");
        assertThat(world.nodes()).allMatch(node -> node.failures.isEmpty());
    }
}
