package io.capstan.kafka.session;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.RequestFailure;
import io.capstan.core.Bytes;
import io.capstan.core.access.Privilege;
import io.capstan.core.request.Outcome;
import io.capstan.kafka.log.Batch;
import io.capstan.kafka.log.LogSteps;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Producer;
import io.capstan.kafka.program.Rejection;
import io.capstan.kafka.store.KafkaNode;
import io.capstan.kafka.store.Topic;
import io.capstan.kafka.transaction.Participant;
import io.capstan.kernel.memory.MemoryAccount;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// Serves `Produce`: checks each batch, has the coordinator confirm a transaction's, and appends
/// them. Every value of `acks` waits for the table's commit.
final class ProduceCall {
    /// From here on, a batch adds its partition to the transaction.
    private static final int FIRST_ENLISTING_VERSION = 12;

    private static final int FIRST_VERSION_WITH_ABORTABLE = 11;

    /// More is checked off the event loop.
    private static final int MAX_BYTES_ON_LOOP = 1 << 20;

    /// The batch for one partition.
    private static final class Part {
        final String name;
        final Batch given;
        final PartitionProduceResponse answer;
        @Nullable Topic topic;
        @Nullable Batch checked;
        long transaction;

        Part(String name, PartitionProduceData data) {
            this.name = name;
            ByteBuffer records =
                    data.records() instanceof MemoryRecords some
                            ? some.buffer()
                            : ByteBuffer.allocate(0);
            byte[] bytes = new byte[records.remaining()];
            records.get(bytes);
            given = new Batch(Bytes.wrap(bytes));
            answer = new PartitionProduceResponse().setIndex(data.index()).setBaseOffset(-1);
        }

        boolean reject(Rejection why) {
            checked = null;
            answer.setErrorCode(why.code().number()).setErrorMessage(why.getMessage());
            return false;
        }
    }

    private final Client client;
    private final KafkaNode shared;
    private final ProduceRequestData request;
    private final int version;
    private final MemoryAccount memory;

    /// Ends when the connection's earlier batches are in the node's queues.
    private final Promise<Nothing> earlier;

    ProduceCall(Client client, ProduceRequestData request, int version) {
        this.client = client;
        this.request = request;
        this.version = version;
        shared = client.shared;
        memory = shared.node().memory().openAccount();
        earlier = client.queued;
    }

    Promise<ProduceResponseData> run() {
        var answer = new ProduceResponseData();
        List<Part> parts = new ArrayList<>();
        for (TopicProduceData topic : request.topicData()) {
            List<Part> its =
                    topic.partitionData().stream()
                            .map(data -> new Part(topic.name(), data))
                            .toList();
            answer.responses()
                    .add(
                            new TopicProduceResponse()
                                    .setName(topic.name())
                                    .setPartitionResponses(
                                            its.stream().map(part -> part.answer).toList()));
            parts.addAll(its);
        }
        Promise<Nothing> queued = new Promise<>();
        client.queued = queued;
        // The cached topic may have an older config, which must not reject a batch.
        return check(parts, true)
                .then(_ ->
                        check(
                                parts.stream()
                                        .filter(part -> part.topic != null && part.checked == null)
                                        .toList(),
                                false))
                .then(_ ->
                        confirmTransaction(
                                parts.stream()
                                        .filter(part ->
                                                part.checked != null
                                                        && part.checked.isTransactional())
                                        .toList()))
                .together(earlier)
                .then(_ -> {
                    Promise<?> appended = Promise.all(parts, this::append);
                    queued.complete(Nothing.NOTHING);
                    return appended.map(_ -> answer);
                })
                .always(() -> queued.complete(Nothing.NOTHING))
                .always(memory::close);
    }

    private Promise<?> check(List<Part> parts, boolean mayUseCache) {
        if (parts.isEmpty()) return Promise.done();
        return Promise.all(
                        parts,
                        part ->
                                client.attempt(
                                        () -> open(part, mayUseCache),
                                        Code.NOT_LEADER_OR_FOLLOWER,
                                        part::reject))
                .then(_ -> {
                    var check = new BatchCheck(version, shared.node().loop().wallMillis(), memory);
                    Supplier<Boolean> work =
                            () -> {
                                parts.forEach(part -> check(part, check));
                                return true;
                            };
                    boolean isLong =
                            parts.stream().mapToLong(part -> part.given.bytes().length()).sum()
                                            > MAX_BYTES_ON_LOOP
                                    || parts.stream()
                                            .anyMatch(part ->
                                                    part.topic != null
                                                            && BatchCheck.needsCodec(
                                                                    part.given,
                                                                    part.topic.definition()));
                    // One connection occupies at most one of the node's threads.
                    return isLong
                            ? earlier.then(_ -> client.offload(work))
                            : Promise.of(work.get());
                });
    }

