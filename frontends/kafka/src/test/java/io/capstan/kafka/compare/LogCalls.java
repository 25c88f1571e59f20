package io.capstan.kafka.compare;

import io.capstan.kafka.compare.Batches.Origin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Appends with and without idempotence, fetches, offsets by time, and deletions of records.
final class LogCalls implements Round.Subject {
    private static final String APPEND_TIME = "message.timestamp.type=LogAppendTime";

    private record Sent(TopicPartition partition, MemoryRecords records) {}

    private static final class Producer {
        final long id;
        final Map<TopicPartition, Integer> sequences = new HashMap<>();
        final List<Sent> sent = new ArrayList<>();
        int epoch;

        Producer(long id) {
            this.id = id;
        }
    }

    private final Round round;
    private final Batches batches;
    private final String config;
    private final Partitions partitions;
    private final List<Producer> producers = new ArrayList<>();

    LogCalls(Round round) {
        this.round = round;
        batches = new Batches(round);
        config =
                round.oneOf(
                        "cleanup.policy=compact",
                        "cleanup.policy=compact,delete",
                        APPEND_TIME,
                        "max.message.bytes=2000",
                        "message.timestamp.before.max.ms=60000",
                        "message.timestamp.after.max.ms=" + Long.MAX_VALUE,
                        "compression.type=gzip");
        partitions = new Partitions(round, config);
        addProducer();
    }

    @Override
    public void step() {
        switch (round.below(20)) {
            case 0, 1 ->
                    partitions.produce(
                            partitions.one(),
                            batches.sound(Origin.NONE, round.between(1, 4)),
                            null,
                            version());
            case 2 -> produceToSeveral();
            case 3, 4 -> produceOdd();
            case 5, 6, 7, 8, 9, 10 -> produceIdempotently(round.oneOf(producers));
            case 11, 12, 13, 14 -> partitions.fetch();
            case 15, 16, 17, 18 -> partitions.listOffsets(!config.equals(APPEND_TIME));
            default -> {
                if (round.oneIn(4)) addProducer();
                else partitions.deleteRecords();
            }
        }
    }

    @Override
    public void end() {
        partitions.delete();
    }

    private int version() {
        return round.oneIn(5) ? round.between(3, 6) : round.between(7, 12);
    }

    private void produceOdd() {
        if (round.oneIn(15)) {
            partitions.produce(
                    partitions.one(), batches.withWrongChecksum(), null, round.between(7, 12));
            return;
        }
        partitions.produce(round.oneOf(partitions.all), batches.odd(), null, round.between(7, 12));
        // Intended: a malformed batch always gets the error after which producers do not send it
        // again.
        round.transcript.countAs(
                Errors.INVALID_RECORD, Errors.CORRUPT_MESSAGE, Errors.UNKNOWN_SERVER_ERROR);
        if (config.contains("before"))
            round.transcript.countAs(Errors.INVALID_RECORD, Errors.INVALID_TIMESTAMP);
    }

    private void produceToSeveral() {
        if (round.oneIn(6) && !config.contains("before")) {
            var records = Map.of(round.oneOf(partitions.all), batches.sound(Origin.NONE, 2));
            round.sendWithoutAnswer(Partitions.produceRequest(records, 0), round.between(7, 12));
            return;
        }
        Map<TopicPartition, MemoryRecords> records = new LinkedHashMap<>();
        partitions
                .some()
                .values()
                .forEach(topic ->
                        topic.forEach(each -> records.put(each, batches.sound(Origin.NONE, 2))));
        round.call(
                Partitions.produceRequest(
                        records,
                        round.oneOf(-1, 1, partitions.all.containsAll(records.keySet()) ? 2 : 1)),
                round.between(7, 12));
    }

    private void addProducer() {
        round.call(new InitProducerIdRequestData().setTransactionalId(null), round.between(0, 4))
                .ifPresent(answer ->
                        producers.add(
                                new Producer(((InitProducerIdResponseData) answer).producerId())));
    }

    private void produceIdempotently(Producer producer) {
        if (round.oneIn(5) && !producer.sent.isEmpty()) {
            Sent again =
                    producer.sent.get(
                            Math.max(
                                    0, producer.sent.size() - 1 - round.below(round.oneOf(3, 20))));
            partitions.produce(again.partition, again.records, null, round.between(7, 12));
            return;
        }
        if (round.oneIn(25)) {
            producer.epoch++;
            producer.sequences.clear();
        }
        TopicPartition partition = partitions.one();
        int next = producer.sequences.getOrDefault(partition, 0);
        int count = round.between(1, 3);
        // Intended: Kafka lets a producer that a partition does not know begin anywhere, and so can
        // miss a lost batch.
        if (next > 0 && round.oneIn(6)) {
            var origin =
                    round.oneIn(3) && producer.epoch > 0
                            ? new Origin(producer.id, producer.epoch - 1, next, false)
                            : new Origin(
                                    producer.id,
                                    producer.epoch + round.below(2),
                                    round.oneOf(next + 1, next + 50, Math.max(1, next - 1)),
                                    false);
            partitions.produce(partition, batches.sound(origin, count), null, version());
            return;
        }
        MemoryRecords records =
                batches.sound(new Origin(producer.id, producer.epoch, next, false), count);
        if (!partitions.produce(partition, records, null, version())) return;
        producer.sequences.put(partition, next + count);
        producer.sent.add(new Sent(partition, records));
    }
}
