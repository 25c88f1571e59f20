package io.capstan.storage.log;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/// The physical format of the log. A segment is a sequence of blocks of [#BLOCK] bytes. A record is
/// one fragment, or several if it crosses the end of a block. A fragment never crosses that end, so
/// after damage a reader finds the next fragment at the next block at the latest.
///
/// The header has its own checksum and names shard and replica, so a record with a corrupt body
/// still shows whose it was. If a block has no room left for more than a header, it is filled with
/// zeros; also if the header of a batch does not fit.
///
/// | offset | bytes | |
/// | --- | --- | --- |
/// | 0 | 4 | CRC32C of the header from 4 on |
/// | 4 | 4 | CRC32C of the body |
/// | 8 | 2 | length of the body |
/// | 10 | 1 | whole, first, middle or last |
/// | 11 | 1 | [LogRecordKind] |
/// | 12 | 4 | the batch's number (low bits) |
/// | 16 | 4 | the record's number among its replica's (low bits) |
/// | 20 | 8 | shard |
/// | 28 | 8 | replica |
///
/// The idea of blocks and fragments is LevelDB's (`doc/log_format.md`).
final class Fragment {
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    static final int BLOCK = 32 << 10;
    static final int HEADER = 36;
    static final int WHOLE = 1;
    static final int FIRST = 2;
    static final int MIDDLE = 3;
    static final int LAST = 4;

    private final CRC32C crc = new CRC32C();
    private final byte[] link = new byte[8];

    /// Writes the header of a fragment whose body already follows it; returns the header's
    /// checksum.
    int writeHeader(
            byte[] bytes,
            int at,
            int length,
            int part,
            LogRecordKind kind,
            int batch,
            int number,
            long shard,
            long replica) {
        putInt(bytes, at + 4, checksum(bytes, at + HEADER, length));
        bytes[at + 8] = (byte) (length >>> 8);
        bytes[at + 9] = (byte) length;
        bytes[at + 10] = (byte) part;
        bytes[at + 11] = (byte) kind.number();
        putInt(bytes, at + 12, batch);
        putInt(bytes, at + 16, number);
        putLong(bytes, at + 20, shard);
        putLong(bytes, at + 28, replica);
        int header = checksum(bytes, at + 4, HEADER - 4);
        putInt(bytes, at, header);
        return header;
    }

    /// The next chained checksum of a batch; it depends on all fragments before it, in their order.
    int chainChecksum(int chain, int headerChecksum) {
        putInt(link, 0, chain);
        putInt(link, 4, headerChecksum);
        return checksum(link, 0, link.length);
    }

    int checksum(byte[] bytes, int from, int length) {
        crc.reset();
        crc.update(bytes, from, length);
        return (int) crc.getValue();
    }

    static int part(boolean first, boolean last) {
        if (first) return last ? WHOLE : FIRST;
        return last ? LAST : MIDDLE;
    }

    static int length(byte[] bytes, int at) {
        return (bytes[at + 8] & 0xff) << 8 | (bytes[at + 9] & 0xff);
    }

    static int intAt(byte[] bytes, int at) {
        return bytes[at] << 24
                | (bytes[at + 1] & 0xff) << 16
                | (bytes[at + 2] & 0xff) << 8
                | (bytes[at + 3] & 0xff);
    }

    static long longAt(byte[] bytes, int at) {
        return (long) intAt(bytes, at) << 32 | (intAt(bytes, at + 4) & 0xffffffffL);
    }

    static void putInt(byte[] bytes, int at, int value) {
        INT.set(bytes, at, value);
    }

    static void putLong(byte[] bytes, int at, long value) {
        LONG.set(bytes, at, value);
    }
}
