package io.capstan.kafka.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.kafka.batch.Batches;
import io.capstan.kafka.batch.RecordSummary;
import io.capstan.kafka.log.Batch;
import io.capstan.kafka.log.CompactionSteps;
import io.capstan.kafka.log.LogQueries;
import io.capstan.kafka.log.StoredBatch;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Rejection;
import io.capstan.kernel.memory.MemoryAccount;
import io.capstan.serving.cluster.BackgroundJob;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// One pass over a partition of a compacted topic. It first notes the last offset of each key in
/// the dirty part. Then it reads the partition from its start, and removes the records that these
/// supersede, aborted records, markers and old tombstones.
///
/// It changes batches in the order of their offsets, and stops at the first failure. So a marker
/// goes only after its transaction's aborted records, and a tombstone only after the values that it
/// deletes.
final class Compaction {
    /// With more keys in the dirty part, the pass ends earlier, and leaves the rest to the next.
    private static final int MAX_KEYS = 200_000;

    /// A node that is short of memory still takes so many.
    private static final int MIN_KEYS = 2_000;

    private static final int BYTES_PER_KEY = 160;

    private final KafkaNode shared;
    private final BackgroundJob job;
    private final Topic topic;
    private final StepRunner.Place place;
    private final MemoryAccount memory;
    private final int maxKeys;

    /// By the digests of the keys. The loop and the thread that opens a page take turns with these
    /// fields.
    private final Map<Bytes, Long> lastOffsets = new LinkedHashMap<>();

    private CompactionSteps.Pass pass;
    private boolean keptTombstones;

    Compaction(
            KafkaNode shared,
            BackgroundJob job,
            Topic topic,
            int partition,
            CompactionSteps.Pass pass) {
        this.shared = shared;
        this.job = job;
        this.topic = topic;
        this.pass = pass;
        place = topic.place(partition, Optional.empty());
        memory = shared.node().memory().openAccount();
        int wanted = Math.clamp(pass.until() - pass.dirty(), MIN_KEYS, MAX_KEYS);
        maxKeys = memory.tryTake((long) wanted * BYTES_PER_KEY) ? wanted : MIN_KEYS;
        job.show("partition " + partition + " of " + topic.definition().name());
    }

    static Promise<Optional<CompactionSteps.Pass>> plan(
            KafkaNode shared, Topic topic, int partition) {
        TopicDefinition its = topic.definition();
        var plan =
                new CompactionSteps.Plan(
                        topic.incarnation(),
                        its.number(TopicConfig.SEGMENT_MS),
                        its.number(TopicConfig.SEGMENT_BYTES),
                        its.number(TopicConfig.MIN_COMPACTION_LAG_MS),
                        its.number(TopicConfig.MAX_COMPACTION_LAG_MS),
                        (int)
                                (1000
                                        * Double.parseDouble(
                                                its.text(TopicConfig.MIN_CLEANABLE_DIRTY_RATIO))),
                        its.number(TopicConfig.DELETE_RETENTION_MS));
        return shared.topics().run(topic, topic.place(partition, Optional.empty()), plan);
    }

    Promise<Nothing> run() {
        return forEachPage(pass.dirty(), page -> shared.node().loop().offload(() -> noteKeys(page)))
                .then(_ ->
                        forEachPage(
                                pass.start(),
                                page ->
                                        shared.node()
                                                .loop()
                                                .offload(() -> remaindersOf(page))
                                                .then(this::rewrite)))
                .then(_ ->
                        shared.topics()
                                .run(
                                        topic,
                                        place,
                                        new CompactionSteps.Finish(pass, keptTombstones)))
                .always(memory::close);
    }

