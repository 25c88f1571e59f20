package io.capstan.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.Address;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.keys.Lie;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.host.VersionStatus;
import io.capstan.node.keys.Accusation;
import io.capstan.node.overload.OverloadStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CaughtLiarTest {
    private static final String ACCUSES_N1 =
            "{\"shard\":2,\"node\":\"id1\",\"lie\":\"gave a false answer\"}";

    private static ClusterReport.Node node(int number, int voters, String accusations) {
        NodeReport report =
                NodeReport.parse(
                        "{\"replicas\":[{\"shard\":2,\"role\":\"L\",\"voters\":"
                                + voters
                                + "}],"
                                + "\"peers\":[{\"id\":\"id1\",\"name\":\"n1\"}],"
                                + "\"accusations\":["
                                + accusations
                                + "]}");
        return node(number, report);
    }

    /// By way of the page that the node serves.
    private static ClusterReport.Node witnessOfN1(int number) {
        NodeId liar = new NodeId(1);
        NodeStatus status =
                new NodeStatus(
                        new NodeId(number),
                        "n" + number,
                        new ClusterId(9),
                        1,
                        1,
                        "",
                        ResourcePressure.Level.NORMAL,
                        List.of(),
                        List.of(),
                        List.of(
                                new NodeStatus.PeerStatus(
                                        liar,
                                        "n1",
                                        "",
                                        "",
                                        Liveness.ALIVE,
                                        Optional.empty(),
                                        "",
                                        Optional.empty())),
                        VersionStatus.FIRST,
                        List.of(new Accusation(new ShardId(2), liar, Lie.FALSE_ANSWER)),
                        OverloadStatus.IDLE,
                        NodeStatus.ClockStatus.NORMAL,
                        Map.of());
        return node(number, NodeReport.parse(StatusJson.of(status)));
    }

    private static ClusterReport.Node node(int number, NodeReport report) {
        return new ClusterReport.Node(
                "n" + number, "", new Address("127.0.0.1", 1), Optional.of(report), "", "alive");
    }

    private static List<String> problems(ClusterReport.Node... nodes) {
        return ClusterProblems.of(new ClusterReport("k", List.of(nodes))).problems();
    }

    @Test
    void twoWitnessesNameOneOfFourReplicas() {
        assertThat(problems(node(1, 4, ""), witnessOfN1(2), witnessOfN1(3)))
                .containsExactly(
                        "n1 was caught lying in s2: it gave a false answer, as n2, n3 have seen;"
                                + " stop n1, then: capstan node replace n1 --with NEW");
    }

    @Test
    void oneWitnessIsNoProofHoweverOftenItAccuses() {
        assertThat(problems(node(1, 4, ""), node(2, 4, ACCUSES_N1 + "," + ACCUSES_N1)))
                .singleElement()
                .asString()
                .startsWith(
                        "n1 gave a false answer in s2, by the word of n2 alone; either side may be the liar");
    }

    @Test
    void twoLiarsOfSevenCannotPretendThatThereAreFour() {
        assertThat(
                        problems(
                                node(1, 7, ""),
                                node(2, 4, ACCUSES_N1),
                                node(3, 4, ACCUSES_N1),
                                node(4, 7, ""),
                                node(5, 7, "")))
                .singleElement()
                .asString()
                .contains("by the word of n2, n3 alone", "until 3 nodes");
    }
}
