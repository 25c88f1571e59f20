package io.capstan.kafka;

import io.capstan.core.Bytes;
import io.capstan.kafka.log.Batch;
import io.capstan.kafka.log.LogQueries;
import io.capstan.kafka.log.LogRules;
import io.capstan.kafka.log.LogSteps;
import io.capstan.kafka.program.Producer;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.program.Step;
import io.capstan.kafka.program.StepCall;
import io.capstan.kernel.program.RowsInMemory;
import io.capstan.kernel.program.ShardPrograms;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// One slot, on which a test runs steps as a shard would.
final class SlotInMemory {
    static final long START_MILLIS = 1_800_000_000_000L;
    static final Bytes PREFIX = Slot.prefixOf(1);
    static final long TOPIC = 7;

    final RowsInMemory rows =
            new RowsInMemory(KafkaGateway.register(ShardPrograms.BUILT_IN), START_MILLIS);

    /// A partition with these limits of retention.
    static SlotInMemory partition(long millis, long bytes) {
        var slot = new SlotInMemory();
        slot.run(new LogSteps.Install(new LogRules(TOPIC, 1, millis, bytes, 0, 1), 0));
        return slot;
    }

    @SuppressWarnings("unchecked")
    <R> R run(Step<R> step) {
        var call = new StepCall(List.of(new StepCall.Addressed(PREFIX, step)));
        StepCall.Answer answer =
                call.answersIn(
                                call.mode().writes()
                                        ? rows.command(call.call())
                                        : rows.query(call.call()))
                        .getFirst();
        return (R) answer.result().orElseThrow(answer.code()::rejection);
    }

    LogSteps.Appended append(MemoryRecords records, long transaction) {
        return run(new LogSteps.Append(
                        TOPIC, List.of(new LogSteps.Entry(batchOf(records), transaction))))
                .getFirst();
    }

    LogQueries.Page read(long offset) {
        return run(new LogQueries.Read(TOPIC, offset, true, Integer.MAX_VALUE));
    }

    LogQueries.Bounds bounds() {
        return run(new LogQueries.Peek(TOPIC, -1, true)).bounds();
    }

    static Batch batchOf(MemoryRecords records) {
        byte[] bytes = new byte[records.sizeInBytes()];
        records.buffer().get(bytes);
        return new Batch(Bytes.wrap(bytes));
    }

    static SimpleRecord record(int bytes) {
        return new SimpleRecord(START_MILLIS, null, new byte[bytes]);
    }

    static MemoryRecords plain(int bytes) {
        return MemoryRecords.withRecords(Compression.NONE, record(bytes));
    }

    static MemoryRecords transactional(Producer producer, int sequence) {
        return MemoryRecords.withTransactionalRecords(
                Compression.NONE, producer.id(), (short) producer.epoch(), sequence, record(1));
    }
}
