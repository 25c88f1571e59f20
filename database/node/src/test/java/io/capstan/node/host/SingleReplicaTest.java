package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Partitioning;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SingleReplicaTest {
    private final TestCluster world = TestCluster.atNewestVersion(1);
    private final TestNode node = world.node("n1");
    private final TestClient client = world.client();
    private final TableId table =
            client.createTable(
                    node,
                    "carts",
                    new TablePolicy(
                            "raft",
                            1,
                            1,
                            Partitioning.HASH,
                            Duration.ofMinutes(10),
                            Consistency.LINEARIZABLE,
                            Optional.empty()));

    @Test
    void aWriteIsLoggedInTheTurnOfItsArrivalAndAnsweredAfterTheSync() {
        client.put(node, table, "k", "first");
        world.run(Duration.ofMillis(300));
        node.stallSyncs(true);
        long receivedBytes = node.receivedBytes;
        long logBytes = node.host().metrics().logBytes();
        node.afterTurn =
                () -> {
                    if (node.receivedBytes > receivedBytes)
                        assertThat(node.host().metrics().logBytes()).isGreaterThan(logBytes);
                };
        Request put = client.putRequest(table, "k", "second");
        client.send(node, put);
        world.run(Duration.ofMillis(20));
        assertThat(client.answer(put)).isEmpty();
        node.stallSyncs(false);
        assertThat(client.await(put)).isInstanceOf(Outcome.Done.class);
    }
}
