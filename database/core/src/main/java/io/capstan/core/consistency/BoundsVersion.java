package io.capstan.core.consistency;

import io.capstan.core.id.ShardId;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.shard.ShardDescriptor;

/// Numbers the bounds that a shard has had, as a part of its epoch and of the positions in its
/// answers. So every catalog, replica and session token has the number without a further field.
///
/// A change of members raises the epoch by one. A split or merge raises it to the next multiple of
/// 1000: the epochs 1, 2, 1000, 1001, 2000 have the versions 0, 0, 1, 1, 2. In version 2, the
/// answers of a replica that has applied entry 57 name the position 20000000000057.
///
/// Invariant: two descriptors of a shard with the same version have the same bounds. The reverse
/// need not hold.
public final class BoundsVersion {
    /// The last version that fits into a position. A shard that has it must not split or merge.
    public static final long MAX = 900_000;

    private static final long INDEXES_PER_VERSION = 10_000_000_000_000L;

    private BoundsVersion() {}

    /// 0 if the shard has the bounds with which its table was created.
    public static long of(ShardDescriptor shard) {
        return shard.epoch() / ShardChange.EPOCHS_PER_BOUNDS;
    }

    /// The version of the replica that answered at this position.
    public static long of(ReadPosition answered) {
        return answered.position() instanceof Position.LogIndex(long value)
                ? value / INDEXES_PER_VERSION
                : 0;
    }

    /// Whether an answer that names this shard and position was given within the bounds of
    /// `assumed`.
    public static boolean isAnswerOf(
            ShardDescriptor assumed, ShardId shard, ReadPosition position) {
        return shard.equals(assumed.shard()) && of(position) == of(assumed);
    }

    /// The position in a log, as a replica with this version names it in its answers.
    public static ReadPosition mark(ReadPosition inLog, long version) {
        return ReadPosition.atIndex(
                version * INDEXES_PER_VERSION + inLog.position().index(), inLog.time());
    }

    /// The position in the log that a marked position stands for.
    public static ReadPosition unmark(ReadPosition answered) {
        return answered.position() instanceof Position.LogIndex(long value)
                ? ReadPosition.atIndex(value % INDEXES_PER_VERSION, answered.time())
                : answered;
    }
}
