package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JoinProgressTest {
    private final TestCluster cluster = TestCluster.atNewestVersion(3);

    @Test
    void aNewNodeIsReadyOnlyWhenAllOthersKnowIt() {
        TestNode fourth = cluster.start("n4");
        cluster.runUntil("it is ready", () -> waitsFor(fourth, Duration.ZERO).isEmpty());
        for (TestNode node : cluster.nodes()) assertThat(node.host().status().peers()).hasSize(3);
    }

    @Test
    void aNodeThatIsDownDelaysANewOneForALimitedTime() {
        cluster.kill("n3");
        TestNode fourth = cluster.start("n4");
        cluster.run(Duration.ofSeconds(8));
        assertThat(waitsFor(fourth, Duration.ZERO)).contains("n3 to learn of this node");
        assertThat(waitsFor(fourth, JoinProgress.MAX_WAIT_FOR_PEERS)).isEmpty();
    }

    @Test
    void withoutAMajorityANewNodeIsReadyAfterALimitedTime() {
        cluster.kill("n2");
        cluster.kill("n3");
        TestNode fourth = cluster.start("n4");
        cluster.run(Duration.ofSeconds(4));
        assertThat(waitsFor(fourth, Duration.ZERO))
                .contains("the system group to record this node");
        assertThat(waitsFor(fourth, JoinProgress.MAX_WAIT_FOR_ROW)).isEmpty();
    }

    @Test
    void aNodeThatHasJoinedOrFoundedWaitsForNobody() {
        cluster.start("n4");
        cluster.run(Duration.ofSeconds(2));
        for (int i = 1; i <= 4; i++) cluster.kill("n" + i);
        for (String name : new String[] {"n4", "n1"}) {
            TestNode node = cluster.start(name);
            cluster.runUntil("it serves", () -> node.host().waitsFor().isEmpty());
            assertThat(waitsFor(node, Duration.ZERO)).isEmpty();
        }
    }

    private static Optional<String> waitsFor(TestNode node, Duration time) {
        return node.host().waitsUntilReadyFor(time.toNanos());
    }
}
