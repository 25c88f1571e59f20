package io.capstan.kafka.session;

import io.capstan.client.Promise;
import io.capstan.core.access.Privilege;
import io.capstan.core.consistency.Consistency;
import io.capstan.kafka.log.LogQueries;
import io.capstan.kafka.log.StoredBatch;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Rejection;
import io.capstan.kafka.store.KafkaNode;
import io.capstan.kafka.store.StepRunner;
import io.capstan.kafka.store.Topic;
import io.capstan.kernel.memory.MemoryAccount;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// Serves `Fetch`. It asks each partition how much it has, waits until that is enough, divides the
/// answer's room among the partitions, and only then reads records.
///
/// It reads at the level of the topic's table. But a consumer that hears `OFFSET_OUT_OF_RANGE`
/// skips or repeats records, so only the latest state may say that.
///
/// A partition that is unavailable does not hold up the others. Nor does its error end the wait for
/// their records, since consumers would ask again without a pause.
final class FetchCall {
    /// An answer has no more, unless its first batch has.
    private static final int MAX_BYTES = 8 << 20;

    /// The records exist as the shard's output, and twice in the answer.
    private static final int COPIES = 3;

    /// Some clients that stop at this version of `Fetch` show control records.
    private static final int OLDEST_VERSION = 4;

    private static final Duration MAX_WAIT = Duration.ofSeconds(30);
    private static final Duration MEMORY_PAUSE = Duration.ofMillis(100);

    /// A partition that takes longer to answer is left out, if another has answered.
    private static final Duration MAX_PEEK = Duration.ofSeconds(2);

    /// One partition of the request.
    private static final class Part {
        final String name;
        final FetchRequestData.FetchPartition asked;
        final FetchResponseData.PartitionData answer;

        /// Null before the partition is asked, after it has grown, and after an error.
        @Nullable Seen seen;

        /// It is not asked again, and a late answer is ignored.
        boolean isUnavailable;

        /// No replica needs to confirm that, since a partition's start only rises.
        boolean isBeforeStart;

        int allowedBytes;

        Part(String name, FetchRequestData.FetchPartition asked) {
            this.name = name;
            this.asked = asked;
            answer =
                    new FetchResponseData.PartitionData()
                            .setPartitionIndex(asked.partition())
                            .setHighWatermark(-1)
                            .setAbortedTransactions(null)
                            .setRecords(MemoryRecords.EMPTY);
        }

        boolean reject(Rejection why) {
            seen = null;
            if (isUnavailable) return false;
            isUnavailable = why.code() == Code.NOT_LEADER_OR_FOLLOWER;
            answer.setErrorCode(why.code().number())
                    .setHighWatermark(-1)
                    .setLastStableOffset(-1)
                    .setLogStartOffset(-1)
                    .setAbortedTransactions(null);
            return false;
        }

        void show(LogQueries.Bounds bounds) {
            answer.setLogStartOffset(bounds.start())
                    .setLastStableOffset(bounds.stable())
                    .setHighWatermark(bounds.end());
        }
    }

    private record Seen(Topic topic, StepRunner.Place place, LogQueries.Backlog backlog) {}

    private final Client client;
    private final KafkaNode shared;
    private final FetchRequestData request;
    private final int version;
    private final boolean onlyCommitted;
    private final List<Part> parts = new ArrayList<>();

    FetchCall(Client client, FetchRequestData request, int version) {
        this.client = client;
        this.request = request;
        this.version = version;
        shared = client.shared;
        onlyCommitted = request.isolationLevel() != 0;
    }

    Promise<FetchResponseData> run() {
        var answer = new FetchResponseData();
        if (request.sessionEpoch() != 0 && request.sessionEpoch() != -1)
            return Promise.of(answer.setErrorCode(Code.FETCH_SESSION_ID_NOT_FOUND.number()));
        for (FetchRequestData.FetchTopic topic : request.topics()) {
            List<Part> its =
                    topic.partitions().stream()
                            .map(asked -> new Part(topic.topic(), asked))
                            .toList();
            answer.responses()
                    .add(
                            new FetchableTopicResponse()
                                    .setTopic(topic.topic())
                                    .setPartitions(its.stream().map(part -> part.answer).toList()));
            parts.addAll(its);
        }
        long untilNanos =
                shared.node().loop().monotonicNanos()
                        + Duration.ofMillis(Math.min(request.maxWaitMs(), MAX_WAIT.toMillis()))
                                .toNanos();
        return Promise.until(() ->
                        peekAll()
                                .then(_ -> {
                                    long leftNanos =
                                            untilNanos - shared.node().loop().monotonicNanos();
                                    return leftNanos <= 0 || hasEnough()
                                            ? Promise.of(true)
                                            : client.await(
                                                            Duration.ofNanos(leftNanos),
                                                            this::listen)
                                                    .map(isWoken -> !isWoken);
                                }))
                .then(_ -> read().map(_ -> answer));
    }

    private List<Part> unseen() {
        return parts.stream().filter(part -> part.seen == null && !part.isUnavailable).toList();
    }

    private Promise<Boolean> peekAll() {
        Promise<Boolean> ended = new Promise<>();
        Runnable leaveOutSlow =
                () -> {
                    if (parts.stream().allMatch(part -> part.seen == null)) return;
                    for (Part part : unseen())
                        if (part.answer.errorCode() == 0)
                            part.reject(Code.NOT_LEADER_OR_FOLLOWER.rejection());
                    ended.complete(true);
                };
        Runnable cancelTimer = shared.node().loop().schedule(MAX_PEEK, leaveOutSlow);
        Promise.all(unseen(), this::peek).whenDone(_ -> ended.complete(true), ended::fail);
        return ended.always(cancelTimer);
    }

