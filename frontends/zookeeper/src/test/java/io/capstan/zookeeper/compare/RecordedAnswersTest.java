package io.capstan.zookeeper.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.sim.gateway.GatewayCluster;
import io.capstan.sim.gateway.TcpClient;
import io.capstan.zookeeper.ZooKeeperGateway;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// 20,000 seeded calls get the answers and events that ZooKeeper 3.9.6 gave. [Requests] and
/// [Transcript] list the intended differences. After a change to either, run
/// `scripts/live/zookeeper-compared.sh --record`.
final class RecordedAnswersTest {
    private final GatewayCluster cluster =
            new GatewayCluster(
                    1,
                    GatewayKind.ZOOKEEPER,
                    ZooKeeperGateway::new,
                    world ->
                            world.runShardProgramsWith(
                                    ZooKeeperGateway.register(ShardPrograms.BUILT_IN)));

    @Test
    void seededCallsGetTheAnswersAndEventsOfZooKeeper() throws IOException {
        InputStream recording =
                Objects.requireNonNull(getClass().getResourceAsStream("answers.txt.gz"));
        assertThat(
                        String.join(
                                "\n",
                                Comparison.differences(SimulatedConnection::new, 0, recording)))
                .isEmpty();
    }

    private final class SimulatedConnection implements Round.Connection {
        private final TcpClient client = cluster.gateways().connect(1);

        @Override
        public void send(byte[] bytes) {
            client.send(Bytes.wrap(bytes));
        }

        @Override
        public byte[] receive(int count) {
            cluster.runUntil(() -> client.unread().length() >= count || client.isClosed());
            return client.take(Math.min(count, client.unread().length())).toArray();
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
