package io.capstan.kafka.compare;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.kafka.KafkaGateway;
import io.capstan.kafka.store.KafkaSettings;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.sim.gateway.GatewayCluster;
import io.capstan.sim.gateway.TcpClient;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// A simulated cluster.
final class SimulatedServer implements Server {
    private static final KafkaSettings SETTINGS =
            new KafkaSettings(true, 1, Duration.ZERO, Duration.ofDays(1));
    private static final Duration SETTLING = Duration.ofMillis(20);

    final GatewayCluster cluster;

    SimulatedServer(int nodes) {
        cluster =
                new GatewayCluster(
                        nodes,
                        GatewayKind.KAFKA,
                        node -> new KafkaGateway(node, SETTINGS),
                        world ->
                                world.runShardProgramsWith(
                                        KafkaGateway.register(ShardPrograms.BUILT_IN)));
    }

    @Override
    public void settle(BooleanSupplier until) {
        cluster.world().runUntil(until, SETTLING.toNanos());
    }

    @Override
    public int nodes() {
        return cluster.world().nodes().size();
    }

    @Override
    public Connection connect(int node) {
        TcpClient client = cluster.gateways().connect(node + 1);
        return new Connection() {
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
            public boolean hasAnswer() {
                return client.unread().length() > 0;
            }

            @Override
            public void close() {
                client.close();
            }
        };
    }
}
