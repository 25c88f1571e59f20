package io.capstan.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.gateway.LoadingMark;
import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.kafka.batch.Batches;
import io.capstan.kafka.log.Batch;
import io.capstan.kafka.log.LogQueries;
import io.capstan.kafka.log.LogRules;
import io.capstan.kafka.log.LogSteps;
import io.capstan.kafka.log.StoredBatch;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Marker;
import io.capstan.kafka.program.Producer;
import io.capstan.kafka.program.Rejection;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.program.Suspect;
import io.capstan.kernel.program.HistoryEpoch;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

class LogTest {
    private static final Producer PRODUCER =
            new Producer(SlotInMemory.START_MILLIS * Slot.COORDINATORS, 0);

    private final SlotInMemory log = SlotInMemory.partition(-1, -1);

    private void mark(long transaction, boolean commits) {
        log.run(new LogSteps.Mark(SlotInMemory.TOPIC, new Marker(PRODUCER, transaction, commits)));
    }

    private Code appendIdempotent(int sequence) {
        return log.append(
                        MemoryRecords.withIdempotentRecords(
                                Compression.NONE,
                                PRODUCER.id(),
                                (short) 0,
                                sequence,
                                SlotInMemory.record(1)),
                        0)
                .code();
    }

    private Suspect suspect() {
        return log.run(new LogQueries.Peek(SlotInMemory.TOPIC, 0, true)).suspect().orElseThrow();
    }

    private void beginEpoch() {
        put(
                HistoryEpoch.begin(
                        SlotInMemory.PREFIX, HybridTime.ofMillis(SlotInMemory.START_MILLIS)));
    }

    private void put(Mutation.Put epoch) {
        log.rows
                .rows()
                .put(
                        epoch.key(),
                        new Row(
                                epoch.key(),
                                epoch.value(),
                                HybridTime.ZERO,
                                Bytes.EMPTY,
                                HybridTime.ZERO));
    }

