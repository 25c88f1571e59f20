package io.capstan.kafka.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Seeded record batches, sound and damaged.
final class Batches {
    static final long EARLIEST_MILLIS = 1000;
    static final long LATEST_MILLIS = 1100;
    static final long FUTURE_MILLIS = 1L << 43;

    // Where the fields of a batch's header begin.
    private static final int LENGTH = 8;
    private static final int CRC = 17;
    private static final int ATTRIBUTES = 21;
    private static final int LAST_OFFSET_DELTA = 23;
    private static final int MAX_TIMESTAMP = 35;
    private static final int PRODUCER_ID = 43;
    private static final int COUNT = 57;

    private static final int CONTROL_FLAG = 0x20;

    /// Who writes a batch, and the sequence number of its first record.
    record Origin(long producerId, int epoch, int sequence, boolean isTransactional) {
        static final Origin NONE = new Origin(-1, -1, -1, false);
    }

    private final Round round;

    Batches(Round round) {
        this.round = round;
    }

    MemoryRecords sound(Origin origin, int count) {
        MemoryRecordsBuilder builder = builder(origin, round.oneOf(CompressionType.values()));
        for (int i = 0; i < count; i++) builder.append(record());
        return builder.build();
    }

    MemoryRecords withWrongChecksum() {
        return changed(bytes -> bytes.putInt(CRC, 7), false);
    }

    /// Most of these are refused, some only by topics with certain configs. Intended: none claims
    /// to have the append time, which only Kafka accepts.
    MemoryRecords odd() {
        CompressionType compression = round.oneOf(CompressionType.values());
        return switch (round.below(19)) {
            case 0 -> changed(bytes -> bytes.putInt(LENGTH, bytes.getInt(LENGTH) + 1), false);
            case 1 -> changed(bytes -> bytes.putInt(COUNT, round.oneOf(-1, 0, 2, 4)), true);
            case 2 ->
                    changed(bytes -> bytes.putInt(LAST_OFFSET_DELTA, round.oneOf(-1, 0, 7)), true);
            case 3 -> changed(bytes -> bytes.putLong(0, 5), true);
            case 4 ->
                    changed(
                            bytes ->
                                    bytes.putLong(
                                            MAX_TIMESTAMP,
                                            round.oneOf(-1L, EARLIEST_MILLIS, LATEST_MILLIS)),
                            true);
            case 5 -> changed(bytes -> bytes.putLong(PRODUCER_ID, Integer.MAX_VALUE), true);
            case 6 ->
                    changed(
                            bytes ->
                                    bytes.putShort(
                                            ATTRIBUTES,
                                            (short) (bytes.getShort(ATTRIBUTES) | CONTROL_FLAG)),
                            true);
            case 7 ->
                    changed(bytes -> bytes.limit(round.oneOf(0, 10, 30, bytes.limit() - 1)), false);
            case 8 -> changed(bytes -> bytes.putInt(LENGTH, round.oneOf(-1, 3)), false);
            case 9 ->
                    changed(
                            bytes ->
                                    bytes.putInt(LAST_OFFSET_DELTA, round.oneOf(1, 3))
                                            .putInt(COUNT, bytes.getInt(LAST_OFFSET_DELTA) + 1),
                            true);
            case 10 -> {
                ByteBuffer first = sound(Origin.NONE, 1).buffer();
                ByteBuffer second = sound(Origin.NONE, 2).buffer();
                yield MemoryRecords.readableRecords(
                        ByteBuffer.allocate(first.remaining() + second.remaining())
                                .put(first)
                                .put(second)
                                .flip());
            }
            case 11 ->
                    MemoryRecords.withRecords(
                            RecordBatch.MAGIC_VALUE_V1,
                            Compression.NONE,
                            new SimpleRecord(EARLIEST_MILLIS, bytes("k"), bytes("old")));
            case 12, 13 ->
                    with(compression, new SimpleRecord(EARLIEST_MILLIS, null, bytes("keyless")));
            case 14 ->
                    with(compression, new SimpleRecord(FUTURE_MILLIS, bytes("k"), bytes("early")));
            case 15 ->
                    with(
                            compression,
                            new SimpleRecord(
                                    RecordBatch.NO_TIMESTAMP, bytes("k"), bytes("timeless")));
            case 16 ->
                    with(
                            CompressionType.NONE,
                            new SimpleRecord(EARLIEST_MILLIS, bytes("k"), new byte[3000]));
            case 17 -> {
                MemoryRecordsBuilder builder = builder(Origin.NONE, compression);
                builder.appendWithOffset(0, record());
                builder.appendWithOffset(2, record());
                yield builder.build();
            }
            default ->
                    changed(
                            bytes ->
                                    bytes.putShort(
                                            ATTRIBUTES,
                                            (short) round.oneOf(1, 2, 3, 4, 7).intValue()),
                            true);
        };
    }

    private MemoryRecords with(CompressionType compression, SimpleRecord second) {
        MemoryRecordsBuilder builder = builder(Origin.NONE, compression);
        builder.append(record());
        builder.append(second);
        return builder.build();
    }

    private MemoryRecords changed(Consumer<ByteBuffer> change, boolean mendsChecksum) {
        ByteBuffer bytes = sound(Origin.NONE, 3).buffer();
        change.accept(bytes);
        if (mendsChecksum) {
            var checksum = new CRC32C();
            checksum.update(bytes.duplicate().position(ATTRIBUTES));
            bytes.putInt(CRC, (int) checksum.getValue());
        }
        return MemoryRecords.readableRecords(bytes);
    }

    private static MemoryRecordsBuilder builder(Origin origin, CompressionType compression) {
        return MemoryRecords.builder(
                ByteBuffer.allocate(256),
                RecordBatch.MAGIC_VALUE_V2,
                Compression.of(compression).build(),
                TimestampType.CREATE_TIME,
                0,
                RecordBatch.NO_TIMESTAMP,
                origin.producerId,
                (short) origin.epoch,
                origin.sequence,
                origin.isTransactional,
                RecordBatch.NO_PARTITION_LEADER_EPOCH);
    }

    private SimpleRecord record() {
        Header[] headers =
                round.oneIn(6)
                        ? new Header[] {new RecordHeader("h", round.oneIn(3) ? null : bytes("x"))}
                        : new Header[0];
        return new SimpleRecord(
                EARLIEST_MILLIS + round.below((int) (LATEST_MILLIS - EARLIEST_MILLIS)),
                bytes("k" + round.below(4)),
                round.oneIn(8) ? null : bytes("v" + round.below(100)),
                headers);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
