package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.BackupException;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.Undo;
import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.kafka.KafkaGateway;
import io.capstan.kafka.group.MemberName;
import io.capstan.kafka.group.Offset;
import io.capstan.kafka.group.OffsetSteps;
import io.capstan.kafka.log.Batch;
import io.capstan.kafka.log.LogSteps;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Producer;
import io.capstan.kafka.program.Rejection;
import io.capstan.kafka.program.Step;
import io.capstan.kafka.store.ConsumerLags;
import io.capstan.kafka.store.Topic;
import io.capstan.kafka.transaction.Participant;
import io.capstan.kafka.transaction.TransactionSteps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// What a restore does to Kafka's topics, groups and transactions while their clients go on.
class RestoredKafkaTest extends SimulatedTopicCases {
    /// One record with an empty key and value.
    private static final Bytes RECORD = Bytes.wrap(new byte[] {12, 0, 0, 0, 0, 0, 0});

    private static LogSteps.Append appendTo(Topic topic) {
        return new LogSteps.Append(
                topic.incarnation(), List.of(new LogSteps.Entry(Batch.of(0, 1, RECORD), 0)));
    }

    private long append(Topic topic, int partition) {
        return runStep(topic, partition, appendTo(topic)).getFirst().offset();
    }

    private <R> R coordinate(String name, Step<R> step) {
        return await(kafka -> kafka.coordinators().run(name, step));
    }

    private void commit(Topic topic, long offset) {
        var position =
                new Offset(topic.definition().name(), 1, topic.incarnation(), offset, -1, "");
        coordinate(
                "g",
                new OffsetSteps.Commit(
                        "g", new MemberName("", Optional.empty()), -1, -1, 0, List.of(position)));
    }

    private List<Long> committed() {
        return coordinate("g", new OffsetSteps.ReadOffsets("g", Optional.empty()))
                .committed()
                .stream()
                .map(Offset::offset)
                .toList();
    }

    private List<Long> offsets(int partition) {
        return read("a", partition).stream().map(Received::offset).toList();
    }

    private void requireLeapByTheClock(long next) {
        assertThat(notices).anyMatch(notice -> notice.contains("kafka:a leap to " + next + ","));
    }

