package io.capstan.saga.store;

import io.capstan.client.saga.SagaEvent;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaStatus;
import io.capstan.client.saga.StepStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// How far a saga has come. Only the holder of `lease` writes it.
///
/// @param node the name of the node that has or last had the lease
/// @param state never `PAUSED`, so that a paused saga remembers its direction
/// @param isRestored whether it comes from a backup, and so may have gone further than it knows
/// @param reason why it is compensated
public record SagaRecord(
        String id,
        String name,
        String owner,
        Instant started,
        Instant updated,
        Lease lease,
        String node,
        SagaState state,
        boolean isPaused,
        boolean isRestored,
        String reason,
        List<StepRecord> steps,
        List<SagaEvent> timeline) {
    private static final String RESTORED =
            "it was restored from a backup, and may have gone further before; check its services,"
                    + " then resume or compensate it";

    public SagaRecord {
        steps = List.copyOf(steps);
        timeline = List.copyOf(timeline);
    }

    public static SagaRecord of(SagaPlan plan, Lease lease, String node, Instant now) {
        return new SagaRecord(
                plan.id(),
                plan.definition().name(),
                plan.owner(),
                now,
                now,
                lease,
                node,
                SagaState.RUNNING,
                false,
                false,
                "",
                plan.definition().steps().stream()
                        .map(step -> StepRecord.pending(step.name()))
                        .toList(),
                List.of(new SagaEvent(now, node, "", SagaEvent.Kind.STARTED, "")));
    }

    /// Whether the row of its lease exists, unless it was restored from a backup.
    public boolean needsRunner() {
        return !isPaused && !state.hasEnded();
    }

    /// The same saga, once it is known that the row of its lease is missing.
    SagaRecord restored() {
        return new SagaRecord(
                id, name, owner, started, updated, lease, node, state, true, true, reason, steps,
                timeline);
    }

    public SagaStatus status() {
        Optional<String> decision =
                steps.stream()
                        .filter(StepRecord::needsDecision)
                        .findFirst()
                        .map(SagaRecord::problem)
                        .or(() -> Optional.of(RESTORED).filter(_ -> isPaused));
        return new SagaStatus(
                id,
                name,
                owner,
                isPaused ? SagaState.PAUSED : state,
                decision.isPresent(),
                decision.orElse(reason),
                node,
                started,
                updated,
                steps.stream().map(StepRecord::status).toList(),
                timeline);
    }

    private static String problem(StepRecord step) {
        return (step.state() == StepStatus.State.COMPENSATING ? "the compensation of " : "step ")
                + step.name()
                + (step.activity() == StepRecord.Activity.BLOCKED
                        ? " cannot go on: "
                        : " keeps failing: ")
                + step.error();
    }
}
