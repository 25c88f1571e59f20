package io.capstan.kafka.batch;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.kafka.log.Batch;
import io.capstan.kafka.program.Code;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

/// Reads the records of a batch one after the other. It holds none of them, so a batch that expands
/// enormously costs no memory, and it stops at a limit.
final class RecordReader implements AutoCloseable {
    private static final int CHUNK_BYTES = 8 << 10;

    /// Consumers refuse longer varints.
    private static final int INT_BYTES = 5;

    private static final int LONG_BYTES = 10;

    /// How snappy-java's framing begins. A version and its oldest reader follow.
    private static final Bytes SNAPPY_FRAMING =
            Bytes.wrap(new byte[] {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0});

    /// Snappy's decoder allocates a whole block at once.
    private static final int MAX_SNAPPY_BLOCK_BYTES = 16 << 20;

    private final InputStream in;
    private final long maxBytes;
    private final byte[] chunk;
    private int at;
    private int filled;
    private long position;
    private @Nullable OutputStream copy;

    RecordReader(Batch batch, long maxBytes) {
        this.maxBytes = maxBytes;
        CompressionType codec = CompressionType.forId(batch.codec());
        if (codec == CompressionType.SNAPPY) requireSmallBlocks(batch.records());
        chunk = new byte[Math.min(CHUNK_BYTES, 4 * batch.bytes().length())];
        ByteBuffer records =
                codec == CompressionType.NONE
                        ? batch.records().asBuffer()
                        : ByteBuffer.wrap(batch.records().toArray());
        in =
                Compression.of(codec)
                        .build()
                        .wrapForInput(records, (byte) Batch.MAGIC, BufferSupplier.NO_CACHING);
    }

    private static void requireSmallBlocks(Bytes compressed) {
        if (!compressed.startsWith(SNAPPY_FRAMING)) {
            requireSmallBlock(compressed);
            return;
        }
        for (var blocks = new WireReader(compressed); blocks.remaining() > 0; ) {
            int length = blocks.i32();
            if (length == SNAPPY_FRAMING.intAt(0)) blocks.raw(3 * Integer.BYTES);
            else requireSmallBlock(blocks.raw(length));
        }
    }

    private static void requireSmallBlock(Bytes block) {
        if (new WireReader(block).varint() > MAX_SNAPPY_BLOCK_BYTES)
            throw Code.MESSAGE_TOO_LARGE.because(
                    "a block of snappy expands to more than "
                            + MAX_SNAPPY_BLOCK_BYTES
                            + " bytes; send smaller batches");
    }

    /// How many bytes it has read after expansion.
    long position() {
        return position;
    }

    /// Reads one record, and also writes it to `target`. Its key is digested if there is a digest.
    RecordSummary next(Batch batch, @Nullable MessageDigest keys, @Nullable OutputStream target)
            throws IOException {
        copy = target;
        long length = number(INT_BYTES);
        long end = position + length;
        pass(1, null);
        long timestamp = batch.baseTimestamp() + number(LONG_BYTES);
        long offsetDelta = number(INT_BYTES);
        boolean hasKey = field(end, keys);
        boolean hasValue = field(end, null);
        long headers = number(INT_BYTES);
        for (long i = 0; i < headers; i++) {
            require(field(end, null));
            field(end, null);
        }
        require(headers >= 0 && position == end);
        Bytes digest = hasKey && keys != null ? Bytes.wrap(keys.digest()) : Bytes.EMPTY;
        return new RecordSummary(
                (int) offsetDelta,
                batch.hasAppendTime() ? batch.maxTimestamp() : timestamp,
                hasKey,
                digest,
                hasValue);
    }

    private static void require(boolean isWellFormed) {
        if (!isWellFormed) throw Code.INVALID_RECORD.because("a record of the batch is malformed");
    }

    /// False if it is null.
    private boolean field(long end, @Nullable MessageDigest digest) throws IOException {
        long length = number(INT_BYTES);
        require(length >= -1 && position <= end && length <= end - position);
        pass(length, digest);
        return length >= 0;
    }

    /// A varint with its sign in the lowest bit.
    private long number(int maxLength) throws IOException {
        long bits = 0;
        for (int shift = 0; ; shift += 7) {
            require(shift < 7 * maxLength && hasMore());
            byte next = chunk[at];
            pass(1, null);
            bits |= (next & 0x7fL) << shift;
            if (next < 0) continue;
            require(maxLength == LONG_BYTES || bits >>> Integer.SIZE == 0);
            return (bits >>> 1) ^ -(bits & 1);
        }
    }

    private void pass(long bytes, @Nullable MessageDigest digest) throws IOException {
        if (bytes > maxBytes - position)
            throw Code.MESSAGE_TOO_LARGE.because(
                    "the records expand to more than the limit of a request; send smaller batches");
        for (long left = bytes; left > 0; ) {
            require(hasMore());
            int part = (int) Math.min(left, filled - at);
            if (digest != null) digest.update(chunk, at, part);
            if (copy != null) copy.write(chunk, at, part);
            at += part;
            position += part;
            left -= part;
        }
    }

    boolean hasMore() throws IOException {
        if (at == filled) {
            at = 0;
            filled = Math.max(0, in.read(chunk, 0, chunk.length));
        }
        return at < filled;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