    private static void requireRejection(Code code, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        Rejection.class, why -> assertThat(why.code()).isEqualTo(code));
    }

    @Test
    void topicsAndOffsetsGoBackTogetherAndTheLagLeavesOutTheLeap() {
        Topic topic = createTopic("a", 2, Map.of());
        append(topic, 1);
        append(topic, 1);
        commit(topic, 1);
        List<SavedTable> backup = backUp();
        commit(topic, append(topic, 1));
        revise("a", 3);
        createTopic("later", 1, Map.of());
        var job = prepare(backup, true);
        assertThat(job.warnings())
                .singleElement()
                .asString()
                .contains("lacks kafka:later.", "restart its consumers");
        finish(job);
        long next = append(topic, 1);
        assertThat(next).isEqualTo(3);
        assertThat(notices).noneMatch(notice -> notice.contains("leap"));
        assertThat(offsets(1)).containsExactly(0L, 1L, next);
        assertThat(committed()).containsExactly(1L);
        var all = await(kafka -> kafka.topics().all());
        assertThat(all).extracting(each -> each.name() + each.partitions()).containsExactly("a2");
        pass(11);
        assertThat(
                        gateways().serving().stream()
                                .flatMap(place ->
                                        ((KafkaGateway) gateways().gateway(place).orElseThrow())
                                                .consumerLags().stream()))
                .containsExactly(new ConsumerLags.Lag("g", "a", 2));
    }

    @Test
    void underLoadNoOffsetIsGivenTwiceAndTheUndoHasEveryRecordThatTheRestoreRemoves() {
        Topic topic = createTopic("a", 4, Map.of());
        List<SavedTable> backup = backUp();
        List<Long> given = new ArrayList<>();
        boolean[] isOver = {false};
        var kafka = kafkaAt(2);
        kafka.node()
                .loop()
                .execute(() ->
                        Promise.until(() ->
                                        kafka.steps()
                                                .run(
                                                        topic.place(3, Optional.empty()),
                                                        appendTo(topic))
                                                .map(results ->
                                                        given.add(results.getFirst().offset()))
                                                .recover(Rejection.class, _ -> Promise.of(false))
                                                .map(_ -> isOver[0]))
                                .whenDone(_ -> {}, defects::add));
        pass(1);
        List<Undo> undos = restore(backup);
        pass(1);
        isOver[0] = true;
        pass(1);
        List<Long> kept = offsets(3);
        assertThat(given)
                .doesNotHaveDuplicates()
                .isSorted()
                .endsWith(kept.getFirst(), kept.stream().skip(1).toArray(Long[]::new));
        given.removeAll(kept);
        restore(((Undo.FromBackup) undos.getLast()).backup().tables());
        assertThat(offsets(3)).isNotEmpty().isEqualTo(given);
    }

    @Test
    void anInterruptedRestoreKeepsAllClosedUntilItIsRepeated() {
        Topic topic = createTopic("a", 3, Map.of());
        commit(topic, 0);
        List<SavedTable> backup = backUp();
        List<SavedTable> damaged = backUp();
        RestoreJob job = prepare(damaged, true);
        damaged.getFirst().files().forEach(file -> files.delete(file.name()));
        assertThatThrownBy(() -> finish(job)).isInstanceOf(BackupException.class);
        requireRejection(Code.NOT_LEADER_OR_FOLLOWER, () -> append(topic, 2));
        requireRejection(Code.COORDINATOR_LOAD_IN_PROGRESS, () -> commit(topic, 5));
        assertThatThrownBy(() -> createTopic("b", 1, Map.of()))
                .hasMessageContaining("being restored");
        assertThatThrownBy(this::backUp).isInstanceOf(BackupException.class);
        restore(backup);
        requireLeapByTheClock(append(topic, 2));
        assertThat(committed()).containsExactly(0L);
    }

    @Test
    void withoutReplaceACommitAfterTheChecksEndsTheRestoreAndAllStaysOpen() {
        Topic topic = createTopic("a", 2, Map.of());
        commit(topic, 0);
        RestoreJob job = prepare(backUp(), false);
        commit(topic, 7);
        assertThatThrownBy(() -> finish(job)).hasMessageContaining("a client has written");
        assertThat(committed()).containsExactly(7L);
        assertThat(append(createTopic("b", 1, Map.of()), 0)).isZero();
    }

    @Test
    void aProducerFromBeforeTheRestoreCannotCommitTheRestoredTransaction() {
        createTopic("a", 1, Map.of());
        var initialize = new TransactionSteps.Initialize("tx", 600_000, Optional.empty());
        Producer producer = coordinate("tx", initialize).orElseThrow();
        coordinate(
                "tx",
                new TransactionSteps.Enlist("tx", producer, List.of(new Participant("a", 0))));
        restore(backUp());
        requireRejection(
                Code.PRODUCER_FENCED,
                () -> coordinate("tx", new TransactionSteps.End("tx", producer, true, false)));
        assertThat(coordinate("tx", initialize)).isEmpty();
        await(kafka -> kafka.transactions().finish("tx"));
        Producer next = coordinate("tx", initialize).orElseThrow();
        assertThat(
                        coordinate(
                                "tx",
                                new TransactionSteps.Enlist(
                                        "tx", next, List.of(new Participant("a", 0)))))
                .isPositive();
    }

    @Test
    void offsetsLeapByTheClockIfTheTopicWasReplacedAndOnlyOnce() {
        Topic topic = createTopic("a", 1, Map.of());
        List<SavedTable> backup = backUp();
        append(topic, 0);
        await(kafka -> kafka.topics().remove(topic.definition()));
        createTopic("a", 1, Map.of());
        restore(backup);
        restore(backup);
        long next = append(topic("a"), 0);
        requireLeapByTheClock(next);
        restore(backup);
        assertThat(append(topic("a"), 0)).isEqualTo(next + 1);
    }

    @Test
    void aPartitionThatARestoreHasRemovedGoesOnAtItsEnd() {
        createTopic("a", 1, Map.of());
        List<SavedTable> backup = backUp();
        revise("a", 2);
        append(topic("a"), 1);
        restore(backup);
        revise("a", 2);
        assertThat(append(topic("a"), 1)).isEqualTo(1);
    }

    @Test
    void aTopicThatARestoreHasRemovedTakesItsProducersBack() {
        createTopic("a", 1, Map.of());
        commit(topic("a"), 0);
        List<SavedTable> backup = backUp();
        assertThat(createTopic("later", 1, Map.of()).definition().origin().replacesAnother())
                .isFalse();
        restore(backup);
        assertThat(createTopic("later", 1, Map.of()).definition().origin().replacesAnother())
                .isTrue();
    }
}
