package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.format.Feature;
import io.capstan.core.format.SupportedVersions;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import io.capstan.node.version.ProgramVersions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// How a cluster of different program versions comes to a higher cluster version.
class ClusterVersionTest {
    private static final ProgramVersions OLD = supporting(1, 1);

    private final TestCluster world = new TestCluster(3);
    private final TestClient client = world.client();

    private static ProgramVersions supporting(int oldest, int newest) {
        return new ProgramVersions(new SupportedVersions(oldest, newest), 1);
    }

    private void restart(String name, ProgramVersions program) {
        if (world.node(name).isUp()) world.kill(name);
        world.start(name, program);
    }

    private NodeOutcome raise() {
        world.run(Duration.ofSeconds(2));
        return client.administer(
                world.node("n1"), ShardId.NONE, new AdminOperation.RaiseVersion(2));
    }

    private List<Integer> active() {
        return world.nodes().stream()
                .filter(TestNode::isUp)
                .map(machine -> machine.host().clusterVersion().active())
                .toList();
    }

    private void raiseAndWait() {
        assertThat(raise()).isInstanceOf(Outcome.Done.class);
        world.runUntil("version 2", () -> active().equals(List.of(2, 2, 2)));
    }

    @Test
    void aNewFormatIsAllowedOnceTheVersionIsRaised() {
        world.awaitCatalog();
        assertThat(world.node("n1").host().clusterVersion().allows(Feature.REQUIRED_VERSION))
                .isFalse();
        raiseAndWait();
        assertThat(world.node("n1").host().clusterVersion().allows(Feature.REQUIRED_VERSION))
                .isTrue();
    }

    @Test
    void aRefusalNamesTheNodeThatIsTooOld() {
        restart("n3", OLD);
        assertThat(raise()).isInstanceOf(Refusal.class);
        Refusal refused = (Refusal) raise();
        assertThat(refused.code()).isEqualTo(ErrorCode.INCOMPATIBLE_VERSION);
        assertThat(refused.message())
                .contains("node n3 runs a program that supports versions up to 1")
                .doesNotContain("n2");
        world.run(Duration.ofSeconds(5));
        assertThat(active()).containsExactly(1, 1, 1);
    }

    @Test
    void aNodeThatIsDownKeepsTheVersion() {
        world.awaitCatalog();
        world.kill("n2");
        world.run(Duration.ofSeconds(15));
        assertThat(((Refusal) raise()).message()).contains("node n2 is not alive");
    }

    @Test
    void everyNodeCanGoBackUntilTheVersionIsRaised() {
        world.awaitCatalog();
        for (String name : List.of("n1", "n2", "n3")) {
            restart(name, OLD);
            world.run(Duration.ofSeconds(3));
        }
        assertThat(world.nodes()).allMatch(machine -> machine.failures.isEmpty());
        assertThat(active()).containsExactly(1, 1, 1);
    }

    @Test
    void anOlderProgramDoesNotStartFromAFolderOfTheRaisedVersion() {
        raiseAndWait();
        assertThatThrownBy(() -> restart("n2", OLD))
                .hasMessageContaining("the cluster is at version 2")
                .hasMessageContaining("this program supports version 1")
                .hasMessageContaining("newer Capstan");
    }

    @Test
    void aProgramThatNoLongerSupportsTheVersionDoesNotStart() {
        world.awaitCatalog();
        world.run(Duration.ofSeconds(1));
        assertThatThrownBy(() -> restart("n2", supporting(3, 4)))
                .hasMessageContaining("the cluster is at version 1")
                .hasMessageContaining("raise the cluster's version first");
    }

    /// A node that restarts on the way must not be left behind.
    @Test
    void raisingGoesOnOverRestarts() {
        assertThat(raise()).isInstanceOf(Outcome.Done.class);
        for (String name : List.of("n1", "n2", "n3")) restart(name, supporting(1, 2));
        world.runUntil("version 2", () -> active().equals(List.of(2, 2, 2)));
    }

    @Test
    void aNodeThatJoinsLaterGoesByTheRaisedVersion() {
        raiseAndWait();
        world.start("n4");
        world.runUntil("n4 at version 2", () -> active().equals(List.of(2, 2, 2, 2)));
    }

    /// Mostly its question about the founding is refused; this one slips through in the moment of
    /// raising.
    @Test
    void anOlderProgramThatJoinsMeanwhileNeverServes() {
        raiseAndWait();
        world.node("n1").refusedFrames.clear();
        world.start("n4", OLD);
        world.run(Duration.ofSeconds(5));
        NodeStatus status = world.node("n4").host().status();
        assertThat(status.catalogVersion() == 0 || !status.stopped().isEmpty()).isTrue();
        assertThat(active()).startsWith(2, 2, 2);
    }
}
