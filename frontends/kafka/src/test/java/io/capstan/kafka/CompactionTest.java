package io.capstan.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.kafka.log.LogQueries;
import io.capstan.kafka.log.LogSteps;
import io.capstan.kafka.log.StoredBatch;
import io.capstan.kafka.program.Marker;
import io.capstan.kafka.program.Producer;
import io.capstan.kafka.store.Topic;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CompactionTest {
    private final SimulatedNode node = new SimulatedNode();
    private final Topic topic =
            node.create(
                    "prices",
                    Map.of(
                            "cleanup.policy",
                            "compact",
                            "segment.ms",
                            "5000",
                            "delete.retention.ms",
                            "20000",
                            "min.cleanable.dirty.ratio",
                            "0"));

    /// A pair is like `a=1`, and a key alone is a tombstone.
    private static SimpleRecord[] records(String... pairs) {
        return Stream.of(pairs)
                .map(pair -> pair.split("=", -1))
                .map(parts ->
                        new SimpleRecord(
                                0,
                                Bytes.utf8(parts[0]).toArray(),
                                parts.length == 1 ? null : Bytes.utf8(parts[1]).toArray()))
                .toArray(SimpleRecord[]::new);
    }

    private void append(MemoryRecords records, long transaction) {
        node.append(topic, records, transaction);
    }

    /// All stored records as Kafka's library reads them, each like `3:a=1`.
    private List<String> after(int seconds) {
        node.pass(seconds);
        ByteBuffer bytes = ByteBuffer.allocate(1 << 16);
        for (StoredBatch each :
                node.run(
                                topic,
                                new LogQueries.Read(
                                        topic.incarnation(), 0, false, bytes.capacity()))
                        .batches()) each.batch().writeAt(each.baseOffset(), bytes);
        List<String> shown = new ArrayList<>();
        for (var batch : MemoryRecords.readableRecords(bytes.flip()).batches()) {
            batch.ensureValid();
            for (var record : batch)
                shown.add(
                        record.offset()
                                + ":"
                                + (batch.isControlBatch()
                                        ? "marker"
                                        : text(record.key())
                                                + (record.hasValue()
                                                        ? "=" + text(record.value())
                                                        : "")));
        }
        return shown;
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes).toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void theLastValueOfEachKeyKeepsItsOffset(String codec) {
        append(
                MemoryRecords.withRecords(
                        Compression.of(codec).build(), records("a=1", "b=1", "a=2", "c=1")),
                0);
        append(MemoryRecords.withRecords(Compression.of(codec).build(), records("c=2")), 0);
        assertThat(after(3)).hasSize(5);
        assertThat(after(5)).containsExactly("1:b=1", "2:a=2", "4:c=2");
    }

    @Test
    void aTombstoneOutlivesItsValuesByItsRetention() {
        append(MemoryRecords.withRecords(Compression.NONE, records("a=1", "b=1", "a")), 0);
        assertThat(after(8)).containsExactly("1:b=1", "2:a");
        assertThat(after(15)).containsExactly("1:b=1", "2:a");
        assertThat(after(10)).containsExactly("1:b=1");
    }

    @Test
    void onlyCommittedRecordsSupersedeOthers() {
        append(MemoryRecords.withRecords(Compression.NONE, records("a=1", "b=1", "c=1")), 0);
        for (int transaction = 1; transaction <= 3; transaction++) {
            append(
                    MemoryRecords.withTransactionalRecords(
                            Compression.NONE,
                            9,
                            (short) 0,
                            transaction - 1,
                            records("abc".charAt(transaction - 1) + "=2")),
                    transaction);
            if (transaction < 3)
                node.run(
                        topic,
                        new LogSteps.Mark(
                                topic.incarnation(),
                                new Marker(new Producer(9, 0), transaction, transaction == 2)));
        }
        assertThat(after(8)).containsExactly("0:a=1", "2:c=1", "5:b=2", "7:c=2");
    }
}
