package io.capstan.gatewaysim.kafka.wire;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.jspecify.annotations.Nullable;

/// The calls of an idempotent or transactional producer in one epoch. It counts the sequence
/// numbers, so a retry must send the same [Call] again.
public final class Session {
    /// With `NEW_EPOCHS`, which is `transaction.version=2`, writes join a transaction by
    /// themselves, and its end begins another epoch.
    public enum Protocol {
        IDEMPOTENT,
        ONE_EPOCH,
        NEW_EPOCHS
    }

    private final Protocol protocol;
    private final @Nullable String transactionalId;
    private final Producer producer;
    private final Map<String, Integer> sequenceByPartition = new TreeMap<>();

    private Session(Protocol protocol, @Nullable String transactionalId, Producer producer) {
        this.protocol = protocol;
        this.transactionalId = transactionalId;
        this.producer = producer;
    }

    public static Call<Session> idempotent() {
        return init(Protocol.IDEMPOTENT, null, Integer.MAX_VALUE);
    }

    /// It fences the earlier sessions of this id, and aborts their transaction.
    public static Call<Session> init(
            Protocol protocol, @Nullable String transactionalId, int timeoutMillis) {
        var request =
                new InitProducerIdRequestData()
                        .setTransactionalId(transactionalId)
                        .setTransactionTimeoutMs(timeoutMillis);
        return Call.of(
                request,
                4,
                InitProducerIdResponseData.class,
                response -> {
                    var producer = new Producer(response.producerId(), response.producerEpoch());
                    return Reply.of(
                            response.errorCode(), new Session(protocol, transactionalId, producer));
                });
    }

    /// What must precede a transaction's first write to the partition.
    public Optional<Call<Boolean>> add(Partition partition) {
        if (protocol != Protocol.ONE_EPOCH) return Optional.empty();
        var request =
                new AddPartitionsToTxnRequestData()
                        .setV3AndBelowTransactionalId(transactionalId)
                        .setV3AndBelowProducerId(producer.id())
                        .setV3AndBelowProducerEpoch(producer.epoch());
        request.v3AndBelowTopics()
                .add(
                        new AddPartitionsToTxnTopic()
                                .setName(partition.topic())
                                .setPartitions(List.of(partition.index())));
        return Optional.of(
                Call.of(
                        request,
                        3,
                        AddPartitionsToTxnResponseData.class,
                        response -> {
                            var results =
                                    response.resultsByTopicV3AndBelow()
                                            .find(partition.topic())
                                            .resultsByPartition();
                            return Reply.of(results.find(partition.index()).partitionErrorCode());
                        }));
    }

    /// What must precede a transaction's [#commit].
    public Optional<Call<Boolean>> add(GroupCalls group) {
        if (protocol != Protocol.ONE_EPOCH) return Optional.empty();
        var request =
                new AddOffsetsToTxnRequestData()
                        .setTransactionalId(transactionalId)
                        .setProducerId(producer.id())
                        .setProducerEpoch(producer.epoch())
                        .setGroupId(group.group());
        return Optional.of(
                Call.of(
                        request,
                        3,
                        AddOffsetsToTxnResponseData.class,
                        response -> Reply.of(response.errorCode())));
    }

    /// The reply has the first offset.
    public Call<Long> produce(Partition partition, long timestampMillis, List<Event> events) {
        int sequence =
                sequenceByPartition.merge(partition.toString(), events.size(), Integer::sum)
                        - events.size();
        return LogCalls.produce(
                protocol == Protocol.NEW_EPOCHS ? 12 : 11,
                transactionalId,
                partition,
                Batches.of(
                        producer,
                        sequence,
                        protocol != Protocol.IDEMPOTENT,
                        timestampMillis,
                        events));
    }

    /// Commits the offset with the transaction.
    public Call<Boolean> commit(GroupCalls group, Partition partition, long offset) {
        var position =
                new TxnOffsetCommitRequestPartition()
                        .setPartitionIndex(partition.index())
                        .setCommittedOffset(offset);
        var request =
                new TxnOffsetCommitRequestData()
                        .setTransactionalId(transactionalId)
                        .setGroupId(group.group())
                        .setProducerId(producer.id())
                        .setProducerEpoch(producer.epoch())
                        .setTopics(
                                List.of(
                                        new TxnOffsetCommitRequestTopic()
                                                .setName(partition.topic())
                                                .setPartitions(List.of(position))));
        return Call.of(
                request,
                version(),
                TxnOffsetCommitResponseData.class,
                response ->
                        Reply.of(response.topics().getFirst().partitions().getFirst().errorCode()));
    }

    /// The reply has the session for the next transaction.
    public Call<Session> end(boolean commits) {
        var request =
                new EndTxnRequestData()
                        .setTransactionalId(transactionalId)
                        .setProducerId(producer.id())
                        .setProducerEpoch(producer.epoch())
                        .setCommitted(commits);
        return Call.of(
                request,
                version(),
                EndTxnResponseData.class,
                response -> {
                    var next = new Producer(response.producerId(), response.producerEpoch());
                    return Reply.of(
                            response.errorCode(),
                            protocol == Protocol.NEW_EPOCHS
                                    ? new Session(protocol, transactionalId, next)
                                    : this);
                });
    }

    private int version() {
        return protocol == Protocol.NEW_EPOCHS ? 5 : 3;
    }

    @Override
    public String toString() {
        return producer.toString();
    }
}
