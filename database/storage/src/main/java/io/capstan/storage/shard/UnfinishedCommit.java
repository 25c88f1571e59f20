package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.TransactionCodecs;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;

/// A commit that this shard has decided or voted for, and that `participants` may not have finished
/// yet. The record stays until they all have, however long that takes.
public record UnfinishedCommit(Attempt attempt, HybridTime time, List<ShardId> participants) {
    Bytes encode() {
        WireWriter out = new WireWriter(64);
        TransactionCodecs.ATTEMPT.write(attempt, out);
        ListCodec.write(participants, TransactionCodecs.SHARD, out.i64(time.value()));
        return out.bytes();
    }

    static UnfinishedCommit decode(Bytes stored) {
        WireReader in = new WireReader(stored);
        return new UnfinishedCommit(
                TransactionCodecs.ATTEMPT.read(in),
                new HybridTime(in.i64()),
                ListCodec.read(in, TransactionCodecs.SHARD));
    }
}
