package io.capstan.kafka.batch;

import io.capstan.core.Bytes;
import io.capstan.kafka.log.Batch;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Rejection;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.BitSet;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.xerial.snappy.SnappyError;

/// Opens batches. A compressed one can take long, so callers do that off the event loop.
public final class Batches {
    /// The batches of one request expand to at most so much.
    public static final long MAX_EXPANDED_BYTES = 128 << 20;

    private Batches() {}

    /// Shows the visitor each record, and gives their size after expansion. Rejects a malformed
    /// batch.
    public static long visit(
            Batch batch, long maxBytes, boolean digestsKeys, Consumer<RecordSummary> visitor) {
        MessageDigest keys = digestsKeys ? sha256() : null;
        return read(
                batch,
                maxBytes,
                reader -> {
                    for (int i = 0; i < batch.count(); i++)
                        visitor.accept(reader.next(batch, keys, null));
                    if (reader.hasMore())
                        throw Code.INVALID_RECORD.because(
                                "the batch has more records than its header says");
                    return reader.position();
                });
    }

    /// The batch with only the records at these positions, in this compression.
    public static Batch retain(Batch batch, BitSet positions, int codec) {
        var compressed = new ByteBufferOutputStream(batch.bytes().length());
        return read(
                batch,
                MAX_EXPANDED_BYTES,
                reader -> {
                    try (OutputStream out =
                            new Limited(
                                    Compression.of(CompressionType.forId(codec))
                                            .build()
                                            .wrapForOutput(compressed, (byte) Batch.MAGIC),
                                    compressed)) {
                        for (int i = 0; i < positions.length(); i++)
                            reader.next(batch, null, positions.get(i) ? out : null);
                    }
                    ByteBuffer records = compressed.buffer();
                    return batch.withRecords(
                            codec,
                            positions.cardinality(),
                            Bytes.wrap(records.array(), records.arrayOffset(), records.position()));
                });
    }

    /// Stops once the result has outgrown a batch.
    private static final class Limited extends FilterOutputStream {
        private final ByteBufferOutputStream result;

        Limited(OutputStream compressor, ByteBufferOutputStream result) {
            super(compressor);
            this.result = result;
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            out.write(bytes, from, length);
            if (result.position() > Batch.MAX_BYTES)
                throw Code.MESSAGE_TOO_LARGE.because(
                        "the batch is too large in the topic's compression");
        }
    }

    private interface Reading<T> {
        T from(RecordReader reader) throws IOException;
    }

    private static <T> T read(Batch batch, long maxBytes, Reading<T> reading) {
        try (var reader = new RecordReader(batch, maxBytes)) {
            return reading.from(reader);
        } catch (Rejection rejection) {
            throw rejection;
        } catch (IOException | RuntimeException _) {
            throw Code.INVALID_RECORD.because("the batch cannot be decompressed");
        } catch (LinkageError | SnappyError _) {
            throw Code.UNSUPPORTED_COMPRESSION_TYPE.because(
                    "this node cannot load the native library of the batch's compression; use gzip, or let it run programs from its temporary folder");
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java has no SHA-256", e);
        }
    }
}
