package io.capstan.kafka.group;

/// How far a group has read a partition.
///
/// @param incarnation of the topic, so that a later topic of its name starts without offsets
public record Offset(
        String topic,
        int partition,
        long incarnation,
        long offset,
        int leaderEpoch,
        String metadata) {
    public static final int MAX_METADATA_LENGTH = 4_096;
}
