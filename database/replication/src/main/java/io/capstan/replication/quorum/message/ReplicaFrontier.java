package io.capstan.replication.quorum.message;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a replica can prove about its own state; sent with its answer to a read.
///
/// - `held`: for each writer, the number up to which the replica holds every mutation.
/// - `closed`: for each member, the time up to which the replica holds everything that it
///   coordinated.
public record ReplicaFrontier(VectorClock held, SortedMap<ReplicaId, HybridTime> closed) {
    public static final ReplicaFrontier NONE =
            new ReplicaFrontier(VectorClock.EMPTY, new TreeMap<>());

    public ReplicaFrontier {
        closed = Collections.unmodifiableSortedMap(new TreeMap<>(closed));
    }

    /// What two replicas prove together.
    public ReplicaFrontier merge(ReplicaFrontier other) {
        TreeMap<ReplicaId, HybridTime> both = new TreeMap<>(closed);
        other.closed.forEach((member, time) -> both.merge(member, time, HybridTime::max));
        return new ReplicaFrontier(held.merge(other.held), both);
    }

    public HybridTime closed(ReplicaId member) {
        return closed.getOrDefault(member, HybridTime.ZERO);
    }
}
