package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.kernel.port.Loops;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import io.capstan.node.harness.WatchedLoops;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeveralLoopsTest {
    private final TestCluster cluster = TestCluster.atNewestVersion(4);
    private final TestClient client = cluster.client();
    private final TestNode node = cluster.node("n1");
    private final WatchedLoops loops = new WatchedLoops();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replication=raft",
                "replication=paxos",
                "replication=primary_backup",
                "replication=pbft",
                "replication=quorum conflict=lww",
                "replication=multi_primary conflict=lww",
                "durability=memory max_bytes=8MiB"
            })
    void twoStripesChangeNoCommonObject(String options) {
        restartWith(loops);
        TableId table = create(options + " shards=5");

        loops.isWatching = true;
        askForAllKeys(key -> client.putRequest(table, key, "v"));
        askForAllKeys(key -> client.read(table, key, Consistency.EVENTUAL));

        assertThat(loops.shared).isEmpty();
        assertThat(node.failures).isEmpty();
    }

    @Test
    void aFolderOpensWithAnotherNumberOfLoops() {
        TableId table = create("replicas=1 shards=8");
        for (Loops next : List.of(loops, Loops.ONE)) {
            String value = "before " + next.count();
            askForAllKeys(key -> client.putRequest(table, key, value));

            restartWith(next);

            assertThat(askForAllKeys(key -> client.read(table, key, Consistency.LINEARIZABLE)))
                    .map(found -> TestClient.rows(found).getFirst().value().utf8())
                    .containsOnly(value);
        }
    }

    private void restartWith(Loops next) {
        cluster.kill(node.name);
        node.loops = next;
        cluster.start(node.name);
        cluster.run(Duration.ofSeconds(3));
    }

    private TableId create(String options) {
        TableId table = client.createTable(node, "t", JobCluster.policy(options));
        cluster.run(Duration.ofSeconds(3));
        return table;
    }

    private List<Outcome> askForAllKeys(Function<String, Request> request) {
        List<Request> all = IntStream.range(0, 24).mapToObj(i -> request.apply("k" + i)).toList();
        all.forEach(each -> client.send(node, each));
        List<Outcome> outcomes = all.stream().map(client::await).toList();
        assertThat(outcomes).hasOnlyElementsOfType(Outcome.Done.class);
        return outcomes;
    }
}