    private Promise<Boolean> open(Part part, boolean mayUseCache) {
        part.topic = null;
        Code.INVALID_REQUIRED_ACKS.unless(request.acks() >= -1 && request.acks() <= 1);
        client.requireOnTopic(Privilege.WRITE, part.name);
        int index = part.answer.index();
        return (mayUseCache
                        ? shared.topics().withPartition(part.name, index)
                        : shared.topics().latest(part.name, index))
                .map(topic -> {
                    shared.topics().requireReplicas(topic, index);
                    part.topic = topic;
                    return true;
                });
    }

    private static void check(Part part, BatchCheck check) {
        if (part.topic == null) return;
        try {
            part.checked = check.accept(part.given, part.topic.definition());
            part.answer.setErrorCode(Code.NONE.number()).setErrorMessage(null);
        } catch (Rejection rejection) {
            part.reject(rejection);
        }
    }

    private Promise<Boolean> confirmTransaction(List<Part> parts) {
        if (parts.isEmpty()) return Promise.of(true);
        Producer producer = parts.getFirst().given.producer();
        List<Participant> partitions =
                parts.stream()
                        .map(part -> new Participant(part.name, part.answer.index()))
                        .toList();
        return client.attempt(
                () -> {
                    Code.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.unless(
                            request.transactionalId() != null);
                    Code.INVALID_RECORD.unless(
                            parts.stream()
                                    .allMatch(part -> part.given.producer().equals(producer)));
                    return TransactionCalls.confirm(
                                    client,
                                    request.transactionalId(),
                                    producer,
                                    partitions,
                                    version >= FIRST_ENLISTING_VERSION)
                            .map(numbers -> {
                                for (int i = 0; i < parts.size(); i++) {
                                    parts.get(i).transaction = numbers.get(i);
                                    if (numbers.get(i) == 0)
                                        parts.get(i)
                                                .reject(
                                                        (version >= FIRST_VERSION_WITH_ABORTABLE
                                                                        ? Code.TRANSACTION_ABORTABLE
                                                                        : Code.INVALID_TXN_STATE)
                                                                .because(
                                                                        "the partition was not added to the transaction"));
                                }
                                return true;
                            });
                },
                // Only after this error does a producer look for another broker.
                Code.NOT_LEADER_OR_FOLLOWER,
                why -> {
                    Rejection told =
                            why.code() == Code.PRODUCER_FENCED
                                    ? Code.INVALID_PRODUCER_EPOCH.rejection()
                                    : why.code() == Code.CONCURRENT_TRANSACTIONS
                                                    || why.code()
                                                            == Code.COORDINATOR_LOAD_IN_PROGRESS
                                            ? Code.NOT_ENOUGH_REPLICAS.rejection()
                                            : why;
                    parts.forEach(part -> part.reject(told));
                    return false;
                });
    }

    private Promise<Boolean> append(Part part) {
        Topic topic = part.topic;
        Batch batch = part.checked;
        if (topic == null || batch == null) return Promise.of(false);
        if (client.hasFailedBatch)
            return Promise.of(
                    part.reject(
                            Code.NOT_LEADER_OR_FOLLOWER.because(
                                    "an earlier batch of the connection has failed")));
        return client.attempt(
                () ->
                        shared.appender()
                                .append(
                                        topic,
                                        part.answer.index(),
                                        client.user(),
                                        new LogSteps.Entry(batch, part.transaction))
                                .recover(
                                        RequestFailure.class,
                                        why -> {
                                            client.hasFailedBatch = true;
                                            // Producers take NOT_LEADER_OR_FOLLOWER to mean that
                                            // nothing was written.
                                            throw why.outcome()
                                                            instanceof
                                                            Outcome.Unknown(String reason)
                                                    ? Code.REQUEST_TIMED_OUT.because(reason)
                                                    : why;
                                        })
                                .recover(
                                        Rejection.class,
                                        why -> {
                                            // A restore has closed the partition. Once that is
                                            // open, it lets a later batch skip this one.
                                            client.hasFailedBatch |=
                                                    why.code() == Code.NOT_LEADER_OR_FOLLOWER;
                                            throw why;
                                        })
                                .map(appended -> {
                                    part.answer
                                            .setErrorCode(appended.code().number())
                                            .setBaseOffset(appended.offset())
                                            .setLogStartOffset(appended.start());
                                    if (batch.hasAppendTime())
                                        part.answer.setLogAppendTimeMs(appended.maxTimestamp());
                                    return true;
                                }),
                Code.NOT_LEADER_OR_FOLLOWER,
                part::reject);
    }
}
