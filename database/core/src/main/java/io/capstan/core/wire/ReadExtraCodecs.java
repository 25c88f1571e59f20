package io.capstan.core.wire;

import io.capstan.core.request.ReadExtra;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;

/// Encodes a [ReadExtra] and its answer.
final class ReadExtraCodecs {
    private static final int ROWS = 1;
    private static final int TICKETS = 2;
    private static final Codec<Row> ROW =
            Codec.of(
                    (row, out) -> {
                        RowCodec.INSTANCE.write(row, out);
                        out.i64(row.expiry().value());
                    },
                    in -> RowCodec.INSTANCE.read(in).withExpiry(new HybridTime(in.i64())));

    private ReadExtraCodecs() {}

    static void write(ReadExtra extra, WireWriter out) {
        switch (extra) {
            case ReadExtra.RelatedRows related -> {
                ListCodec.write(related.keys(), BytesCodec.INSTANCE, out.u8(ROWS));
                out.bytes(related.entryPrefix()).bytes(related.rowPrefix());
            }
            case ReadExtra.TakeTickets(int count) -> out.u8(TICKETS).varint(count);
        }
    }

    static ReadExtra read(WireReader in) {
        return switch (in.u8()) {
            case ROWS ->
                    new ReadExtra.RelatedRows(
                            ListCodec.read(in, BytesCodec.INSTANCE), in.bytes(), in.bytes());
            case TICKETS -> new ReadExtra.TakeTickets(in.varintAsInt());
            default -> throw new MalformedDataException("unknown extra of a read");
        };
    }

    static void writeAnswer(ReadExtra.Answer answer, WireWriter out) {
        switch (answer) {
            case ReadExtra.Rows found -> ListCodec.write(found.rows(), ROW, out.u8(ROWS));
            case ReadExtra.Tickets taken ->
                    out.u8(TICKETS).bytes(taken.series()).i64(taken.first());
        }
    }

    static ReadExtra.Answer readAnswer(WireReader in) {
        return switch (in.u8()) {
            case ROWS -> new ReadExtra.Rows(ListCodec.read(in, ROW));
            case TICKETS -> new ReadExtra.Tickets(in.bytes(), in.i64());
            default -> throw new MalformedDataException("unknown extra of an answer");
        };
    }
}
