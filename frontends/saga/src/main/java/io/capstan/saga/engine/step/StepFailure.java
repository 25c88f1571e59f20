package io.capstan.saga.engine.step;

import io.capstan.client.saga.Template;
import io.capstan.core.field.Fields;
import io.capstan.core.request.Refusal;
import io.capstan.saga.engine.rules.AttemptOutcome;

/// Ends an attempt early, and carries its outcome.
final class StepFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final AttemptOutcome.Kind kind;
    private transient Fields place = Fields.NONE;

    StepFailure(AttemptOutcome.Kind kind, String reason) {
        super(reason, null, false, false);
        this.kind = kind;
    }

    /// The data do not allow the step.
    static StepFailure refused(String reason) {
        return new StepFailure(AttemptOutcome.Kind.REFUSED, reason);
    }

    /// The step cannot run, whatever the data are.
    static StepFailure denied(String reason) {
        return new StepFailure(AttemptOutcome.Kind.DENIED, reason);
    }

    AttemptOutcome.Failure outcome() {
        return kind.because(String.valueOf(getMessage()));
    }

    StepFailure at(Template.Reference reference) {
        place = place.with(Refusal.SAGA_REFERENCE, reference.toString());
        return this;
    }

    /// Where in the step it is, in the fields of a refusal.
    Fields place() {
        return place;
    }
}
