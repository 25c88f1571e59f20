package io.capstan.kafka.compare;

import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.jspecify.annotations.Nullable;

/// The calls on a group's committed offsets. The caller of a commit says who commits.
final class Offsets {
    private static final String TOO_LONG_METADATA = "m".repeat(4097);

    private final Round round;
    private final Partitions partitions;

    Offsets(Round round, Partitions partitions) {
        this.round = round;
        this.partitions = partitions;
    }

    void commit(OffsetCommitRequestData request, int version) {
        commit(request, version, this::metadata);
    }

    /// Intended: Kafka creates the group even if it refuses all offsets, so this one's name is not
    /// among those of the round.
    void commitTooMuch() {
        commit(
                new OffsetCommitRequestData().setGroupId("long-" + round.name("")),
                round.between(2, 8),
                () -> round.oneOf("", TOO_LONG_METADATA));
    }

    private void commit(
            OffsetCommitRequestData request, int version, Supplier<@Nullable String> metadata) {
        partitions
                .some()
                .forEach((topic, chosen) ->
                        request.topics()
                                .add(
                                        new OffsetCommitRequestTopic()
                                                .setName(topic)
                                                .setPartitions(
                                                        chosen.stream()
                                                                .map(each ->
                                                                        new OffsetCommitRequestPartition()
                                                                                .setPartitionIndex(
                                                                                        each
                                                                                                .partition())
                                                                                .setCommittedOffset(
                                                                                        round
                                                                                                .between(
                                                                                                        -1,
                                                                                                        99))
                                                                                .setCommittedLeaderEpoch(
                                                                                        round
                                                                                                .between(
                                                                                                        -1,
                                                                                                        1))
                                                                                .setCommittedMetadata(
                                                                                        metadata
                                                                                                .get()))
                                                                .toList())));
        round.call(request, version);
    }

    void commit(TxnOffsetCommitRequestData request, int version) {
        partitions
                .some()
                .forEach((topic, chosen) ->
                        request.topics()
                                .add(
                                        new TxnOffsetCommitRequestTopic()
                                                .setName(topic)
                                                .setPartitions(
                                                        chosen.stream()
                                                                .map(each ->
                                                                        new TxnOffsetCommitRequestPartition()
                                                                                .setPartitionIndex(
                                                                                        each
                                                                                                .partition())
                                                                                .setCommittedOffset(
                                                                                        round.below(
                                                                                                100))
                                                                                .setCommittedLeaderEpoch(
                                                                                        round
                                                                                                .between(
                                                                                                        -1,
                                                                                                        1))
                                                                                .setCommittedMetadata(
                                                                                        metadata()))
                                                                .toList())));
        round.call(request, version);
    }

    private @Nullable String metadata() {
        return round.oneIn(4) ? null : round.oneOf("", "note");
    }

    void fetch(String group) {
        int version = round.oneIn(2) ? 7 : round.between(1, 6);
        var request =
                new OffsetFetchRequestData()
                        .setGroupId(group)
                        .setRequireStable(version == 7 && !round.oneIn(3));
        if (version >= 2 && round.oneIn(3)) request.setTopics(null);
        else
            partitions
                    .some()
                    .forEach((topic, chosen) ->
                            request.topics()
                                    .add(
                                            new OffsetFetchRequestTopic()
                                                    .setName(topic)
                                                    .setPartitionIndexes(numbers(chosen))));
        round.call(request, version);
    }

    void delete(String group) {
        var request = new OffsetDeleteRequestData().setGroupId(group);
        partitions
                .some()
                .forEach((topic, chosen) ->
                        request.topics()
                                .add(
                                        new OffsetDeleteRequestTopic()
                                                .setName(topic)
                                                .setPartitions(
                                                        chosen.stream()
                                                                .map(each ->
                                                                        new OffsetDeleteRequestPartition()
                                                                                .setPartitionIndex(
                                                                                        each
                                                                                                .partition()))
                                                                .toList())));
        round.call(request, 0);
    }

    static List<Integer> numbers(List<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::partition).toList();
    }
}
