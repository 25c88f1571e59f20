package io.capstan.saga.engine.rules;

import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaStep;
import io.capstan.client.saga.SagaValue;
import io.capstan.saga.store.Lease;
import io.capstan.saga.store.SagaPlan;
import java.time.Duration;
import java.util.Optional;

/// One try of a step, with all that it needs. It is stored as in flight before it starts.
///
/// @param results those of the steps that are done, by name
/// @param inDoubt whether an earlier attempt of the action may have taken effect
/// @param isRefusalFinal whether the saga gives the step up if it is refused
/// @param timeLeft until the deadline of the step or the saga, if one applies
public record Attempt(
        SagaPlan plan,
        Lease lease,
        int step,
        Task task,
        SagaValue.Fields results,
        boolean inDoubt,
        boolean isRefusalFinal,
        Optional<Duration> timeLeft) {
    public enum Task {
        ACTION,
        /// Finds out whether a database step has taken effect. If not, it never will.
        INQUIRY,
        COMPENSATION;

        SagaAction actionOf(SagaStep step) {
            return this == COMPENSATION ? step.compensation().orElseThrow() : step.action();
        }
    }

    public SagaAction action() {
        return task.actionOf(plan.step(step));
    }
}
