package io.capstan.kafka.session;

import io.capstan.kafka.batch.Batches;
import io.capstan.kafka.log.Batch;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.store.TopicConfig;
import io.capstan.kafka.store.TopicDefinition;
import io.capstan.kernel.memory.MemoryAccount;
import io.capstan.serving.cluster.Cluster;
import java.util.BitSet;
import java.util.List;

/// Checks the batches of one `Produce` call, and gives them the form that their topics store. A
/// consumer that met a malformed batch could never pass it.
final class BatchCheck {
    private static final int ZSTD = 4;
    private static final int FIRST_VERSION_WITH_ZSTD = 7;

    /// In the order of their numbers in a batch.
    private static final List<String> CODECS =
            List.of("uncompressed", "gzip", "snappy", "lz4", "zstd");

    private final int version;
    private final long nowMillis;
    private final MemoryAccount memory;
    private long expandedBytes;

    /// `memory` is charged for the batches that get another compression.
    BatchCheck(int version, long nowMillis, MemoryAccount memory) {
        this.memory = memory;
        this.version = version;
        this.nowMillis = nowMillis;
    }

    /// Whether the check can take long, although the batch is short.
    static boolean needsCodec(Batch batch, TopicDefinition topic) {
        return batch.bytes().length() >= Batch.HEADER_BYTES
                && (batch.codec() != 0 || codecOf(topic) > 0);
    }

    /// -1 keeps the producer's.
    private static int codecOf(TopicDefinition topic) {
        return CODECS.indexOf(topic.text(TopicConfig.COMPRESSION_TYPE));
    }

    static boolean usesAppendTime(TopicDefinition topic) {
        return topic.text(TopicConfig.MESSAGE_TIMESTAMP_TYPE).equals("LogAppendTime");
    }

    Batch accept(Batch batch, TopicDefinition topic) {
        checkHeader(batch);
        requireFits(batch, topic);
        if (!batch.isIntact()) throw Code.CORRUPT_MESSAGE.because("the batch's checksum is wrong");
        long maxTimestamp = checkRecords(batch, topic);
        int codec = codecOf(topic);
        Batch stored = batch;
        if (codec >= 0 && codec != batch.codec()) {
            var all = new BitSet();
            all.set(0, batch.count());
            stored = Batches.retain(batch, all, codec);
            requireFits(stored, topic);
            if (!memory.tryTake(stored.bytes().length()))
                throw Code.NOT_ENOUGH_REPLICAS.because(Cluster.NO_MEMORY.message());
        }
        return stored.withMaxTimestamp(
                usesAppendTime(topic) ? nowMillis : maxTimestamp, usesAppendTime(topic));
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) throw Code.INVALID_RECORD.because(otherwise);
    }

    private void checkHeader(Batch batch) {
        require(
                batch.magic() == Batch.MAGIC
                        && batch.bytes().length() >= Batch.HEADER_BYTES
                        && batch.declaredBytes() == batch.bytes().length(),
                "a partition's records must be one whole batch of format 2");
        require(batch.codec() < CODECS.size(), "the batch has an unknown compression");
        Code.UNSUPPORTED_COMPRESSION_TYPE.unless(
                batch.codec() != ZSTD || version >= FIRST_VERSION_WITH_ZSTD);
        require(batch.declaredOffset() == 0, "the batch's base offset must be 0");
        require(
                batch.count() > 0 && batch.lastOffsetDelta() == batch.count() - 1,
                "the batch's offsets do not match its records");
        require(!batch.isMarker(), "only the cluster writes control records");
        require(
                batch.producer().id() < 0
                        ? !batch.isTransactional()
                        : batch.baseSequence() >= 0 && batch.producer().epoch() >= 0,
                "the batch lacks a producer id, epoch or sequence number");
    }

    private static void requireFits(Batch batch, TopicDefinition topic) {
        long limit = Math.min(topic.number(TopicConfig.MAX_MESSAGE_BYTES), Batch.MAX_BYTES);
        if (batch.bytes().length() > limit)
            throw Code.MESSAGE_TOO_LARGE.because(
                    "the batch has "
                            + batch.bytes().length()
                            + " bytes, and the topic takes "
                            + limit
                            + "; max.message.bytes raises that up to "
                            + Batch.MAX_BYTES);
    }

    /// Gives the greatest timestamp.
    private long checkRecords(Batch batch, TopicDefinition topic) {
        boolean needsKeys = topic.isCompacted();
        long before =
                usesAppendTime(topic)
                        ? Long.MAX_VALUE
                        : topic.number(TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS);
        long after =
                usesAppendTime(topic)
                        ? Long.MAX_VALUE
                        : topic.number(TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS);
        if (batch.hasAppendTime())
            throw Code.INVALID_TIMESTAMP.because("only the cluster sets the append time");
        int[] count = {0};
        long[] greatest = {-1};
        long allowed = Batches.MAX_EXPANDED_BYTES - expandedBytes;
        // A batch that fails may have expanded to the limit. Halving the rest bounds the work for
        // many of them.
        if (batch.codec() != 0) expandedBytes += allowed / 2;
        long size =
                Batches.visit(
                        batch,
                        allowed,
                        false,
                        record -> {
                            require(
                                    record.offsetDelta() == count[0]++,
                                    "the records' offsets are not consecutive");
                            require(
                                    record.hasKey() || !needsKeys,
                                    "a compacted topic takes no record without a key");
                            if (record.timestamp() != -1
                                    && (nowMillis - record.timestamp() > before
                                            || record.timestamp() - nowMillis > after))
                                throw Code.INVALID_TIMESTAMP.because(
                                        "the timestamp "
                                                + record.timestamp()
                                                + " is too far from the cluster's time "
                                                + nowMillis
                                                + "; see message.timestamp.after.max.ms and message.timestamp.before.max.ms");
                            greatest[0] = Math.max(greatest[0], record.timestamp());
                        });
        expandedBytes = Batches.MAX_EXPANDED_BYTES - allowed + size;
        return greatest[0];
    }
}
