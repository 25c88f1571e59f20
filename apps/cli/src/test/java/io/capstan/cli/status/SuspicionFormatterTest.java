package io.capstan.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.Address;
import io.capstan.server.health.ClusterProblems;
import io.capstan.server.health.ClusterReport;
import io.capstan.server.health.NodeReport;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests what `status` prints about suspected nodes, from the nodes' own status pages.
class SuspicionFormatterTest {
    private static final Address ADMIN = new Address("127.0.0.1", 1);

    private static SuspicionFormatter of(String... pages) {
        return new SuspicionFormatter(report(pages));
    }

    private static ClusterReport report(String... pages) {
        List<ClusterReport.Node> nodes =
                List.of(pages).stream()
                        .map(NodeReport::parse)
                        .map(says ->
                                new ClusterReport.Node(
                                        says.name(), "a:1", ADMIN, Optional.of(says), "", ""))
                        .toList();
        return new ClusterReport("k1", nodes);
    }

    @Test
    void eachSuspicionShowsObserverDurationAndReason() {
        SuspicionFormatter suspicions =
                of(
                        """
                        {"name":"n1","peers":[{"name":"n2","liveness":"alive"},\
                        {"name":"n3","liveness":"dead","for_ms":14210,"why":"nothing heard",\
                        "phi":112.3,"accusers":["n1","n2"]}]}\
                        """,
                        """
                        {"name":"n2","peers":[{"name":"n1","liveness":"alive"}]}\
                        """);
        assertThat(suspicions.lines()).hasSize(2);
        assertThat(suspicions.lines().getLast().split(" {2,}"))
                .containsExactly("n3", "dead", "n1", "14 s", "by n2", "nothing heard");
        assertThat(suspicions.json())
                .containsExactly(
                        "{\"suspect\":\"n3\",\"held\":\"dead\",\"by\":\"n1\",\"for_ms\":14210,"
                                + "\"confirmed_by\":[\"n2\"],\"why\":\"nothing heard\"}");
    }

    @Test
    void aRejectedNodeIsReportedWithObserversAndReason() {
        String peers = "\"peers\":[{\"name\":\"n3\",\"refused\":\"it is ahead; set its clock\"}]}";
        ClusterReport report =
                report(
                        "{\"name\":\"n1\"," + peers,
                        "{\"name\":\"n2\"," + peers,
                        "{\"name\":\"n3\",\"peers\":[{\"name\":\"n1\"}]}");
        assertThat(ClusterProblems.of(report).problems())
                .containsExactly(
                        "the frames of n3 are refused by n1, n2: it is ahead; set its" + " clock");
    }

    @Test
    void withoutSuspicionsNothingIsPrinted() {
        SuspicionFormatter suspicions =
                of("{\"name\":\"n1\",\"peers\":[{\"name\":\"n2\",\"liveness\":\"alive\"}]}");
        assertThat(suspicions.isEmpty()).isTrue();
    }
}
