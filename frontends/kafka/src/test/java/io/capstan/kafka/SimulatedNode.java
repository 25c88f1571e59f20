package io.capstan.kafka;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.kafka.log.LogSteps;
import io.capstan.kafka.program.Step;
import io.capstan.kafka.store.KafkaNode;
import io.capstan.kafka.store.KafkaSettings;
import io.capstan.kafka.store.Topic;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.sim.gateway.GatewayCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// One simulated node, whose topics a test uses without the protocol.
final class SimulatedNode {
    private static final KafkaSettings SETTINGS =
            new KafkaSettings(true, 1, Duration.ZERO, Duration.ofSeconds(1));

    final GatewayCluster cluster =
            new GatewayCluster(
                    1,
                    GatewayKind.KAFKA,
                    node -> new KafkaGateway(node, SETTINGS),
                    world ->
                            world.runShardProgramsWith(
                                    KafkaGateway.register(ShardPrograms.BUILT_IN)));
    final KafkaNode shared = KafkaNode.of(cluster.gateways().node(1), SETTINGS);

    /// It has one partition.
    Topic create(String name, Map<String, String> configs) {
        cluster.await(
                shared.topics().create(shared.topics().draft(name, 1, -1, new TreeMap<>(configs))));
        return cluster.await(shared.topics().latest(name, 0));
    }

    void dropTable(String name) {
        var node = shared.node();
        cluster.await(node.cluster().dropTable(node.view().table(name).orElseThrow()));
        pass(1);
    }

    <R> R run(Topic topic, Step<R> step) {
        return cluster.await(shared.steps().run(topic.place(0, Optional.empty()), step));
    }

    <R> R coordinate(String name, Step<R> step) {
        return cluster.await(shared.coordinators().run(name, step));
    }

    LogSteps.Appended append(Topic topic, MemoryRecords records, long transaction) {
        return run(
                        topic,
                        new LogSteps.Append(
                                topic.incarnation(),
                                List.of(
                                        new LogSteps.Entry(
                                                SlotInMemory.batchOf(records), transaction))))
                .getFirst();
    }

    void pass(int seconds) {
        cluster.runFor(Duration.ofSeconds(seconds));
    }
}
