package io.capstan.kafka.store;

import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.FrameQueue;
import io.capstan.serving.cluster.RareWarnings;

/// What the connections and the background work of one node share.
public record KafkaNode(
        GatewayNode node,
        KafkaSettings settings,
        StepRunner steps,
        Topics topics,
        Appender appender,
        Coordinators coordinators,
        Transactions transactions,
        Orphans orphans,
        FrameQueue largeFrames,
        RareWarnings warnings) {
    public static KafkaNode of(GatewayNode node, KafkaSettings settings) {
        var steps = new StepRunner(node);

        var coordinators = new Coordinators(node, steps);
        var topics = new Topics(node, steps, coordinators);
        return new KafkaNode(
                node,
                settings,
                steps,
                topics,
                new Appender(topics),
                coordinators,
                new Transactions(coordinators, topics),
                new Orphans(node.loop(), coordinators, topics),
                new FrameQueue(node.loop()),
                new RareWarnings(node.loop()));
    }
}
