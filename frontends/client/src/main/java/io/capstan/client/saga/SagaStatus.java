package io.capstan.client.saga;

import io.capstan.core.Internal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A saga as the cluster has stored it.
///
/// @param name that of its definition
/// @param owner the user with whose grants its steps run
/// @param needsDecision whether it is paused, or something that it cannot give up keeps failing
/// @param detail why it is compensated or needs a decision; else empty
/// @param node the one that runs it, or did so last
/// @param steps in the order of the definition
public record SagaStatus(
        String id,
        String name,
        String owner,
        SagaState state,
        boolean needsDecision,
        String detail,
        String node,
        Instant started,
        Instant updated,
        List<StepStatus> steps,
        List<SagaEvent> timeline) {
    public SagaStatus {
        steps = List.copyOf(steps);
        timeline = List.copyOf(timeline);
    }

    /// How many steps have taken effect, and are not being compensated.
    public int stepsDone() {
        return (int) steps.stream().filter(step -> step.state() == StepStatus.State.DONE).count();
    }

    /// The same without results and timeline, for lists.
    public SagaStatus summary() {
        return new SagaStatus(
                id,
                name,
                owner,
                state,
                needsDecision,
                detail,
                node,
                started,
                updated,
                steps.stream()
                        .map(step ->
                                new StepStatus(
                                        step.name(),
                                        step.state(),
                                        step.attempts(),
                                        Optional.empty(),
                                        "",
                                        step.nextAttempt()))
                        .toList(),
                List.of());
    }

    @Internal
    public SagaStatus withId(String other) {
        return new SagaStatus(
                other,
                name,
                owner,
                state,
                needsDecision,
                detail,
                node,
                started,
                updated,
                steps,
                timeline);
    }
}
