package io.capstan.core.consistency;

import io.capstan.core.Internal;
import io.capstan.core.compat.EarlierTokens;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.LatestWrites;

/// The position of a shard's state when it answered. A session must later find at least this state
/// again, including the absence of rows.
///
/// `time` is a hybrid time at or after every write in that state. A token uses it instead of the
/// position if it has no room for the position.
@SuppressWarnings("deprecation") // its first name is an interface of it
public record ReadPosition(Position position, HybridTime time) implements Reached {
    public static ReadPosition atIndex(long index, HybridTime time) {
        return new ReadPosition(new Position.LogIndex(index), time);
    }

    public ReadPosition max(ReadPosition other) {
        return new ReadPosition(
                EarlierTokens.comparable(this, other).max(EarlierTokens.comparable(other, this)),
                HybridTime.max(time, other.time));
    }

    /// A causal past that names no write, and stands for all that exist up to this time. The
    /// token's dropped time cannot do that, because it does not count beside a causal past.
    @Internal
    public ReadPosition asTimeOnly() {
        return new ReadPosition(
                new Position.CausalPast(LatestWrites.allUntil(time), LatestWrites.NONE), time);
    }
}
