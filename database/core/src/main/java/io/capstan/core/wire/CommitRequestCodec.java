package io.capstan.core.wire;

import static io.capstan.core.wire.TransactionCodecs.ATTEMPT;
import static io.capstan.core.wire.TransactionCodecs.ROWS;
import static io.capstan.core.wire.TransactionCodecs.SHARD;
import static io.capstan.core.wire.TransactionCodecs.TIME;

import io.capstan.core.id.TableId;
import io.capstan.core.request.CommitRequest;

/// Encodes the request to commit a transaction.
public enum CommitRequestCodec implements Codec<CommitRequest> {
    INSTANCE;

    private static final Codec<CommitRequest.TablePart> TABLE_PART =
            TransactionCodecs.of(
                    (part, out) -> ROWS.write(part.rows(), out.i64(part.table().value())),
                    in -> new CommitRequest.TablePart(new TableId(in.i64()), ROWS.read(in)));

    @Override
    public void write(CommitRequest value, WireWriter out) {
        ATTEMPT.write(value.attempt(), out);
        out.varint(value.part());
        out.bool(value.isLastPart());
        ListCodec.write(value.tables(), TABLE_PART, out);
        ListCodec.write(value.preparedShards(), SHARD, out);
        TIME.write(value.after(), out);
        out.bool(value.commitWait());
    }

    @Override
    public CommitRequest read(WireReader in) {
        return new CommitRequest(
                ATTEMPT.read(in),
                in.varintAsInt(),
                in.bool(),
                ListCodec.read(in, TABLE_PART),
                ListCodec.read(in, SHARD),
                TIME.read(in),
                in.bool());
    }
}