    @Test
    void aNewProducersSecondBatchCannotOvertakeItsFirst() {
        assertThat(appendIdempotent(1)).isEqualTo(Code.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(List.of(appendIdempotent(0), appendIdempotent(1), appendIdempotent(0)))
                .containsOnly(Code.NONE);
        assertThat(log.bounds().end()).isEqualTo(2);
    }

    @Test
    void aForgottenProducerGoesOnWhereItWas() {
        appendIdempotent(0);
        log.rows.advance(Producer.MEMORY.toMillis() + 1);
        assertThat(appendIdempotent(1)).isEqualTo(Code.NONE);
    }

    @Test
    void afterARestoreAProducerMaySkipAheadOnce() {
        for (int sequence = 0; sequence < 7; sequence++) appendIdempotent(sequence);
        var restored = HybridTime.ofMillis(SlotInMemory.START_MILLIS + 1);
        put(HistoryEpoch.begin(SlotInMemory.PREFIX, restored, 9));
        assertThat(appendIdempotent(0)).isEqualTo(Code.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(appendIdempotent(9)).isEqualTo(Code.NONE);
        assertThat(appendIdempotent(11)).isEqualTo(Code.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(log.bounds().end()).isEqualTo(10);
    }

    @Test
    void abortedTransactionsAreListedByTheirFirstBatchesInThePage() {
        var other = new Producer(PRODUCER.id() + 1, 0);
        for (int i = 0; i < 4; i++)
            log.append(SlotInMemory.transactional(i % 2 == 0 ? PRODUCER : other, i / 2), 7);
        log.run(new LogSteps.Mark(SlotInMemory.TOPIC, new Marker(other, 7, false)));
        mark(7, false);
        assertThat(log.read(0).abortedInOrder())
                .map(StoredBatch::baseOffset)
                .containsExactly(0L, 1L);
        assertThat(log.read(3).abortedInOrder())
                .map(StoredBatch::baseOffset)
                .containsExactly(3L, 5L);
    }

    @Test
    void aPaddedLengthIsRefusedBecauseConsumersCannotReadIt() {
        Batch header = SlotInMemory.batchOf(SlotInMemory.plain(0));
        Batch padded =
                header.withRecords(
                        0,
                        1,
                        Bytes.wrap(
                                new byte[] {22, 0, 0, 0, -128, -128, -128, -128, -128, 0, 0, 0}));
        Batch plain = header.withRecords(0, 1, Bytes.wrap(new byte[] {12, 0, 0, 0, 0, 0, 0}));
        assertThat(Batches.visit(plain, 100, false, _ -> {})).isEqualTo(7);
        assertThatThrownBy(() -> Batches.visit(padded, 100, false, _ -> {}))
                .hasMessageContaining("malformed");
    }

    @Test
    void aLateBatchOpensNoTransaction() {
        mark(7, false);
        assertThat(log.append(SlotInMemory.transactional(PRODUCER, 0), 7).code())
                .isEqualTo(Code.INVALID_TXN_STATE);
        assertThat(log.bounds()).isEqualTo(new LogQueries.Bounds(0, 1, 1));
    }

    @Test
    void aLateMarkerDoesNotEndTheNextTransaction() {
        log.append(SlotInMemory.transactional(PRODUCER, 0), 7);
        mark(7, true);
        log.append(SlotInMemory.transactional(PRODUCER, 1), 8);
        mark(7, true);
        assertThat(log.bounds()).isEqualTo(new LogQueries.Bounds(0, 2, 3));
    }

    @Test
    void aTransactionWhoseMarkerARecoveryHasLostCanBeAbortedInTheNewEpoch() {
        log.append(SlotInMemory.transactional(PRODUCER, 0), 7);
        Suspect beforeRecovery = suspect();
        beginEpoch();
        assertThatThrownBy(
                        () -> log.run(new LogSteps.AbortOrphan(SlotInMemory.TOPIC, beforeRecovery)))
                .isInstanceOf(Rejection.class);
        log.run(new LogSteps.AbortOrphan(SlotInMemory.TOPIC, suspect()));
        assertThat(log.bounds().stable()).isEqualTo(log.bounds().end());
        assertThat(log.read(0).aborted()).hasSize(1);
    }

    @Test
    void aConsumerIsCarriedOverTheLeapOfOffsets() {
        log.append(SlotInMemory.plain(1), 0);
        beginEpoch();
        StoredBatch gap = log.read(5).batches().getFirst();
        assertThat(gap.batch().isMarker()).isTrue();
        assertThat(log.append(SlotInMemory.plain(1), 0).offset())
                .isEqualTo(gap.lastOffset() + 1)
                .isEqualTo(SlotInMemory.START_MILLIS * 1000);
    }

    @Test
    void anOldConsumerGetsNoRecordInAGap() {
        log.append(SlotInMemory.plain(1), 0);
        beginEpoch();
        List<StoredBatch> batches = log.read(5).withHiddenFiller(5);
        assertThat(batches)
                .extracting(StoredBatch::lastOffset)
                .containsExactly(4L, log.bounds().end() - 1);
        assertThat(batches).extracting(each -> each.batch().count()).containsExactly(1, 0);
    }

    @Test
    void aBatchAboveTheLargestValueComesBackWhole() {
        MemoryRecords large = SlotInMemory.plain(Batch.MAX_BYTES - 100);
        log.append(large, 0);
        log.append(SlotInMemory.plain(1), 0);
        assertThat(log.read(0).batches())
                .containsExactly(new StoredBatch(0, SlotInMemory.batchOf(large)));
    }

    @Test
    void aBacklogExpiresInStepsAndLeavesOnlyTheState() {
        var expiring = SlotInMemory.partition(60_000, -1);
        for (int i = 0; i < 20; i++) expiring.append(SlotInMemory.plain(1 << 20), 0);
        expiring.rows.advance(59_999);
        assertThat(expiring.bounds().start()).isZero();
        expiring.rows.advance(6_001);
        assertThat(expiring.bounds().start()).isEqualTo(8);
        expiring.rows.advance(1);
        expiring.rows.advance(1);
        assertThat(expiring.bounds()).isEqualTo(new LogQueries.Bounds(20, 20, 20));
        assertThat(expiring.rows.rows()).hasSize(1);
    }

    @Test
    void retentionBySizeKeepsAtLeastThatSize() {
        var limited = SlotInMemory.partition(-1, 2_500);
        for (int i = 0; i < 5; i++) limited.append(SlotInMemory.plain(1_000), 0);
        limited.rows.advance(1_000);
        assertThat(limited.bounds().start()).isEqualTo(2);
    }

    @Test
    void aPartitionThatARecoveryHasLostBeginsAtTheRecoverysTime() {
        var lost = new SlotInMemory();
        lost.run(
                new LogSteps.Install(
                        new LogRules(SlotInMemory.TOPIC, 1, -1, -1, 0, 1),
                        HybridTime.ofMillis(SlotInMemory.START_MILLIS).value()));
        assertThat(lost.append(SlotInMemory.plain(1), 0).offset())
                .isEqualTo(SlotInMemory.START_MILLIS * 1000);
    }

    @Test
    void aDeadlineOutlastsTheClosingOfItsSlot() {
        var expiring = SlotInMemory.partition(1, -1);
        expiring.append(SlotInMemory.plain(1), 0);
        Bytes key = LoadingMark.keyIn(SlotInMemory.PREFIX);
        Row state =
                expiring.rows
                        .rows()
                        .put(
                                key,
                                new Row(
                                        key,
                                        LoadingMark.VALUE,
                                        HybridTime.ZERO,
                                        Bytes.EMPTY,
                                        HybridTime.ZERO));
        assertThatThrownBy(() -> expiring.rows.advance(1_000)).hasMessageContaining("closed");
        expiring.rows.rows().put(key, Objects.requireNonNull(state));
        expiring.rows.advance(1);
        assertThat(expiring.bounds().start()).isEqualTo(1);
    }
}
