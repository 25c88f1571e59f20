package io.capstan.redis.rdb;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import java.util.List;
import java.util.stream.LongStream;

/// Writes a value as [RdbReader] reads it.
public final class RdbWriter {
    private static final long JONES_POLYNOMIAL = 0x95ac9329ac4bc9b5L;
    private static final List<Long> REMAINDERS =
            LongStream.range(0, 256).map(RdbWriter::remainder).boxed().toList();

    private final WireWriter out = new WireWriter();

    public RdbWriter length(long value) {
        if (value < 0 || value > Integer.MAX_VALUE) out.u8(0x81).i64(value);
        else if (value >= 1 << 14) out.u8(0x80).i32((int) value);
        else if (value >= 1 << 6) out.u8(0x40 | (int) (value >> 8)).u8((int) value & 0xff);
        else out.u8((int) value);
        return this;
    }

    public RdbWriter string(Bytes value) {
        return length(value.length()).raw(value);
    }

    public RdbWriter raw(Bytes value) {
        out.raw(value);
        return this;
    }

    public RdbWriter littleEndian(long value, int bytes) {
        for (int i = 0; i < bytes; i++) out.u8((int) (value >> (8 * i)) & 0xff);
        return this;
    }

    int size() {
        return out.size();
    }

    Bytes take() {
        return out.take();
    }

    /// Ends a payload of `DUMP`. Servers with this version of the format, or a later one, take it.
    public Bytes finish(int version) {
        littleEndian(version, 2);
        return littleEndian(checksum(out.view(0)), 8).take();
    }

    /// CRC-64, reflected.
    static long checksum(Bytes bytes) {
        long sum = 0;
        for (int i = 0; i < bytes.length(); i++)
            sum = REMAINDERS.get((int) (sum ^ bytes.at(i)) & 0xff) ^ (sum >>> 8);
        return sum;
    }

    private static long remainder(long of) {
        long rest = of;
        for (int bit = 0; bit < 8; bit++) rest = (rest >>> 1) ^ ((rest & 1) * JONES_POLYNOMIAL);
        return rest;
    }
}
