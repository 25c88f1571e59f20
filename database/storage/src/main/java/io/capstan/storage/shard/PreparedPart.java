package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.compat.DropPrepares;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.wire.TransactionCodecs;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// Reads and writes of a transaction that a shard has checked at `preparedAt` and reserves until it
/// learns the outcome from `decider`.
public record PreparedPart(
        Attempt attempt, int number, ShardId decider, HybridTime preparedAt, ReadWriteSet rows) {
    /// A drop takes effect within this time after the start of its attempt, or never.
    public static final long DROP_MILLIS = 8_000;

    /// Whether it stands for the drop of its table. While it is prepared, the shard decides no
    /// commit for other shards.
    public boolean isOfDrop() {
        return DropPrepares.isOne(decider, rows);
    }

    Bytes key() {
        WireWriter out = new WireWriter(32);
        TransactionCodecs.ATTEMPT.write(attempt, out);
        return out.varint(number).bytes();
    }

    Bytes encode() {
        WireWriter out = new WireWriter().raw(key()).i64(decider.value()).i64(preparedAt.value());
        TransactionCodecs.ROWS.write(rows, out);
        return out.bytes();
    }

    static PreparedPart decode(Bytes stored) {
        WireReader in = new WireReader(stored);
        return new PreparedPart(
                TransactionCodecs.ATTEMPT.read(in),
                in.varintAsInt(),
                new ShardId(in.i64()),
                new HybridTime(in.i64()),
                TransactionCodecs.ROWS.read(in));
    }
}
