package io.capstan.kafka.session;

import io.capstan.client.Promise;
import io.capstan.core.access.Privilege;
import io.capstan.kafka.group.MemberName;
import io.capstan.kafka.group.Offset;
import io.capstan.kafka.group.OffsetSteps;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Producer;
import io.capstan.kafka.program.Rejection;
import io.capstan.kafka.store.TopicDefinition;
import io.capstan.kafka.transaction.Participant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.jspecify.annotations.Nullable;

/// Serves the calls on a group's offsets: `OffsetCommit`, `TxnOffsetCommit`, `OffsetFetch` and
/// `OffsetDelete`.
///
/// They read the latest definitions of their topics. With a cached one, an offset could get the
/// incarnation of a deleted topic, and so be lost.
record OffsetCalls(Client client, int version) {
    /// From here on, `TxnOffsetCommit` adds its group to the transaction.
    private static final int FIRST_ENLISTING_VERSION = 5;

    private static final int FIRST_VERSION_WITH_ABORTABLE = 4;
    private static final int FIRST_FETCH_WITH_OWN_ERROR = 2;

    /// One partition of a request. `answer` takes its error.
    private record Part(
            String topic,
            int partition,
            long offset,
            int leaderEpoch,
            @Nullable String metadata,
            Consumer<Short> answer) {}

    private record Accepted(Offset offset, Consumer<Short> answer) {}

    /// The active ones among these topics, by name.
    private Promise<Map<String, TopicDefinition>> find(Stream<String> names) {
        Map<String, TopicDefinition> found = new TreeMap<>();
        return Promise.all(names.distinct().toList(), client.shared.topics()::findActive)
                .map(all -> {
                    all.forEach(each -> each.ifPresent(topic -> found.put(topic.name(), topic)));
                    return found;
                });
    }

    /// Rejects the parts that are wrong by themselves, and runs `step` for the others. If that
    /// fails, they get its error.
    private Promise<Code> withAccepted(
            String group, List<Part> parts, Function<List<Accepted>, Promise<?>> step) {
        List<Part> open = new ArrayList<>(parts);
        return client.coordinate(
                () -> {
                    client.requireGroup(group);
                    return find(parts.stream().map(Part::topic))
                            .then(topics -> {
                                List<Accepted> accepted = new ArrayList<>();
                                open.clear();
                                for (Part part : parts)
                                    try {
                                        accepted.add(
                                                new Accepted(offsetOf(part, topics), part.answer));
                                        open.add(part);
                                    } catch (Rejection why) {
                                        part.answer.accept(why.code().number());
                                    }
                                return step.apply(accepted).map(_ -> Code.NONE);
                            });
                },
                code -> {
                    open.forEach(part -> part.answer.accept(code.number()));
                    return code;
                });
    }

    private Offset offsetOf(Part part, Map<String, TopicDefinition> topics) {
        client.requireOnTopic(Privilege.READ, part.topic);
        TopicDefinition topic = topics.get(part.topic);
        if (topic == null || part.partition < 0 || part.partition >= topic.partitions())
            throw Code.UNKNOWN_TOPIC_OR_PARTITION.rejection();
        String metadata = Objects.requireNonNullElse(part.metadata, "");
        Code.OFFSET_METADATA_TOO_LARGE.unless(metadata.length() <= Offset.MAX_METADATA_LENGTH);
        return new Offset(
                part.topic,
                part.partition,
                topic.incarnation(),
                part.offset,
                part.leaderEpoch,
                metadata);
    }

    private Promise<?> commit(
            String group,
            MemberName name,
            int generation,
            long producerId,
            long transaction,
            List<Accepted> accepted) {
        if (accepted.isEmpty()) return Promise.done();
        return client.shared
                .coordinators()
                .run(
                        group,
                        new OffsetSteps.Commit(
                                group,
                                name,
                                generation,
                                producerId,
                                transaction,
                                accepted.stream().map(Accepted::offset).toList()));
    }

