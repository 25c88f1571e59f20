package io.capstan.client.saga;

import java.time.Instant;
import java.util.Optional;

/// How far one step has come.
///
/// @param attempts those of its action, or of its compensation once that has begun
/// @param result that of its action. Of a large one only the fields that the saga uses are kept.
/// @param error why the last attempt failed; empty if it did not
/// @param nextAttempt while it waits for one
public record StepStatus(
        String name,
        State state,
        int attempts,
        Optional<SagaValue> result,
        String error,
        Optional<Instant> nextAttempt) {
    /// The position of a constant is stored.
    public enum State {
        /// It has not started.
        PENDING,
        /// It has started, and may have taken effect.
        RUNNING,
        DONE,
        /// It was given up, and has not taken effect. Only of a request without a compensation that
        /// can remain unknown, and the error then says so.
        FAILED,
        COMPENSATING,
        COMPENSATED
    }
}
