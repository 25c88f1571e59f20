package io.capstan.gatewaysim.kafka.wire;

import io.capstan.core.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// Writes uncompressed record batches. Kafka's own builder needs its codecs, which pure code may
/// not use.
final class Batches {
    private static final short TRANSACTIONAL = 0x10;

    private Batches() {}

    static MemoryRecords of(
            Producer producer,
            int sequence,
            boolean isTransactional,
            long timestampMillis,
            List<Event> events) {
        int most = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
        for (Event event : events) most += maxBytes(event);
        ByteBuffer out =
                ByteBuffer.allocate(most)
                        .putLong(0)
                        .putInt(0)
                        .putInt(RecordBatch.NO_PARTITION_LEADER_EPOCH)
                        .put(RecordBatch.MAGIC_VALUE_V2)
                        .putInt(0)
                        .putShort(isTransactional ? TRANSACTIONAL : 0)
                        .putInt(events.size() - 1)
                        .putLong(timestampMillis)
                        .putLong(timestampMillis)
                        .putLong(producer.id())
                        .putShort(producer.epoch())
                        .putInt(sequence)
                        .putInt(events.size());
        for (int i = 0; i < events.size(); i++) writeSized(encode(i, events.get(i)), out);
        out.flip().putInt(Long.BYTES, out.limit() - Long.BYTES - Integer.BYTES);
        var checksum = new CRC32C();
        checksum.update(out.duplicate().position(DefaultRecordBatch.CRC_OFFSET + Integer.BYTES));
        return MemoryRecords.readableRecords(
                out.putInt(DefaultRecordBatch.CRC_OFFSET, (int) checksum.getValue()));
    }

    private static int maxBytes(Event event) {
        return 2 * DefaultRecord.MAX_RECORD_OVERHEAD + Bytes.utf8(event.toString()).length();
    }

    /// It has no attributes and no headers, and the batch's timestamp.
    private static ByteBuffer encode(int offsetDelta, Event event) {
        ByteBuffer out = ByteBuffer.allocate(maxBytes(event)).putShort((short) 0);
        ByteUtils.writeVarint(offsetDelta, out);
        writeSized(Bytes.utf8(event.key()).asBuffer(), out);
        event.value()
                .ifPresentOrElse(
                        value -> writeSized(Bytes.utf8(value).asBuffer(), out),
                        () -> ByteUtils.writeVarint(-1, out));
        return out.put((byte) 0).flip();
    }

    private static void writeSized(ByteBuffer bytes, ByteBuffer out) {
        ByteUtils.writeVarint(bytes.remaining(), out);
        out.put(bytes);
    }
}