    Promise<OffsetCommitResponseData> commit(OffsetCommitRequestData request) {
        var answer = new OffsetCommitResponseData();
        List<Part> parts = new ArrayList<>();
        for (OffsetCommitRequestTopic topic : request.topics()) {
            answer.topics().add(new OffsetCommitResponseTopic().setName(topic.name()));
            for (OffsetCommitRequestPartition each : topic.partitions()) {
                var result =
                        new OffsetCommitResponsePartition()
                                .setPartitionIndex(each.partitionIndex());
                answer.topics().getLast().partitions().add(result);
                parts.add(
                        new Part(
                                topic.name(),
                                each.partitionIndex(),
                                each.committedOffset(),
                                each.committedLeaderEpoch(),
                                each.committedMetadata(),
                                result::setErrorCode));
            }
        }
        return withAccepted(
                        request.groupId(),
                        parts,
                        accepted ->
                                commit(
                                        request.groupId(),
                                        MemberCalls.nameOf(
                                                request.memberId(), request.groupInstanceId()),
                                        request.generationIdOrMemberEpoch(),
                                        -1,
                                        0,
                                        accepted))
                .map(_ -> answer);
    }

    Promise<TxnOffsetCommitResponseData> commitInTransaction(TxnOffsetCommitRequestData request) {
        var answer = new TxnOffsetCommitResponseData();
        List<Part> parts = new ArrayList<>();
        for (TxnOffsetCommitRequestTopic topic : request.topics()) {
            answer.topics().add(new TxnOffsetCommitResponseTopic().setName(topic.name()));
            for (TxnOffsetCommitRequestPartition each : topic.partitions()) {
                var result =
                        new TxnOffsetCommitResponsePartition()
                                .setPartitionIndex(each.partitionIndex());
                answer.topics().getLast().partitions().add(result);
                parts.add(
                        new Part(
                                topic.name(),
                                each.partitionIndex(),
                                each.committedOffset(),
                                each.committedLeaderEpoch(),
                                each.committedMetadata(),
                                result::setErrorCode));
            }
        }
        var producer = new Producer(request.producerId(), request.producerEpoch());
        return withAccepted(
                        request.groupId(),
                        parts,
                        accepted ->
                                accepted.isEmpty()
                                        ? Promise.done()
                                        : TransactionCalls.confirm(
                                                        client,
                                                        request.transactionalId(),
                                                        producer,
                                                        List.of(
                                                                Participant.group(
                                                                        request.groupId())),
                                                        version >= FIRST_ENLISTING_VERSION)
                                                .recover(
                                                        Rejection.class,
                                                        why ->
                                                                Promise.failed(
                                                                        why.code()
                                                                                        == Code
                                                                                                .PRODUCER_FENCED
                                                                                ? Code
                                                                                        .INVALID_PRODUCER_EPOCH
                                                                                        .rejection()
                                                                                : why.code()
                                                                                                == Code
                                                                                                        .CONCURRENT_TRANSACTIONS
                                                                                        ? Code
                                                                                                .COORDINATOR_LOAD_IN_PROGRESS
                                                                                                .rejection()
                                                                                        : why))
                                                .then(numbers -> {
                                                    (version >= FIRST_VERSION_WITH_ABORTABLE
                                                                    ? Code.TRANSACTION_ABORTABLE
                                                                    : Code.INVALID_TXN_STATE)
                                                            .unless(numbers.getFirst() != 0);
                                                    return commit(
                                                            request.groupId(),
                                                            MemberCalls.nameOf(
                                                                    request.memberId(),
                                                                    request.groupInstanceId()),
                                                            request.generationIdOrMemberEpoch(),
                                                            producer.id(),
                                                            numbers.getFirst(),
                                                            accepted);
                                                }))
                .map(_ -> answer);
    }

    Promise<OffsetDeleteResponseData> delete(OffsetDeleteRequestData request) {
        var answer = new OffsetDeleteResponseData();
        List<Part> parts = new ArrayList<>();
        for (OffsetDeleteRequestTopic topic : request.topics()) {
            var results = new OffsetDeleteResponseTopic().setName(topic.name());
            answer.topics().add(results);
            for (OffsetDeleteRequestPartition each : topic.partitions()) {
                var result =
                        new OffsetDeleteResponsePartition()
                                .setPartitionIndex(each.partitionIndex());
                results.partitions().add(result);
                parts.add(
                        new Part(
                                topic.name(),
                                each.partitionIndex(),
                                -1,
                                -1,
                                "",
                                result::setErrorCode));
            }
        }
        String group = request.groupId();
        return withAccepted(
                        group,
                        parts,
                        accepted ->
                                client.shared
                                        .coordinators()
                                        .run(
                                                group,
                                                new OffsetSteps.DeleteOffsets(
                                                        group,
                                                        accepted.stream()
                                                                .map(each ->
                                                                        OffsetSteps.TopicPartition
                                                                                .of(each.offset))
                                                                .toList()))
                                        .map(read -> {
                                            for (Accepted each : accepted)
                                                if (read.contains(each.offset.topic()))
                                                    each.answer.accept(
                                                            Code.GROUP_SUBSCRIBED_TO_TOPIC
                                                                    .number());
                                            return true;
                                        }))
                .map(code ->
                        code == Code.NONE
                                ? answer
                                : new OffsetDeleteResponseData().setErrorCode(code.number()));
    }

