package io.capstan.kafka.log;

import io.capstan.core.Bytes;
import io.capstan.kafka.program.Marker;
import io.capstan.kafka.program.Producer;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The header of a batch of records in Kafka's format 2, which is all that a partition reads of it.
/// The stored bytes lack the offset, since the producer cannot know it.
public record Batch(Bytes bytes) {
    public static final int HEADER_BYTES = 61;

    /// A call of a shard program has room for one such batch.
    public static final int MAX_BYTES = 3 << 20;

    public static final int MAGIC = 2;

    private static final int LENGTH = 8;
    private static final int LEADER_EPOCH = 12;
    private static final int MAGIC_AT = 16;
    private static final int CHECKSUM = 17;
    private static final int ATTRIBUTES = 21;
    private static final int LAST_OFFSET_DELTA = 23;
    private static final int BASE_TIMESTAMP = 27;
    private static final int MAX_TIMESTAMP = 35;
    private static final int PRODUCER_ID = 43;
    private static final int PRODUCER_EPOCH = 51;
    private static final int BASE_SEQUENCE = 53;
    private static final int COUNT = 57;

    private static final int CODEC_BITS = 0x07;
    private static final int APPEND_TIME_BIT = 0x08;
    private static final int TRANSACTIONAL_BIT = 0x10;
    private static final int CONTROL_BIT = 0x20;

    static final int MARKER_BYTES = HEADER_BYTES + 17;

    /// Where the one record of a marker says whether it commits.
    private static final int MARKER_TYPE = HEADER_BYTES + 8;

    static Batch of(Marker marker, long nowMillis) {
        return create(
                TRANSACTIONAL_BIT | CONTROL_BIT,
                nowMillis,
                marker.producer(),
                1,
                markerRecord(marker.commits()));
    }

    private static Bytes markerRecord(boolean commits) {
        byte type = (byte) (commits ? 1 : 0);
        // Its length, no attributes or deltas, the key (version, type), the value (version,
        // coordinator's epoch), no headers.
        byte[] record = {32, 0, 0, 0, 8, 0, 0, 0, type, 12, 0, 0, 0, 0, 0, 0, 0};
        return Bytes.wrap(record);
    }

    /// Uncompressed records without a producer, which all have this timestamp.
    public static Batch of(long timestamp, int count, Bytes records) {
        return create(0, timestamp, new Producer(-1, -1), count, records);
    }

    /// It takes one offset, and moves a consumer past it. A batch without records would not move
    /// KafkaJS.
    static Batch filler() {
        return create(CONTROL_BIT, -1, new Producer(-1, -1), 1, markerRecord(true));
    }

    boolean isFiller() {
        return isMarker() && !isTransactional();
    }

    /// It takes one offset, and has no record.
    static Batch empty() {
        return create(0, -1, new Producer(-1, -1), 0, Bytes.EMPTY);
    }

    private static Batch create(
            int attributes, long timestamp, Producer producer, int count, Bytes records) {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + records.length());
        out.put(MAGIC_AT, (byte) MAGIC).putShort(ATTRIBUTES, (short) attributes);
        out.putLong(BASE_TIMESTAMP, timestamp).putLong(MAX_TIMESTAMP, timestamp);
        out.putLong(PRODUCER_ID, producer.id()).putShort(PRODUCER_EPOCH, (short) producer.epoch());
        out.putInt(BASE_SEQUENCE, -1)
                .putInt(COUNT, count)
                .putInt(LAST_OFFSET_DELTA, Math.max(0, count - 1));
        records.copyTo(out.array(), HEADER_BYTES);
        return sealed(out);
    }

    private static Batch sealed(ByteBuffer batch) {
        batch.putInt(LENGTH, batch.capacity() - LEADER_EPOCH);
        Bytes bytes = Bytes.wrap(batch.array(), batch.arrayOffset(), batch.capacity());
        batch.putInt(CHECKSUM, checksumOf(bytes));
        return new Batch(bytes);
    }

    private static int checksumOf(Bytes batch) {
        var checksum = new CRC32C();
        batch.slice(ATTRIBUTES, batch.length()).addTo(checksum);
        return (int) checksum.getValue();
    }

    /// The batch with other records, in the same range of offsets and sequence numbers.
    public Batch withRecords(int codec, int count, Bytes records) {
        ByteBuffer out = ByteBuffer.wrap(bytes.slice(0, HEADER_BYTES).concat(records).toArray());
        return sealed(
                out.putShort(ATTRIBUTES, (short) ((attributes() & ~CODEC_BITS) | codec))
                        .putInt(COUNT, count));
    }

    public Batch withMaxTimestamp(long timestamp, boolean isAppendTime) {
        if (timestamp == maxTimestamp() && isAppendTime == hasAppendTime()) return this;
        int attributes = (attributes() & ~APPEND_TIME_BIT) | (isAppendTime ? APPEND_TIME_BIT : 0);
        return sealed(
                ByteBuffer.wrap(bytes.toArray())
                        .putShort(ATTRIBUTES, (short) attributes)
                        .putLong(MAX_TIMESTAMP, timestamp));
    }

    /// Writes it as a consumer gets it. There are no leader epochs, since nothing is ever
    /// truncated.
    public void writeAt(long baseOffset, ByteBuffer out) {
        out.putLong(baseOffset).putInt(bytes.length() - LEADER_EPOCH).putInt(-1);
        bytes.slice(MAGIC_AT, bytes.length()).copyTo(out);
    }

    /// The size that the header gives. The bytes must reach to the [#magic].
    public long declaredBytes() {
        return (long) bytes.intAt(LENGTH) + LEADER_EPOCH;
    }

    /// -1 if the bytes are too few to tell.
    public int magic() {
        return bytes.length() > MAGIC_AT ? bytes.at(MAGIC_AT) : -1;
    }

    public long declaredOffset() {
        return bytes.longAt(0);
    }

    public boolean isIntact() {
        return bytes.intAt(CHECKSUM) == checksumOf(bytes);
    }

    private int attributes() {
        return bytes.intAt(ATTRIBUTES) >> Short.SIZE;
    }

    public int codec() {
        return attributes() & CODEC_BITS;
    }

    /// Whether all records have the [#maxTimestamp].
    public boolean hasAppendTime() {
        return (attributes() & APPEND_TIME_BIT) != 0;
    }

    public boolean isTransactional() {
        return (attributes() & TRANSACTIONAL_BIT) != 0;
    }

    public boolean isMarker() {
        return (attributes() & CONTROL_BIT) != 0;
    }

    public boolean isAbortMarker() {
        return isMarker() && bytes.at(MARKER_TYPE) == 0;
    }

    public int lastOffsetDelta() {
        return bytes.intAt(LAST_OFFSET_DELTA);
    }

    public long baseTimestamp() {
        return bytes.longAt(BASE_TIMESTAMP);
    }

    public long maxTimestamp() {
        return bytes.longAt(MAX_TIMESTAMP);
    }

    /// Its id is negative unless the producer is idempotent.
    public Producer producer() {
        return new Producer(bytes.longAt(PRODUCER_ID), bytes.intAt(PRODUCER_EPOCH) >> Short.SIZE);
    }

    public int baseSequence() {
        return bytes.intAt(BASE_SEQUENCE);
    }

    /// After the greatest `int` comes 0.
    int nextSequence() {
        return (baseSequence() + lastOffsetDelta() + 1) & Integer.MAX_VALUE;
    }

    public int count() {
        return bytes.intAt(COUNT);
    }

    public Bytes records() {
        return bytes.slice(HEADER_BYTES, bytes.length());
    }
}
