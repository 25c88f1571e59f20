package io.capstan.server.port;

import io.capstan.core.Bytes;
import io.capstan.core.port.KvBatch;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Encodes a batch as RocksDB does in its own log, so that it takes one native call instead of one
/// for each change: a sequence number, the count, and each change as a tag and its fields.
final class RocksBatchFormat {
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final byte DELETE = 0;
    private static final byte PUT = 1;
    private static final byte DELETE_RANGE = 15;

    private final byte[] bytes;
    private int position = HEADER_BYTES;

    private RocksBatchFormat(int size) {
        bytes = new byte[size];
    }

    static byte[] encode(KvBatch batch) {
        int size = HEADER_BYTES;
        for (KvBatch.Change change : batch.changes())
            size = Math.addExact(size, 1 + sizeOfFields(change));
        RocksBatchFormat out = new RocksBatchFormat(size);
        ByteBuffer.wrap(out.bytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(Long.BYTES, batch.changes().size());
        for (KvBatch.Change change : batch.changes())
            switch (change) {
                case KvBatch.Change.Put put -> out.tag(PUT).field(put.key()).field(put.value());
                case KvBatch.Change.Delete delete -> out.tag(DELETE).field(delete.key());
                case KvBatch.Change.DeleteRange range ->
                        out.tag(DELETE_RANGE).field(range.from()).field(range.until());
            }
        return out.bytes;
    }

    private static int sizeOfFields(KvBatch.Change change) {
        return switch (change) {
            case KvBatch.Change.Put put -> sizeOf(put.key()) + sizeOf(put.value());
            case KvBatch.Change.Delete delete -> sizeOf(delete.key());
            case KvBatch.Change.DeleteRange range -> sizeOf(range.from()) + sizeOf(range.until());
        };
    }

    private static int sizeOf(Bytes field) {
        int lengthBits = Integer.SIZE - Integer.numberOfLeadingZeros(field.length() | 1);
        return Math.ceilDiv(lengthBits, 7) + field.length();
    }

    private RocksBatchFormat tag(byte tag) {
        bytes[position++] = tag;
        return this;
    }

    /// The length in groups of seven bits, the lowest first, and then the content.
    private RocksBatchFormat field(Bytes field) {
        int rest = field.length();
        for (; rest >= 0x80; rest >>>= 7) bytes[position++] = (byte) (rest | 0x80);
        bytes[position++] = (byte) rest;
        field.copyTo(bytes, position);
        position += field.length();
        return this;
    }
}
