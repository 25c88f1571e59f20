package io.capstan.kafka.store;

import java.time.Duration;

/// What the operator of a node chooses for its Kafka port.
///
/// @param createsTopics whether a client's question for a missing topic may create it
/// @param defaultPartitions of a topic whose creator names no number
/// @param rebalanceDelay how long an empty group waits for more members before it assigns
/// @param cleanerPeriod how often compacted topics are examined
public record KafkaSettings(
        boolean createsTopics,
        int defaultPartitions,
        Duration rebalanceDelay,
        Duration cleanerPeriod) {
    /// Those of Kafka.
    public static final KafkaSettings DEFAULT =
            new KafkaSettings(true, 1, Duration.ofSeconds(3), Duration.ofSeconds(15));

    public static final int MAX_PARTITIONS = 10_000;
}
