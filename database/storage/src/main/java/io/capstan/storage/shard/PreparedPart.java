package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.compat.ReleasedSteps;
import io.capstan.core.field.Fields;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.wire.FieldsCodec;
import io.capstan.core.wire.TransactionCodecs;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// Reads and writes of a transaction that a shard has checked at `preparedAt` and reserves until it
/// learns the outcome from `decider`.
///
/// It keeps the rows as its step had them in the log, also the fields that this release does not
/// know. So the replicas of all releases store the same.
public record PreparedPart(
        Attempt attempt, int number, ShardId decider, HybridTime preparedAt, ReadWriteSet rows) {
    /// A drop takes effect within this time after the start of its attempt, or never.
    public static final long DROP_MILLIS = 8_000;

    /// Whether it stands for the drop of its table. While it is prepared, the shard decides no
    /// commit for other shards.
    public boolean isOfDrop() {
        return rows.fields().isEmpty()
                ? ReleasedSteps.isDrop(decider, rows)
                : rows.fields().has(TransactionCommand.CLOSES_SHARD);
    }

    Bytes key() {
        WireWriter out = new WireWriter(32);
        TransactionCodecs.ATTEMPT.write(attempt, out);
        return out.varint(number).bytes();
    }

    Bytes encode() {
        WireWriter out = new WireWriter().raw(key()).i64(decider.value()).i64(preparedAt.value());
        TransactionCodecs.writeRows(rows, out);
        if (!rows.fields().isEmpty()) FieldsCodec.INSTANCE.write(rows.fields(), out);
        return out.bytes();
    }

    static PreparedPart decode(Bytes stored) {
        WireReader in = new WireReader(stored);
        return new PreparedPart(
                TransactionCodecs.ATTEMPT.read(in),
                in.varintAsInt(),
                new ShardId(in.i64()),
                new HybridTime(in.i64()),
                readRows(in));
    }

    private static ReadWriteSet readRows(WireReader in) {
        ReadWriteSet rows = TransactionCodecs.readRows(in, Fields.NONE);
        return in.remaining() == 0 ? rows : rows.withFields(FieldsCodec.readAnnounced(in));
    }
}
