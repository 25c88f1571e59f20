package io.capstan.client.saga;

import java.time.Instant;

/// One entry in the timeline of a saga.
///
/// @param time by the clock of `node`
/// @param step empty if it is about the whole saga
/// @param detail for people; may be empty
public record SagaEvent(Instant time, String node, String step, Kind kind, String detail) {
    /// The position of a constant is stored.
    public enum Kind {
        STARTED,
        /// Another node runs the saga from here on.
        TAKEN_OVER,
        /// The saga begins to undo its steps.
        COMPENSATING,
        PAUSED,
        RESUMED,
        ENDED,
        /// An attempt of a step's action begins.
        STEP_STARTED,
        STEP_DONE,
        /// An attempt has failed, or its outcome is unknown. The detail says which.
        STEP_FAILED,
        COMPENSATION_STARTED,
        COMPENSATION_DONE,
        COMPENSATION_FAILED,
        /// A long timeline keeps its beginning and its end. This stands for the rest.
        EVENTS_LEFT_OUT
    }
}
