package io.capstan.core.wire;

import static io.capstan.core.wire.TransactionCodecs.KEY_READ;
import static io.capstan.core.wire.TransactionCodecs.PAGE_READ;
import static io.capstan.core.wire.TransactionCodecs.RANGE;

import io.capstan.core.transaction.RowsToRead;
import java.util.List;

/// Encodes what a transaction reads.
public enum RowsToReadCodec implements Codec<RowsToRead> {
    INSTANCE;

    private static final int KEYS = 1;
    private static final int PAGE = 2;
    private static final int RECHECK = 3;
    private static final int PART = 4;
    private static final int PART_WITH_PARTNERS = 5;

    @Override
    public void write(RowsToRead value, WireWriter out) {
        switch (value) {
            case RowsToRead.Keys keys -> {
                out.u8(KEYS);
                ListCodec.write(keys.keys(), BytesCodec.INSTANCE, out);
            }
            case RowsToRead.Page page -> {
                out.u8(PAGE);
                RANGE.write(page.keys(), out);
                out.bytes(page.start());
                out.varint(page.limit());
            }
            case RowsToRead.Part part -> {
                RANGE.write(
                        part.keys(), out.u8(part.partners().isEmpty() ? PART : PART_WITH_PARTNERS));
                ListCodec.write(part.ranges(), RANGE, out);
                out.bool(part.backward()).varint(part.limit()).varint(part.maxExamined());
                out.bytes(part.program()).bool(part.isChecked());
                if (!part.partners().isEmpty()) ListCodec.write(part.partners(), RANGE, out);
            }
            case RowsToRead.Recheck recheck -> {
                out.u8(RECHECK);
                ListCodec.write(recheck.keys(), KEY_READ, out);
                ListCodec.write(recheck.pages(), PAGE_READ, out);
            }
        }
    }

    @Override
    public RowsToRead read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case KEYS -> new RowsToRead.Keys(ListCodec.read(in, BytesCodec.INSTANCE));
            case PAGE -> new RowsToRead.Page(RANGE.read(in), in.bytes(), in.varintAsInt());
            case PART, PART_WITH_PARTNERS ->
                    new RowsToRead.Part(
                            RANGE.read(in),
                            ListCodec.read(in, RANGE),
                            in.bool(),
                            in.varintAsInt(),
                            in.varintAsInt(),
                            in.bytes(),
                            in.bool(),
                            kind == PART ? List.of() : ListCodec.read(in, RANGE));
            case RECHECK ->
                    new RowsToRead.Recheck(
                            ListCodec.read(in, KEY_READ), ListCodec.read(in, PAGE_READ));
            default -> throw new MalformedDataException("unknown kind of read target: " + kind);
        };
    }
}
