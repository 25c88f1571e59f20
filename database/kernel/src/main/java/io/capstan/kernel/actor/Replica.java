package io.capstan.kernel.actor;

import io.capstan.core.time.HybridTime;
import java.util.Optional;

/// An actor that holds one copy of one shard.
public interface Replica<M extends Message> extends Actor<M> {

    /// Without a leader: a state with the log up to `applied` has all writes that any replica has
    /// coordinated up to this time; [HybridTime#ZERO] if no such time is known. Empty if that state
    /// lacks writes that are durable here.
    default Optional<HybridTime> completeUntil(long applied) {
        return Optional.empty();
    }

    /// Without a leader: whether all other members have reported, after this time, the same writes
    /// as are here. [Timer#EXCHANGE] asks them.
    default boolean isSettledSince(HybridTime time) {
        return true;
    }

    /// With a log: the time up to which no entry is missing among those that have been applied.
    default HybridTime closedTime() {
        return HybridTime.ZERO;
    }

    /// An earlier process had this [#closedTime] when it had applied this index.
    default void recallClosedTime(HybridTime time, long index) {}
}
