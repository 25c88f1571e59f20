package io.capstan.kafka.session;

import io.capstan.client.Promise;
import io.capstan.core.access.Privilege;
import io.capstan.core.consistency.Consistency;
import io.capstan.kafka.batch.Batches;
import io.capstan.kafka.log.LogQueries;
import io.capstan.kafka.log.LogSteps;
import io.capstan.kafka.log.StoredBatch;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Rejection;
import io.capstan.kafka.program.Step;
import io.capstan.kafka.store.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;

/// Serves `ListOffsets` and `DeleteRecords`.
record PartitionCalls(Client client, int version) {
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long GREATEST_TIMESTAMP = -3;
    private static final int FIRST_VERSION_WITH_GREATEST = 7;

    private record Found(long offset, long timestamp) {
        static final Found NOTHING = new Found(-1, -1);
    }

    private <R> Promise<R> run(Topic topic, int partition, Step<R> step) {
        client.shared.topics().requireReplicas(topic, partition);
        return client.shared
                .topics()
                .run(topic, topic.place(partition, Optional.of(client.user())), step);
    }

    private <R> Promise<R> query(Topic topic, int partition, Step<R> step) {
        Consistency level = client.shared.topics().latestLevel(topic, partition);
        return client.shared
                .topics()
                .run(topic, topic.place(partition, Optional.of(client.user()), level), step);
    }

    Promise<ListOffsetsResponseData> listOffsets(ListOffsetsRequestData request) {
        var answer = new ListOffsetsResponseData();
        List<Supplier<Promise<ListOffsetsPartitionResponse>>> bounds = new ArrayList<>();
        List<Supplier<Promise<ListOffsetsPartitionResponse>>> searches = new ArrayList<>();
        for (ListOffsetsTopic topic : request.topics()) {
            answer.topics().add(new ListOffsetsTopicResponse().setName(topic.name()));
            for (ListOffsetsPartition asked : topic.partitions()) {
                var result =
                        new ListOffsetsPartitionResponse()
                                .setPartitionIndex(asked.partitionIndex());
                answer.topics().getLast().partitions().add(result);
                (asked.timestamp() == LATEST || asked.timestamp() == EARLIEST ? bounds : searches)
                        .add(() ->
                                listOffset(
                                        topic.name(),
                                        asked,
                                        request.isolationLevel() != 0,
                                        result));
            }
        }
        // A search holds a whole batch in memory.
        return Promise.all(bounds, Supplier::get)
                .together(TopicCalls.inTurns(searches, Supplier::get))
                .map(_ -> answer);
    }

    private Promise<ListOffsetsPartitionResponse> listOffset(
            String name,
            ListOffsetsPartition asked,
            boolean onlyCommitted,
            ListOffsetsPartitionResponse answer) {
        return client.attempt(
                () -> {
                    client.requireSees(name);
                    Code.UNSUPPORTED_VERSION.unless(
                            asked.timestamp()
                                    >= (version >= FIRST_VERSION_WITH_GREATEST
                                            ? GREATEST_TIMESTAMP
                                            : EARLIEST));
                    return client.shared
                            .topics()
                            .withPartition(name, asked.partitionIndex())
                            .then(topic ->
                                    find(
                                            topic,
                                            asked.partitionIndex(),
                                            asked.timestamp(),
                                            onlyCommitted))
                            .map(found ->
                                    answer.setOffset(found.offset).setTimestamp(found.timestamp));
                },
                Code.NOT_LEADER_OR_FOLLOWER,
                why -> answer.setErrorCode(why.code().number()));
    }

    private Promise<Found> find(Topic topic, int partition, long wanted, boolean onlyCommitted) {
        if (wanted == LATEST || wanted == EARLIEST)
            return query(
                            topic,
                            partition,
                            new LogQueries.Peek(topic.incarnation(), -1, onlyCommitted))
                    .map(seen -> {
                        seen.suspect()
                                .ifPresent(suspect ->
                                        client.shared.orphans().report(topic, partition, suspect));
                        return new Found(
                                wanted == LATEST
                                        ? seen.bounds().visibleEnd(onlyCommitted)
                                        : seen.bounds().start(),
                                -1);
                    });
        if (wanted == GREATEST_TIMESTAMP)
            return query(topic, partition, new LogQueries.MaxTimestamp(topic.incarnation()))
                    .then(greatest ->
                            greatest < 0
                                    ? Promise.of(Found.NOTHING)
                                    : find(topic, partition, greatest, onlyCommitted));
        // The record that gave a batch its timestamp may have been deleted, so the search can go
        // on.
        long[] from = {0};
        return Promise.repeat(() ->
                query(
                                topic,
                                partition,
                                new LogQueries.FindTime(
                                        topic.incarnation(), wanted, from[0], onlyCommitted))
                        .then(last -> {
                            if (last.isEmpty()) return Promise.of(Optional.of(Found.NOTHING));
                            from[0] = last.get() + 1;
                            return query(
                                            topic,
                                            partition,
                                            new LogQueries.Read(
                                                    topic.incarnation(), last.get(), false, 0))
                                    .then(page ->
                                            client.offload(() -> firstIn(page, last.get(), wanted)))
                                    .recover(
                                            Rejection.class,
                                            why ->
                                                    why.code() == Code.OFFSET_OUT_OF_RANGE
                                                            ? Promise.of(Optional.empty())
                                                            : Promise.failed(why));
                        }));
    }

    private static Optional<Found> firstIn(LogQueries.Page page, long lastOffset, long timestamp) {
        List<Found> found = new ArrayList<>(1);
        for (StoredBatch stored : page.batches())
            if (stored.lastOffset() == lastOffset)
                Batches.visit(
                        stored.batch(),
                        Batches.MAX_EXPANDED_BYTES,
                        false,
                        record -> {
                            long offset = stored.baseOffset() + record.offsetDelta();
                            if (found.isEmpty()
                                    && offset >= page.bounds().start()
                                    && record.timestamp() >= timestamp)
                                found.add(new Found(offset, record.timestamp()));
                        });
        return found.stream().findFirst();
    }

    Promise<DeleteRecordsResponseData> deleteRecords(DeleteRecordsRequestData request) {
        return Promise.all(
                        request.topics(),
                        topic ->
                                Promise.all(topic.partitions(), asked -> trim(topic.name(), asked))
                                        .map(partitions -> {
                                            var result =
                                                    new DeleteRecordsTopicResult()
                                                            .setName(topic.name());
                                            result.partitions().addAll(partitions);
                                            return result;
                                        }))
                .map(topics -> {
                    var answer = new DeleteRecordsResponseData();
                    answer.topics().addAll(topics);
                    return answer;
                });
    }

    private Promise<DeleteRecordsPartitionResult> trim(String name, DeleteRecordsPartition asked) {
        var answer = new DeleteRecordsPartitionResult().setPartitionIndex(asked.partitionIndex());
        return client.attempt(
                () -> {
                    client.requireOnTopic(Privilege.ADMINISTER, name);
                    return client.shared
                            .topics()
                            .latest(name, asked.partitionIndex())
                            .then(topic -> {
                                Code.POLICY_VIOLATION.unless(
                                        topic.definition().deletesOldRecords()
                                                || !topic.definition().isCompacted());
                                return run(
                                                topic,
                                                asked.partitionIndex(),
                                                new LogSteps.Trim(
                                                        topic.incarnation(), asked.offset()))
                                        .map(answer::setLowWatermark);
                            });
                },
                Code.NOT_LEADER_OR_FOLLOWER,
                why -> answer.setErrorCode(why.code().number()).setLowWatermark(-1));
    }
}
