package io.capstan.replication.merge;

import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;

/// What a replica knows of the writes that it and the other members hold.
public interface ReplicaProgress {
    /// It holds every write of another replica up to this time that any member has or will get.
    HybridTime completeUntil();

    /// The writes that it holds, with all that it has numbered itself.
    VectorClock held();

    /// The writes that every member holds.
    VectorClock stable();

    /// Asks the members for their progress, which they do not report while nobody writes.
    void askMembers();
}