    Promise<OffsetFetchResponseData> fetch(OffsetFetchRequestData request) {
        String group = request.groupId();
        Optional<List<OffsetSteps.TopicPartition>> asked =
                Optional.ofNullable(request.topics())
                        .map(topics ->
                                topics.stream()
                                        .flatMap(topic ->
                                                topic.partitionIndexes().stream()
                                                        .map(index ->
                                                                new OffsetSteps.TopicPartition(
                                                                        topic.name(), index)))
                                        .toList());
        return client.attempt(
                () -> {
                    client.requireGroup(group);
                    var read =
                            new OffsetSteps.ReadOffsets(
                                    group,
                                    asked.map(all ->
                                            all.stream()
                                                    .filter(each ->
                                                            TopicDefinition.isValidName(
                                                                    each.topic()))
                                                    .toList()));
                    return client.shared
                            .coordinators()
                            .run(group, read)
                            .then(offsets ->
                                    find(offsets.committed().stream().map(Offset::topic))
                                            .map(topics -> {
                                                offsets.suspects()
                                                        .forEach(suspect ->
                                                                client.shared
                                                                        .orphans()
                                                                        .report(group, suspect));
                                                Map<OffsetSteps.TopicPartition, Offset> current =
                                                        new LinkedHashMap<>();
                                                for (Offset each : offsets.committed()) {
                                                    TopicDefinition topic =
                                                            topics.get(each.topic());
                                                    if (topic != null
                                                            && topic.incarnation()
                                                                    == each.incarnation()
                                                            && client.sees(each.topic()))
                                                        current.put(
                                                                OffsetSteps.TopicPartition.of(each),
                                                                each);
                                                }
                                                Set<OffsetSteps.TopicPartition> unstable =
                                                        new LinkedHashSet<>(
                                                                request.requireStable()
                                                                        ? offsets.pending()
                                                                        : List.of());
                                                return show(
                                                        asked.orElse(List.copyOf(current.keySet())),
                                                        current,
                                                        each ->
                                                                !client.sees(each.topic())
                                                                        ? Code
                                                                                .TOPIC_AUTHORIZATION_FAILED
                                                                        : unstable.contains(each)
                                                                                ? Code
                                                                                        .UNSTABLE_OFFSET_COMMIT
                                                                                : Code.NONE);
                                            }));
                },
                // In this call, aiokafka takes COORDINATOR_NOT_AVAILABLE for fatal.
                Code.NOT_COORDINATOR,
                why ->
                        version >= FIRST_FETCH_WITH_OWN_ERROR
                                ? new OffsetFetchResponseData().setErrorCode(why.code().number())
                                : show(
                                        asked.orElse(List.of()),
                                        new LinkedHashMap<>(),
                                        _ -> why.code()));
    }

    private static OffsetFetchResponseData show(
            List<OffsetSteps.TopicPartition> partitions,
            Map<OffsetSteps.TopicPartition, Offset> offsets,
            Function<OffsetSteps.TopicPartition, Code> errors) {
        var answer = new OffsetFetchResponseData();
        for (OffsetSteps.TopicPartition each : partitions) {
            if (answer.topics().isEmpty() || !answer.topics().getLast().name().equals(each.topic()))
                answer.topics().add(new OffsetFetchResponseTopic().setName(each.topic()));
            Code code = errors.apply(each);
            var result =
                    new OffsetFetchResponsePartition()
                            .setPartitionIndex(each.partition())
                            .setErrorCode(code.number())
                            .setCommittedOffset(-1);
            Offset found = offsets.get(each);
            if (code == Code.NONE && found != null)
                result.setCommittedOffset(found.offset())
                        .setCommittedLeaderEpoch(found.leaderEpoch())
                        .setMetadata(found.metadata());
            answer.topics().getLast().partitions().add(result);
        }
        return answer;
    }
}
