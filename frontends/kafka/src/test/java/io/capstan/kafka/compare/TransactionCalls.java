package io.capstan.kafka.compare;

import io.capstan.kafka.compare.Batches.Origin;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;

/// Two transactional producers write records and offsets, commit, abort and are fenced, while a
/// consumer reads. Each speaks one of Kafka's two protocols for transactions.
final class TransactionCalls implements Round.Subject {
    private static final long UNKNOWN_PRODUCER = Integer.MAX_VALUE;

    private static final class Producer {
        final String name;

        /// In the second protocol, which also has a new epoch for each transaction.
        final boolean addsImplicitly;

        final Map<TopicPartition, Integer> sequences = new HashMap<>();
        final Set<TopicPartition> added = new HashSet<>();
        long id = UNKNOWN_PRODUCER;
        short epoch;

        Producer(String name, boolean addsImplicitly) {
            this.name = name;
            this.addsImplicitly = addsImplicitly;
        }

        void become(long newId, short newEpoch) {
            if (newId != id || newEpoch != epoch) sequences.clear();
            id = newId;
            epoch = newEpoch;
        }
    }

    private final Round round;
    private final Batches batches;
    private final Partitions partitions;
    private final Offsets offsets;
    private final String group;
    private final List<Producer> producers;

    TransactionCalls(Round round) {
        this.round = round;
        batches = new Batches(round);
        partitions = new Partitions(round, "retention.ms=-1");
        offsets = new Offsets(round, partitions);
        group = round.name("group");
        producers =
                List.of(
                        new Producer(round.name("x"), round.oneIn(2)),
                        new Producer(round.name("y"), round.oneIn(2)));
        round.call(new FindCoordinatorRequestData().setKey(group), round.between(0, 3));
        for (Producer producer : producers) {
            round.call(
                    new FindCoordinatorRequestData().setKey(producer.name).setKeyType((byte) 1),
                    round.between(1, 3));
            if (round.oneIn(4)) end(producer);
            init(producer);
        }
    }

    @Override
    public void step() {
        Producer producer = round.oneOf(producers);
        switch (round.below(24)) {
            case 0 -> init(producer);
            case 1, 2, 3, 4, 5, 6, 7 -> produce(producer);
            case 8, 9 -> commitOffsets(producer);
            case 10, 11, 12, 13 -> end(producer);
            case 14, 15, 16, 17 -> partitions.fetch();
            case 18, 19 -> partitions.listOffsets(false);
            case 20, 21 -> offsets.fetch(group);
            case 22 ->
                    partitions.produce(
                            partitions.one(),
                            batches.sound(Origin.NONE, 1),
                            null,
                            round.between(7, 12));
            default -> {
                switch (round.below(4)) {
                    case 0 -> deleteRecords();
                    case 1 ->
                            offsets.commit(
                                    new OffsetCommitRequestData().setGroupId(group),
                                    round.between(2, 8));
                    case 2 -> offsets.delete(group);
                    default -> initWrongly(producer);
                }
            }
        }
    }

    @Override
    public void end() {
        producers.forEach(this::init);
        partitions.delete();
    }

    /// Intended: in an open transaction, Kafka's last stable offset could fall before the first
    /// record.
    private void deleteRecords() {
        producers.forEach(this::init);
        partitions.deleteRecords();
    }

    private long idOf(Producer producer) {
        return round.oneIn(40) ? UNKNOWN_PRODUCER : producer.id;
    }

    private short epochOf(Producer producer) {
        return (short)
                (round.oneIn(12)
                        ? Math.max(0, producer.epoch + round.oneOf(-2, -1, -1, 1))
                        : producer.epoch);
    }

    private void init(Producer producer) {
        int version = round.between(0, 4);
        var request =
                new InitProducerIdRequestData()
                        .setTransactionalId(producer.name)
                        .setTransactionTimeoutMs(Round.NEVER_MILLIS);
        if (version >= 3 && producer.id != UNKNOWN_PRODUCER && !round.oneIn(3))
            request.setProducerId(producer.id).setProducerEpoch(producer.epoch);
        round.call(request, version)
                .map(InitProducerIdResponseData.class::cast)
                .filter(answer -> answer.errorCode() == 0)
                .ifPresent(answer -> producer.become(answer.producerId(), answer.producerEpoch()));
        producer.added.clear();
        round.settle();
        // Intended: this comes only between transactions, since Kafka lets a fenced producer abort
        // its successor's.
        if (producer.epoch >= 3 && round.oneIn(4))
            round.call(
                    request.setProducerId(producer.id)
                            .setProducerEpoch((short) (producer.epoch - 3)),
                    round.between(3, 4));
    }

