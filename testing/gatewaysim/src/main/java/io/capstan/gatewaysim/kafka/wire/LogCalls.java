package io.capstan.gatewaysim.kafka.wire;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// The calls about topics and their records, each for one topic or partition.
public final class LogCalls {
    /// For [#listOffset].
    public static final long EARLIEST = -2;

    public static final long LATEST = -1;

    private static final int TIMEOUT_MILLIS = 10_000;
    private static final short ALL_REPLICAS = -1;
    private static final short DEFAULT_REPLICAS = -1;

    private LogCalls() {}

    public static Call<Boolean> createTopic(
            String name, int partitions, SortedMap<String, String> configs) {
        var topic =
                new CreatableTopic()
                        .setName(name)
                        .setNumPartitions(partitions)
                        .setReplicationFactor(DEFAULT_REPLICAS);
        configs.forEach((key, value) ->
                topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
        var request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MILLIS);
        request.topics().add(topic);
        return Call.of(
                request,
                7,
                CreateTopicsResponseData.class,
                response -> Reply.of(response.topics().find(name).errorCode()));
    }

    public static Call<Boolean> deleteTopic(String name) {
        var request =
                new DeleteTopicsRequestData()
                        .setTopicNames(List.of(name))
                        .setTimeoutMs(TIMEOUT_MILLIS);
        return Call.of(
                request,
                5,
                DeleteTopicsResponseData.class,
                response -> Reply.of(response.responses().find(name).errorCode()));
    }

    /// Without idempotence. The reply has the first offset.
    public static Call<Long> produce(
            Partition partition, long timestampMillis, List<Event> events) {
        return produce(
                11,
                null,
                partition,
                Batches.of(Producer.NONE, RecordBatch.NO_SEQUENCE, false, timestampMillis, events));
    }

    static Call<Long> produce(
            int version,
            @Nullable String transactionalId,
            Partition partition,
            MemoryRecords batch) {
        var request =
                new ProduceRequestData()
                        .setTransactionalId(transactionalId)
                        .setAcks(ALL_REPLICAS)
                        .setTimeoutMs(TIMEOUT_MILLIS);
        var data = new PartitionProduceData().setIndex(partition.index()).setRecords(batch);
        request.topicData()
                .add(
                        new TopicProduceData()
                                .setName(partition.topic())
                                .setPartitionData(List.of(data)));
        return Call.of(
                request,
                version,
                ProduceResponseData.class,
                response -> {
                    var result =
                            response.responses().iterator().next().partitionResponses().getFirst();
                    return Reply.of(result.errorCode(), result.baseOffset());
                });
    }

    public static Call<Fetched> fetch(
            Partition partition,
            long from,
            boolean readsCommitted,
            int maxBytes,
            int maxWaitMillis) {
        var wanted =
                new FetchPartition()
                        .setPartition(partition.index())
                        .setFetchOffset(from)
                        .setPartitionMaxBytes(maxBytes);
        var request =
                new FetchRequestData()
                        .setMaxWaitMs(maxWaitMillis)
                        .setMinBytes(1)
                        .setIsolationLevel((byte) (readsCommitted ? 1 : 0))
                        .setTopics(
                                List.of(
                                        new FetchTopic()
                                                .setTopic(partition.topic())
                                                .setPartitions(List.of(wanted))));
        // The oldest clients read uncommitted records.
        int version = readsCommitted || from % 2 == 0 ? 12 : Fetched.OLDEST_VERSION;
        return Call.of(
                request,
                version,
                FetchResponseData.class,
                response -> {
                    if (response.errorCode() != Errors.NONE.code())
                        return new Reply<>(Errors.forCode(response.errorCode()), Optional.empty());
                    var data = response.responses().getFirst().partitions().getFirst();
                    return Reply.of(data.errorCode(), Fetched.of(from, data, version));
                });
    }

    public static Call<Long> listOffset(Partition partition, long timestampMillis) {
        var wanted =
                new ListOffsetsPartition()
                        .setPartitionIndex(partition.index())
                        .setTimestamp(timestampMillis);
        var request =
                new ListOffsetsRequestData()
                        .setReplicaId(-1)
                        .setTopics(
                                List.of(
                                        new ListOffsetsTopic()
                                                .setName(partition.topic())
                                                .setPartitions(List.of(wanted))));
        return Call.of(
                request,
                7,
                ListOffsetsResponseData.class,
                response -> {
                    var result = response.topics().getFirst().partitions().getFirst();
                    return Reply.of(result.errorCode(), result.offset());
                });
    }

    /// The reply has the log's new start.
    public static Call<Long> deleteRecords(Partition partition, long before) {
        var wanted =
                new DeleteRecordsPartition().setPartitionIndex(partition.index()).setOffset(before);
        var request =
                new DeleteRecordsRequestData()
                        .setTimeoutMs(TIMEOUT_MILLIS)
                        .setTopics(
                                List.of(
                                        new DeleteRecordsTopic()
                                                .setName(partition.topic())
                                                .setPartitions(List.of(wanted))));
        return Call.of(
                request,
                2,
                DeleteRecordsResponseData.class,
                response -> {
                    var result =
                            response.topics()
                                    .find(partition.topic())
                                    .partitions()
                                    .find(partition.index());
                    return Reply.of(result.errorCode(), result.lowWatermark());
                });
    }
}