    private Promise<Boolean> peek(Part part) {
        return client.attempt(
                () -> {
                    client.requireOnTopic(Privilege.READ, part.name);
                    return shared.topics()
                            .withPartition(part.name, part.asked.partition())
                            .then(topic -> {
                                Consistency level = levelOf(topic, part.asked.partition());
                                return peek(part, topic, level)
                                        .recover(
                                                Rejection.class,
                                                why ->
                                                        level instanceof Consistency.Linearizable
                                                                        || part.isBeforeStart
                                                                ? Promise.failed(why)
                                                                : peek(
                                                                        part,
                                                                        topic,
                                                                        Consistency.LINEARIZABLE));
                            });
                },
                Code.NOT_LEADER_OR_FOLLOWER,
                part::reject);
    }

    private Consistency levelOf(Topic topic, int partition) {
        Consistency declared = topic.table().policy().consistency();
        return declared instanceof Consistency.Linearizable
                ? shared.topics().latestLevel(topic, partition)
                : declared;
    }

    private Promise<Boolean> peek(Part part, Topic topic, Consistency level) {
        if (level instanceof Consistency.Linearizable)
            shared.topics().requireReplicas(topic, part.asked.partition());
        StepRunner.Place place =
                topic.place(part.asked.partition(), Optional.of(client.user()), level);
        return shared.topics()
                .run(
                        topic,
                        place,
                        new LogQueries.Peek(
                                topic.incarnation(), part.asked.fetchOffset(), onlyCommitted))
                .map(backlog -> {
                    if (part.isUnavailable) return false;
                    backlog.suspect()
                            .ifPresent(suspect ->
                                    shared.orphans()
                                            .report(topic, part.asked.partition(), suspect));
                    part.isBeforeStart = part.asked.fetchOffset() < backlog.bounds().start();
                    Code.OFFSET_OUT_OF_RANGE.unless(
                            backlog.bounds().contain(part.asked.fetchOffset()));
                    part.seen = new Seen(topic, place, backlog);
                    part.show(backlog.bounds());
                    if (onlyCommitted) part.answer.setAbortedTransactions(List.of());
                    return true;
                });
    }

    /// Any other error than that of an unavailable partition is answered at once.
    private boolean hasEnough() {
        long bytes = 0;
        for (Part part : parts) if (part.seen != null) bytes += part.seen.backlog.bytes();
        return parts.isEmpty() || !unseen().isEmpty() || bytes >= request.minBytes();
    }

    private Runnable listen(Runnable wake) {
        List<Runnable> endings = new ArrayList<>();
        for (Part part : parts) {
            Seen seen = part.seen;
            if (seen == null) continue;
            var more =
                    new LogQueries.AwaitMore(
                            seen.topic.incarnation(),
                            seen.backlog.bounds().visibleEnd(onlyCommitted),
                            onlyCommitted);
            endings.add(
                    shared.steps()
                            .await(
                                    seen.place,
                                    more,
                                    () -> {
                                        part.seen = null;
                                        wake.run();
                                    }));
        }
        return () -> endings.forEach(Runnable::run);
    }

    /// As in Kafka, the first batch comes whole even if it exceeds the limits, so that no consumer
    /// is stuck.
    private Promise<?> read() {
        long total = 0;
        for (Part part : parts) {
            if (part.seen == null) continue;
            LogQueries.Backlog backlog = part.seen.backlog;
            long room =
                    Math.min(
                            Math.min(request.maxBytes(), MAX_BYTES) - total,
                            part.asked.partitionMaxBytes());
            if (backlog.firstBatchBytes() == 0 || (backlog.firstBatchBytes() > room && total > 0))
                continue;
            part.allowedBytes =
                    (int)
                            Math.max(
                                    backlog.firstBatchBytes(),
                                    Math.min(
                                            Math.min(room, backlog.bytes()),
                                            LogQueries.MAX_READ_BYTES));
            total += part.allowedBytes;
        }
        if (total == 0) return Promise.done();
        MemoryAccount memory = shared.node().memory().openAccount();
        if (!memory.tryTake(COPIES * total)) return shared.node().loop().pause(MEMORY_PAUSE);
        return Promise.all(
                        parts.stream().filter(part -> part.allowedBytes > 0).toList(), this::read)
                .always(memory::close);
    }

    private Promise<Boolean> read(Part part) {
        Seen seen = Objects.requireNonNull(part.seen);
        var read =
                new LogQueries.Read(
                        seen.topic.incarnation(),
                        part.asked.fetchOffset(),
                        onlyCommitted,
                        part.allowedBytes);
        // After a rejection the answer has no records, and the next call finds out why.
        return client.attempt(
                () ->
                        shared.topics()
                                .run(seen.topic, seen.place, read)
                                .map(page -> show(part, page))
                                .recover(Rejection.class, _ -> Promise.of(false)),
                Code.NOT_LEADER_OR_FOLLOWER,
                part::reject);
    }

    private boolean show(Part part, LogQueries.Page page) {
        List<StoredBatch> batches =
                version == OLDEST_VERSION
                        ? page.withHiddenFiller(part.asked.fetchOffset())
                        : page.batches();
        ByteBuffer records =
                ByteBuffer.allocate(
                        batches.stream().mapToInt(each -> each.batch().bytes().length()).sum());
        for (StoredBatch each : batches) each.batch().writeAt(each.baseOffset(), records);
        part.show(page.bounds());
        part.answer.setRecords(MemoryRecords.readableRecords(records.flip()));
        if (onlyCommitted)
            part.answer.setAbortedTransactions(
                    page.abortedInOrder().stream()
                            .map(each ->
                                    new FetchResponseData.AbortedTransaction()
                                            .setProducerId(each.batch().producer().id())
                                            .setFirstOffset(each.baseOffset()))
                            .toList());
        return true;
    }
}
