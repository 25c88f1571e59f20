package io.capstan.core.consistency;

import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;

/// The name that [ReadPosition] had at first; programs that use it go on working.
///
/// @deprecated use [ReadPosition]
@Deprecated
public sealed interface Reached permits ReadPosition {
    Position position();

    HybridTime time();

    static Reached index(long index, HybridTime time) {
        return ReadPosition.atIndex(index, time);
    }
}
