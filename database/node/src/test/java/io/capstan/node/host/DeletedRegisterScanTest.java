package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Linearizable scans of a table with `conditional=on` that is used as a queue.
@Tag("slow")
class DeletedRegisterScanTest {
    private static final int ROWS = 700;

    private final TestCluster cluster = TestCluster.atNewestVersion(3);
    private final TestClient client = cluster.client();
    private final TestNode n1 = cluster.node("n1");
    private final TableId table =
            client.createTable(
                    n1,
                    "jobs",
                    PolicyOptions.parse(
                                    Map.of(
                                            "replication",
                                            "quorum",
                                            "conflict",
                                            "lww",
                                            "conditional",
                                            "on",
                                            "partitioning",
                                            "range",
                                            "shards",
                                            "1"))
                            .orElseThrow());

    private void deleteJobs() {
        client.put(n1, table, "last", "v");
        for (int i = 0; i < ROWS; i++) client.delete(n1, table, "job" + i);
        cluster.run(Duration.ofSeconds(3));
    }

    private List<String> firstPage() {
        return TestClient.rows(client.page(n1, table, 1, Bytes.EMPTY)).stream()
                .map(row -> row.key().utf8())
                .toList();
    }

    @Test
    void onePageSkipsAllFinalDeletionsButNoNewValue() {
        deleteJobs();
        assertThat(firstPage()).containsExactly("last");
        cluster.partition("n1");
        client.put(cluster.node("n2"), table, "job500", "again");
        cluster.partition();
        assertThat(firstPage()).containsExactly("job500");
    }

    @Test
    void deletionsAreNotSkippedWhileAnAbsentReplicaMayHoldAHigherBallot() {
        cluster.isolate("n3", true);
        deleteJobs();
        assertThat(firstPage()).isEmpty();
        assertThat(client.scan(n1, table, 1)).containsExactly("last");
        cluster.isolate("n3", false);
        cluster.run(Duration.ofSeconds(10));
        assertThat(firstPage()).containsExactly("last");
    }

    @Test
    void aPageEndsEarlyIfEveryRegisterNeedsABallot() {
        for (int i = 0; i < ROWS; i++) client.put(n1, table, "job" + i, "v");
        List.of("n1", "n2", "n3").forEach(cluster::kill);
        List.of("n1", "n2", "n3").forEach(cluster::start);
        cluster.run(Duration.ofSeconds(3));
        assertThat(TestClient.rows(client.page(n1, table, ROWS, Bytes.EMPTY)))
                .hasSizeBetween(1, ROWS - 1);
        assertThat(client.scan(n1, table, ROWS)).hasSize(ROWS);
    }
}
