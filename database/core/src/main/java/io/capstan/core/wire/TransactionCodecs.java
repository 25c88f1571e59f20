package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.field.Fields;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.TransactionId;
import java.util.List;

/// Encodes the values that several messages and stored records of transactions contain.
public final class TransactionCodecs {
    public static final Codec<TransactionId> ID =
            Codec.of(
                    (id, out) -> out.varint(id.startMillis()).i64(id.nonce()),
                    in -> new TransactionId(in.varint(), in.i64()));

    public static final Codec<Attempt> ATTEMPT =
            Codec.of(
                    (attempt, out) -> {
                        ID.write(attempt.transaction(), out);
                        out.varint(attempt.number());
                    },
                    in -> new Attempt(ID.read(in), in.varintAsInt()));

    public static final Codec<ShardId> SHARD =
            Codec.of((shard, out) -> out.i64(shard.value()), in -> new ShardId(in.i64()));

    static final Codec<HybridTime> TIME = HybridTimeCodec.INSTANCE;

    static final Codec<KeyRange> RANGE =
            Codec.of(
                    (range, out) -> out.bytes(range.from()).bytes(range.until()),
                    TransactionCodecs::readRange);

    static final Codec<KeyRead> KEY_READ =
            Codec.of(
                    (read, out) -> TIME.write(read.version(), out.bytes(read.key())),
                    in -> new KeyRead(in.bytes(), TIME.read(in)));

    static final Codec<PageRead> PAGE_READ =
            Codec.of(
                    (page, out) -> {
                        RANGE.write(page.keys(), out);
                        RANGE.write(page.routingKeys(), out);
                        out.i64(page.hash()).varint(page.examinedRows());
                    },
                    in -> new PageRead(RANGE.read(in), RANGE.read(in), in.i64(), in.varintAsInt()));

    static final Codec<TransactionResult.Aborted> ABORTED =
            Codec.of(
                    (aborted, out) -> RefusalCodec.INSTANCE.write(aborted.asRefusal(), out),
                    in -> new TransactionResult.Aborted(RefusalCodec.INSTANCE.read(in)));

    private TransactionCodecs() {}

    /// Leaves out the fields, because each message and record announces them in its own way.
    public static void writeRows(ReadWriteSet rows, WireWriter out) {
        ListCodec.write(rows.keyReads(), KEY_READ, out);
        ListCodec.write(rows.pageReads(), PAGE_READ, out);
        ListCodec.write(rows.writes(), MutationCodec.INSTANCE, out);
    }

    public static ReadWriteSet readRows(WireReader in, Fields fields) {
        return new ReadWriteSet(
                ListCodec.read(in, KEY_READ),
                ListCodec.read(in, PAGE_READ),
                ListCodec.read(in, MutationCodec.INSTANCE),
                fields);
    }

    private static KeyRange readRange(WireReader in) {
        Bytes from = in.bytes();
        Bytes until = in.bytes();
        if (!until.isEmpty() && from.compareTo(until) >= 0)
            throw new MalformedDataException("a range of keys ends before it begins");
        return new KeyRange(from, until);
    }

    /// Encodes one of these constants by its place in the list, which therefore must not change.
    static <T> Codec<T> oneOf(List<T> constants) {
        return Codec.of(
                (value, out) -> out.u8(constants.indexOf(value)),
                in -> {
                    int index = in.u8();
                    if (index >= constants.size())
                        throw new MalformedDataException(index + " is none of " + constants);
                    return constants.get(index);
                });
    }
}
