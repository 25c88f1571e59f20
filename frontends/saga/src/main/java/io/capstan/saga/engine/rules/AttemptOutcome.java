package io.capstan.saga.engine.rules;

import io.capstan.client.saga.SagaValue;
import java.time.Duration;

/// What an [Attempt] has found.
///
/// | outcome | this attempt | earlier attempts | can a retry help? |
/// | --- | --- | --- | --- |
/// | `Done` | it or an earlier one took effect | | |
/// | `Refused` | no effect | no effect, now or later | no |
/// | `Denied` | no effect | says nothing | no |
/// | `Failed` | no effect | says nothing | yes |
/// | `Unknown` | may take effect, even later | says nothing | yes |
public sealed interface AttemptOutcome {
    record Done(SagaValue result) implements AttemptOutcome {}

    /// It took effect, but its result cannot be kept. What refers to that is denied.
    record DoneWithoutResult(String reason) implements AttemptOutcome {}

    /// Every other outcome. `retryAfter` is the least pause that the other side has asked for.
    record Failure(Kind kind, String reason, Duration retryAfter) implements AttemptOutcome {}

    enum Kind {
        REFUSED,
        DENIED,
        FAILED,
        UNKNOWN;

        public Failure because(String reason) {
            return new Failure(this, reason, Duration.ZERO);
        }
    }
}
