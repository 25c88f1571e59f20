package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/// Encodes a batch as RocksDB does in its own log, so that it takes one native call instead of one
/// for each change: a sequence number, the count, and each change as a tag and its fields.
final class RocksBatchFormat {
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final byte DELETE = 0;
    private static final byte PUT = 1;
    private static final byte DELETE_RANGE = 15;

    /// No change is at the position of the header.
    private static final int LEFT_OUT = 0;

    private final byte[] bytes;
    private int position;

    private RocksBatchFormat(int size) {
        bytes = new byte[size];
    }

    /// Encodes the changes whose indexes are in `order`, in that order. Reads them in the batch's
    /// order, which is that of their places in memory.
    static byte[] encode(KvBatch batch, int[] order) {
        List<KvBatch.Change> changes = batch.changes();
        int[] sizes = new int[changes.size()];
        Arrays.setAll(sizes, index -> 1 + sizeOfFields(changes.get(index)));
        int[] positions = new int[changes.size()];
        int size = HEADER_BYTES;
        for (int index : order) {
            positions[index] = size;
            size = Math.addExact(size, sizes[index]);
        }
        RocksBatchFormat out = new RocksBatchFormat(size);
        ByteBuffer.wrap(out.bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(Long.BYTES, order.length);
        for (int index = 0; index < positions.length; index++)
            if (positions[index] != LEFT_OUT) out.write(positions[index], changes.get(index));
        return out.bytes;
    }

    private void write(int at, KvBatch.Change change) {
        position = at;
        switch (change) {
            case KvBatch.Change.Put put -> tag(PUT).field(put.key()).field(put.value());
            case KvBatch.Change.Delete delete -> tag(DELETE).field(delete.key());
            case KvBatch.Change.DeleteRange range ->
                    tag(DELETE_RANGE).field(range.from()).field(range.until());
        }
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
