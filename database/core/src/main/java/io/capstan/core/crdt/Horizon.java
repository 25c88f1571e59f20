package io.capstan.core.crdt;

import io.capstan.core.time.HybridTime;

/// What a coordinator's copy of a row is known to include, and so what the row may forget. Both
/// times stand still while a replica is away.
///
/// @param completeUntil it includes every write that any replica has coordinated until then
/// @param settledUntil every state of the row that it does not include has seen all writes until
///   then. That was so for at least the table's `version_age`.
public record Horizon(HybridTime completeUntil, HybridTime settledUntil) {
    public static final Horizon NONE = new Horizon(HybridTime.ZERO, HybridTime.ZERO);

    boolean isComplete(long millis) {
        return millis < completeUntil.millis();
    }

    boolean isSettled(long millis) {
        return millis < settledUntil.millis();
    }
}
