package io.capstan.core.compat;

import io.capstan.core.id.ShardId;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.transaction.Attempt;

/// The step that closes a shard before its table is dropped. The cases of the public
/// [TransactionCommand] are fixed, and shards store them. So it is a `Prepare` without rows that
/// the system group decides.
public final class DropPrepares {
    private DropPrepares() {}

    public static TransactionCommand of(RequestTag tag, Attempt attempt) {
        return new TransactionCommand.Prepare(tag, attempt, 0, ShardId.SYSTEM, ReadWriteSet.EMPTY);
    }

    public static boolean isOne(ShardId decider, ReadWriteSet rows) {
        return decider.equals(ShardId.SYSTEM) && rows.equals(ReadWriteSet.EMPTY);
    }
}
