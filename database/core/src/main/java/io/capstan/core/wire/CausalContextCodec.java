package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.id.TableId;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.time.VectorClock;
import java.util.zip.CRC32C;

/// Encodes the causal context of a row: the events that a client has seen. The client keeps the
/// bytes and returns them with its write:
///
/// | bytes | what |
/// | --- | --- |
/// | 1 | version, [#VERSION] |
/// | 4 | CRC32C of table and key |
/// | rest | the events seen, as [VectorClockCodec] writes them |
/// | 4 | CRC32C of all before |
///
/// The checksums detect accidents: damaged bytes, and contexts of another row, whose events would
/// cover versions that the client never saw. They are not a signature. The harm of a forged context
/// is limited by the coordinator of the write, which ignores events that it has never heard of.
public final class CausalContextCodec {
    static final int VERSION = 1;

    private static final int HEAD_BYTES = 5;
    private static final int CHECKSUM_BYTES = 4;

    private CausalContextCodec() {}

    public static Bytes write(TableId table, Bytes key, VectorClock seen) {
        WireWriter out = new WireWriter();
        out.u8(VERSION).i32(rowChecksum(table, key));
        VectorClockCodec.INSTANCE.write(seen, out);
        Bytes body = out.bytes();
        return new WireWriter(body.length() + CHECKSUM_BYTES).raw(body).i32(checksum(body)).bytes();
    }

    /// Decodes a context that [#write] encoded for the same row.
    public static ParseResult<VectorClock> read(TableId table, Bytes key, Bytes context) {
        int end = context.length() - CHECKSUM_BYTES;
        if (end < HEAD_BYTES || context.length() > RequestLimits.MAX_CONTEXT_BYTES)
            return invalid("is not valid");
        if (context.at(0) != VERSION)
            return invalid("has another version; this release uses version " + VERSION);
        if (context.intAt(end) != checksum(context.slice(0, end))) return invalid("is damaged");
        if (context.intAt(1) != rowChecksum(table, key)) return invalid("belongs to another row");
        try {
            WireReader in = new WireReader(context.slice(HEAD_BYTES, end));
            VectorClock seen = VectorClockCodec.INSTANCE.read(in);
            in.requireEnd();
            return new ParseResult.Value<>(seen);
        } catch (MalformedDataException e) {
            return invalid("is not valid");
        }
    }

    private static int rowChecksum(TableId table, Bytes key) {
        return checksum(Bytes.ofLong(table.value()).concat(key));
    }

    private static int checksum(Bytes body) {
        CRC32C crc = new CRC32C();
        body.addTo(crc);
        return (int) crc.getValue();
    }

    private static ParseResult<VectorClock> invalid(String what) {
        return new ParseResult.Invalid<>("the context " + what);
    }
}
