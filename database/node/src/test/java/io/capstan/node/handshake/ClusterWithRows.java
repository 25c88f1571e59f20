package io.capstan.node.handshake;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.Outcome;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.version.ConflictRule;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;

/// Three nodes at the newest cluster version, with a Raft table and a quorum table of one shard
/// each.
abstract class ClusterWithRows {
    /// Those of the two tables, and the system group.
    static final int SHARDS = 3;

    static final StartOptions AS_COPY = new StartOptions(List.of(), true, false);

    private static final TablePolicy QUORUM =
            new TablePolicy(
                    "quorum",
                    3,
                    1,
                    Partitioning.HASH,
                    Duration.ofMinutes(10),
                    Consistency.EVENTUAL,
                    Optional.empty(),
                    Optional.of(
                            new QuorumPolicy(
                                    ReplicaCount.MAJORITY,
                                    ReplicaCount.MAJORITY,
                                    ConflictRule.LWW,
                                    Duration.ZERO)));

    final TestCluster cluster = TestCluster.atNewestVersion(3);
    final TestClient client = cluster.client();
    final TestNode n1 = cluster.node("n1");
    final TestNode n2 = cluster.node("n2");
    final TestNode n3 = cluster.node("n3");
    final TableId ledger = client.createTable(n1, "ledger", TestCluster.policy(1));
    final TableId carts = client.createTable(n1, "carts", QUORUM);

    @BeforeEach
    void writeFirstRows() {
        write(n1, "first");
        runSeconds(3);
    }

    void runSeconds(int seconds) {
        cluster.run(Duration.ofSeconds(seconds));
    }

    void write(TestNode at, String value) {
        assertThat(client.put(at, ledger, "key", value)).isInstanceOf(Outcome.Done.class);
        assertThat(client.put(at, carts, "key", value)).isInstanceOf(Outcome.Done.class);
    }

    void assertRows(TestNode at, String value) {
        assertThat(client.get(at, ledger, "key")).isEqualTo(value);
        assertThat(client.get(at, carts, "key", Consistency.EVENTUAL)).isEqualTo(value);
    }

    static boolean isReady(TestNode node) {
        return node.host().waitsFor().isEmpty() && !isExcluded(node);
    }

    static boolean isExcluded(TestNode node) {
        return node.host().exclusion().isPresent();
    }
}
