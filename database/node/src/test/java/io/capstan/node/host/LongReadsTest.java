package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Many short requests for a long value.
final class LongReadsTest {
    private final TestCluster world = TestCluster.atNewestVersion(3);
    private final TestClient client = world.client();
    private final TestNode node = world.node("n1");

    private TableId tableWithLongValue(String replication) {
        var options = new TreeMap<>(Map.of("replication", replication, "shards", "1"));
        if (replication.equals("quorum")) options.put("conflict", "lww");
        TableId table =
                client.createTable(
                        node, "t", ((PolicyCheck.Accepted) PolicyOptions.parse(options)).policy());
        client.put(node, table, "k", "x".repeat(1_000_000));
        world.run(Duration.ofSeconds(1));
        return table;
    }

    private List<Request> sendReads(TableId table, ReplicaCount count) {
        List<Request> reads =
                Stream.generate(() ->
                                client.read(table, "k", Consistency.EVENTUAL)
                                        .withReplicaCount(count))
                        .limit(40)
                        .toList();
        reads.forEach(read -> client.send(node, read));
        return reads;
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "quorum"})
    void theyAreAllAnsweredButInSeveralTurns(String replication) {
        List<Request> reads =
                sendReads(
                        tableWithLongValue(replication),
                        replication.equals("raft") ? ReplicaCount.AS_TABLE : ReplicaCount.ONE);
        for (Request read : reads) assertThat(TestClient.rows(client.await(read))).hasSize(1);
        assertThat(node.mostAnswersInTurn).isBetween(2, 9);
    }

    @Test
    void onlySoManyKeepTheirRowsWhileAReplicaIsSilent() {
        TableId table = tableWithLongValue("quorum");
        world.isolate("n3", true);
        NodeOutcome last = client.await(sendReads(table, ReplicaCount.ALL).getLast());
        assertThat(((Refusal) last).code()).isEqualTo(ErrorCode.OVERLOADED);

        world.isolate("n3", false);
        world.run(Duration.ofSeconds(15));
        assertThat(client.get(node, table, "k", Consistency.EVENTUAL)).hasSize(1_000_000);
    }

    @Test
    void aReplicaCatchesUpOnFailedConditionsInSeveralTurns() {
        TableId table = tableWithLongValue("raft");
        world.kill("n3");
        world.run(Duration.ofSeconds(5));
        for (int entry = 0; entry < 20; entry++)
            client.compareAndSet(node, table, "k", "other", "new");
        TestNode late = world.start("n3");
        world.run(Duration.ofSeconds(5));
        assertThat(late.host().appliedPeaks().turnBytes()).isBetween(8L << 20, 10L << 20);
    }
}