    private void initWrongly(Producer producer) {
        var request =
                new InitProducerIdRequestData()
                        .setTransactionalId(producer.name)
                        .setTransactionTimeoutMs(Round.NEVER_MILLIS);
        switch (round.below(3)) {
            case 0 -> request.setTransactionalId("");
            case 1 -> request.setTransactionTimeoutMs(round.oneOf(-1, 0, 900_001));
            default -> request.setProducerId(producer.id);
        }
        round.call(request, round.between(3, 4));
    }

    private void produce(Producer producer) {
        TopicPartition partition = partitions.one();
        if (!producer.addsImplicitly && !round.oneIn(10) && producer.added.add(partition))
            add(producer, partition);
        int next = producer.sequences.getOrDefault(partition, 0);
        int count = round.between(1, 2);
        // Intended: if a transaction's first batch has too low a number, Kafka refuses the right
        // one too.
        int earlier = producer.addsImplicitly ? Math.max(0, next - count) : next + 2;
        var origin =
                new Origin(
                        idOf(producer),
                        epochOf(producer),
                        next > 0 && round.oneIn(10) ? round.oneOf(next + 1, earlier) : next,
                        true);
        int version = producer.addsImplicitly ? 12 : round.between(7, 11);
        boolean isAccepted =
                partitions.produce(partition, batches.sound(origin, count), producer.name, version);
        if (version < 11) mergeErrorsOfOldClients();
        if (isAccepted && origin.equals(new Origin(producer.id, producer.epoch, next, true)))
            producer.sequences.put(partition, next + count);
    }

    private void add(Producer producer, TopicPartition partition) {
        var request =
                new AddPartitionsToTxnRequestData()
                        .setV3AndBelowTransactionalId(producer.name)
                        .setV3AndBelowProducerId(idOf(producer))
                        .setV3AndBelowProducerEpoch(epochOf(producer));
        Map<String, List<TopicPartition>> chosen =
                round.oneIn(4) ? partitions.some() : Map.of(partition.topic(), List.of(partition));
        chosen.forEach((topic, each) ->
                request.v3AndBelowTopics()
                        .add(
                                new AddPartitionsToTxnTopic()
                                        .setName(topic)
                                        .setPartitions(Offsets.numbers(each))));
        round.call(request, round.between(0, 3));
    }

    private void commitOffsets(Producer producer) {
        if (!producer.addsImplicitly && !round.oneIn(8))
            round.call(
                    new AddOffsetsToTxnRequestData()
                            .setTransactionalId(producer.name)
                            .setGroupId(group)
                            .setProducerId(idOf(producer))
                            .setProducerEpoch(epochOf(producer)),
                    round.between(0, 3));
        int version = producer.addsImplicitly ? 5 : round.between(0, 4);
        var request =
                new TxnOffsetCommitRequestData()
                        .setTransactionalId(producer.name)
                        .setGroupId(group)
                        .setProducerId(idOf(producer))
                        .setProducerEpoch(epochOf(producer));
        if (version >= 3 && round.oneIn(10))
            request.setMemberId("stranger").setGenerationIdOrMemberEpoch(round.between(-1, 1));
        offsets.commit(request, version);
        if (version < 4) mergeErrorsOfOldClients();
    }

    /// Kafka gives an old client the new error if it has checked a new client's call together with
    /// this one.
    private void mergeErrorsOfOldClients() {
        round.transcript.countAs(Errors.INVALID_TXN_STATE, Errors.TRANSACTION_ABORTABLE);
    }

    private void end(Producer producer) {
        var request =
                new EndTxnRequestData()
                        .setTransactionalId(producer.name)
                        .setProducerId(idOf(producer))
                        .setProducerEpoch(epochOf(producer))
                        .setCommitted(!round.oneIn(3));
        round.call(request, producer.addsImplicitly ? 5 : round.between(0, 4))
                .map(EndTxnResponseData.class::cast)
                .filter(answer -> answer.errorCode() == 0 && producer.addsImplicitly)
                .ifPresent(answer -> producer.become(answer.producerId(), answer.producerEpoch()));
        producer.added.clear();
        round.settleAfterSuccess();
    }
}
