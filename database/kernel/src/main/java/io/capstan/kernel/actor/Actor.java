package io.capstan.kernel.actor;

import io.capstan.core.Bytes;
import io.capstan.core.request.Query;
import io.capstan.kernel.time.CurrentTime;

/// A deterministic state machine with one owner, run by one thread at a time. Everything it knows
/// arrives as input; everything it does leaves through `out`.
///
/// A step does a bounded amount of work. An actor continues longer work by setting a timer with
/// delay zero. Calls on `out` never call back into the actor.
public interface Actor<M extends Message> {
    void on(CurrentTime now, ActorInput<M> input, Outbox<M> out);

    /// Follows the last input of a turn. What the actor does here, it does once for all of them.
    default void afterInputs(CurrentTime now, Outbox<M> out) {}

    ActorStatus status();

    /// False only at a leader whose log surely has no write of this key after `index`.
    default boolean mayWriteAfter(long index, Bytes key) {
        return true;
    }

    /// Whether a linearizable query may be answered from the state at index `applied`, between two
    /// steps and without any message. Later steps must not have an earlier time.
    default boolean allowsCall(Query query, long applied, CurrentTime now) {
        return false;
    }

    /// Cheap checks of the invariants that hold between steps; throws
    /// [io.capstan.core.Invariant.Violation]. The simulator calls it after every step.
    void checkInvariants();
}
