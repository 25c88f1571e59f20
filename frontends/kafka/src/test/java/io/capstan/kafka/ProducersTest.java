package io.capstan.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.kafka.group.MemberName;
import io.capstan.kafka.group.Offset;
import io.capstan.kafka.group.OffsetSteps;
import io.capstan.kafka.log.LogQueries;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Producer;
import io.capstan.kafka.store.Topic;
import io.capstan.kafka.transaction.Participant;
import io.capstan.kafka.transaction.TransactionSteps;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

class ProducersTest {
    private final SimulatedNode node = new SimulatedNode();
    private final Producer producer =
            node.coordinate(
                            "till",
                            new TransactionSteps.Initialize("till", 60_000, Optional.empty()))
                    .orElseThrow();
    private final Topic topic = node.create("orders", Map.of());

    private LogQueries.Backlog peek() {
        return node.run(topic, new LogQueries.Peek(topic.incarnation(), 0, true));
    }

    private OffsetSteps.Offsets offsets() {
        return node.coordinate("packers", new OffsetSteps.ReadOffsets("packers", Optional.empty()));
    }

    /// Writes a record and an offset, and reports them as consumers would.
    private void writeAndReport(long transaction) {
        node.append(topic, SlotInMemory.transactional(producer, 0), transaction);
        var offset = new Offset("orders", 0, topic.incarnation(), 1, -1, "");
        node.coordinate(
                "packers",
                new OffsetSteps.Commit(
                        "packers",
                        new MemberName("", Optional.empty()),
                        -1,
                        producer.id(),
                        transaction,
                        List.of(offset)));
        node.pass(11);
        node.shared.orphans().report(topic, 0, peek().suspect().orElseThrow());
        node.shared.orphans().report("packers", offsets().suspects().getFirst());
        node.pass(3);
    }

    @Test
    void aTransactionThatNoCoordinatorKnowsIsAborted() {
        writeAndReport(7);
        assertThat(peek().bounds()).isEqualTo(new LogQueries.Bounds(0, 2, 2));
        assertThat(offsets()).isEqualTo(new OffsetSteps.Offsets(List.of(), List.of(), List.of()));
    }

    @Test
    void aLongTransactionStaysOpen() {
        writeAndReport(
                node.coordinate(
                        "till",
                        new TransactionSteps.Enlist(
                                "till",
                                producer,
                                List.of(
                                        new Participant("orders", 0),
                                        Participant.group("packers")))));
        assertThat(peek().bounds()).isEqualTo(new LogQueries.Bounds(0, 0, 1));
        assertThat(offsets().pending()).hasSize(1);
    }

    @Test
    void aProducerGoesOnWithItsSequenceOnlyInATopicThatReplacesAnother() {
        MemoryRecords later =
                MemoryRecords.withIdempotentRecords(
                        Compression.NONE, producer.id(), (short) 0, 5, SlotInMemory.record(1));
        assertThat(node.append(topic, later, 0).code())
                .isEqualTo(Code.OUT_OF_ORDER_SEQUENCE_NUMBER);
        node.cluster.await(node.shared.topics().remove(topic.definition()));
        assertThat(node.append(node.create("orders", Map.of()), later, 0).code())
                .isEqualTo(Code.NONE);
    }
}
