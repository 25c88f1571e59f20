package io.capstan.kafka.compare;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/// The calls on the three partitions of a round: two of the topic `a`, and one of `b`.
final class Partitions {
    private static final int ALL_BYTES = 1 << 20;

    /// A fetch from Kafka stops at the end of a segment.
    private static final String ONE_SEGMENT = "segment.ms=10000000000000";

    final List<TopicPartition> all;
    private final Round round;
    private final List<TopicPartition> missing;

    /// Where the last batch began, so that most calls name an offset near the end.
    private final Map<TopicPartition, Long> lastOffsets = new HashMap<>();

    private boolean hasDeletedRecords;

    Partitions(Round round, String configOfB) {
        this.round = round;
        String a = round.name("a");
        all =
                List.of(
                        new TopicPartition(a, 0),
                        new TopicPartition(a, 1),
                        new TopicPartition(round.name("b"), 0));
        missing =
                List.of(
                        new TopicPartition(a, 2),
                        new TopicPartition(a, -1),
                        new TopicPartition(round.name("missing"), 0));
        round.createTopic(a, 2, List.of(ONE_SEGMENT));
        round.createTopic(round.name("b"), 1, List.of(ONE_SEGMENT, configOfB));
    }

    void delete() {
        round.deleteTopics(List.of(round.name("a"), round.name("b")));
    }

    TopicPartition one() {
        return round.oneOf(round.oneIn(25) ? missing : all);
    }

    /// By topic.
    Map<String, List<TopicPartition>> some() {
        List<TopicPartition> chosen =
                round.oneIn(15)
                        ? List.of(round.oneOf(all), round.oneOf(missing))
                        : round.someOf(all);
        return chosen.stream()
                .collect(groupingBy(TopicPartition::topic, LinkedHashMap::new, toList()));
    }

    static ProduceRequestData produceRequest(Map<TopicPartition, MemoryRecords> batches, int acks) {
        var request =
                new ProduceRequestData().setAcks((short) acks).setTimeoutMs(Round.TIMEOUT_MILLIS);
        Map<String, TopicProduceData> topics = new LinkedHashMap<>();
        batches.forEach((partition, records) ->
                topics.computeIfAbsent(
                                partition.topic(), name -> new TopicProduceData().setName(name))
                        .partitionData()
                        .add(
                                new PartitionProduceData()
                                        .setIndex(partition.partition())
                                        .setRecords(records)));
        request.topicData().addAll(topics.values());
        return request;
    }

    /// Returns whether the batch was accepted.
    boolean produce(
            TopicPartition partition,
            MemoryRecords records,
            @Nullable String transactionalId,
            int version) {
        Optional<Long> offset =
                round.call(
                                produceRequest(Map.of(partition, records), -1)
                                        .setTransactionalId(transactionalId),
                                version)
                        .map(answer ->
                                ((ProduceResponseData) answer)
                                        .responses()
                                        .iterator()
                                        .next()
                                        .partitionResponses()
                                        .getFirst())
                        .filter(answer -> answer.errorCode() == 0)
                        .map(ProduceResponseData.PartitionProduceResponse::baseOffset);
        offset.ifPresent(each -> lastOffsets.merge(partition, each, Math::max));
        return offset.isPresent();
    }

    void fetch() {
        var request =
                new FetchRequestData()
                        .setMaxWaitMs(round.oneOf(0, 0, 5))
                        .setMinBytes(round.below(2))
                        .setMaxBytes(round.oneIn(8) ? 1 : ALL_BYTES)
                        .setIsolationLevel((byte) round.below(2));
        some().forEach((topic, partitions) ->
                request.topics()
                        .add(
                                new FetchTopic()
                                        .setTopic(topic)
                                        .setPartitions(
                                                partitions.stream()
                                                        .map(each ->
                                                                new FetchPartition()
                                                                        .setPartition(
                                                                                each.partition())
                                                                        .setFetchOffset(
                                                                                offset(each))
                                                                        .setPartitionMaxBytes(
                                                                                round.oneIn(5)
                                                                                        ? 1
                                                                                        : ALL_BYTES))
                                                        .toList())));
        round.call(request, round.oneIn(3) ? round.between(4, 9) : round.between(10, 12));
    }

    /// @param mayAskForNewest false where the server's clock stamps records, which gives two of
    ///   them the same time only by chance
    void listOffsets(boolean mayAskForNewest) {
        int version = round.between(1, 7);
        var request =
                new ListOffsetsRequestData()
                        .setReplicaId(-1)
                        .setIsolationLevel((byte) (version < 2 ? 0 : round.below(2)));
        some().forEach((topic, partitions) ->
                request.topics()
                        .add(
                                new ListOffsetsTopic()
                                        .setName(topic)
                                        .setPartitions(
                                                partitions.stream()
                                                        .map(each ->
                                                                new ListOffsetsPartition()
                                                                        .setPartitionIndex(
                                                                                each.partition())
                                                                        .setTimestamp(
                                                                                time(
                                                                                        mayAskForNewest)))
                                                        .toList())));
        round.call(request, version);
    }

    private long time(boolean mayAskForNewest) {
        return switch (round.below(10)) {
            case 0, 1 -> ListOffsetsRequest.EARLIEST_TIMESTAMP;
            case 2, 3, 4 -> ListOffsetsRequest.LATEST_TIMESTAMP;
            // Intended: Kafka's newest record can be a deleted one.
            case 5 -> mayAskForNewest && !hasDeletedRecords ? ListOffsetsRequest.MAX_TIMESTAMP : 0;
            case 6 -> round.oneOf(0L, Batches.LATEST_MILLIS, Batches.FUTURE_MILLIS, -9L);
            default -> round.between((int) Batches.EARLIEST_MILLIS, (int) Batches.LATEST_MILLIS);
        };
    }

    void deleteRecords() {
        hasDeletedRecords = true;
        var request = new DeleteRecordsRequestData().setTimeoutMs(Round.TIMEOUT_MILLIS);
        some().forEach((topic, partitions) ->
                request.topics()
                        .add(
                                new DeleteRecordsTopic()
                                        .setName(topic)
                                        .setPartitions(
                                                partitions.stream()
                                                        .map(each ->
                                                                new DeleteRecordsPartition()
                                                                        .setPartitionIndex(
                                                                                each.partition())
                                                                        .setOffset(offset(each)))
                                                        .toList())));
        round.call(request, round.between(0, 2));
    }

    private long offset(TopicPartition partition) {
        long last = lastOffsets.getOrDefault(partition, 0L);
        return round.oneIn(12)
                ? round.oneOf(-2L, -1L, 0L, last + 1000)
                : Math.max(0, last + round.between(-10, 3));
    }
}
