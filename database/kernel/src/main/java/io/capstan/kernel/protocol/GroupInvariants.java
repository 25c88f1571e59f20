package io.capstan.kernel.protocol;

import io.capstan.core.id.ReplicaId;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.actor.Replica;

/// Checks the invariants that hold across all replicas of one shard during a whole run. There is
/// one instance per shard and run. The simulator calls it after every step, so it examines only the
/// replica that took the step and compares it with what it remembers. Throws
/// [io.capstan.core.Invariant.Violation].
public interface GroupInvariants<M extends Message> {
    void checkAfterStep(ReplicaId id, Replica<M> replica);
}