    private Promise<Nothing> forEachPage(
            long from, Function<LogQueries.Page, Promise<Nothing>> work) {
        long[] position = {from};
        return Promise.until(() ->
                position[0] >= pass.until()
                        ? Promise.of(true)
                        : job.batch(() ->
                                read(position[0])
                                        .then(page -> {
                                            if (page.batches().isEmpty()) return Promise.of(true);
                                            position[0] = page.batches().getLast().lastOffset() + 1;
                                            job.advance(page.batches().size());
                                            return work.apply(page).map(_ -> false);
                                        })));
    }

    /// Retention may have moved the partition's start past the offset.
    private Promise<LogQueries.Page> read(long offset) {
        return shared.topics()
                .run(
                        topic,
                        place,
                        new LogQueries.Read(
                                topic.incarnation(), offset, true, LogQueries.MAX_READ_BYTES))
                .recover(
                        Rejection.class,
                        why ->
                                shared.topics()
                                        .run(
                                                topic,
                                                place,
                                                new LogQueries.Peek(topic.incarnation(), -1, true))
                                        .then(now ->
                                                now.bounds().start() > offset
                                                        ? read(now.bounds().start())
                                                        : Promise.failed(why)));
    }

    private Nothing noteKeys(LogQueries.Page page) {
        BitSet isData = page.committed();
        for (int i = isData.nextSetBit(0); i >= 0; i = isData.nextSetBit(i + 1)) {
            StoredBatch stored = page.batches().get(i);
            if (stored.baseOffset() < pass.until())
                Batches.visit(
                        stored.batch(),
                        Batches.MAX_EXPANDED_BYTES,
                        true,
                        record -> noteKey(record, stored.baseOffset() + record.offsetDelta()));
        }
        return Nothing.NOTHING;
    }

    private void noteKey(RecordSummary record, long offset) {
        if (offset < pass.dirty() || offset >= pass.until() || !record.hasKey()) return;
        if (lastOffsets.size() < maxKeys || lastOffsets.containsKey(record.keyDigest()))
            lastOffsets.put(record.keyDigest(), offset);
        else pass = pass.endingAt(offset);
    }

    private List<CompactionSteps.Remainder> remaindersOf(LogQueries.Page page) {
        BitSet isData = page.committed();
        List<CompactionSteps.Remainder> remainders = new ArrayList<>();
        for (int i = 0;
                i < page.batches().size() && page.batches().get(i).baseOffset() < pass.until();
                i++) {
            StoredBatch stored = page.batches().get(i);
            Batch batch = stored.batch();
            BitSet kept = isData.get(i) ? keptIn(stored) : new BitSet();
            if (kept.cardinality() < batch.count())
                remainders.add(
                        new CompactionSteps.Remainder(
                                stored.lastOffset(),
                                batch.count(),
                                kept.isEmpty()
                                        ? Optional.empty()
                                        : Optional.of(Batches.retain(batch, kept, batch.codec()))));
        }
        return remainders;
    }

    /// A record without a key is from before the topic was compacted, and stays.
    private BitSet keptIn(StoredBatch stored) {
        var kept = new BitSet();
        int[] position = {0};
        Batches.visit(
                stored.batch(),
                Batches.MAX_EXPANDED_BYTES,
                true,
                record -> {
                    long offset = stored.baseOffset() + record.offsetDelta();
                    boolean isTombstone = record.hasKey() && !record.hasValue();
                    boolean stays =
                            lastOffsets.getOrDefault(record.keyDigest(), offset) <= offset
                                    && !(isTombstone && offset < pass.expiredTombstones());
                    keptTombstones |= stays && isTombstone;
                    kept.set(position[0]++, stays);
                });
        return kept;
    }

    private Promise<Nothing> rewrite(List<CompactionSteps.Remainder> remainders) {
        if (remainders.isEmpty()) return Promise.done();
        return shared.topics()
                .run(topic, place, new CompactionSteps.Rewrite(pass, remainders))
                .map(isUnchanged -> {
                    Code.OPERATION_NOT_ATTEMPTED.unless(isUnchanged);
                    return Nothing.NOTHING;
                });
    }
}
