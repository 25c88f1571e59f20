package io.capstan.console.saga;

import io.capstan.client.net.Sagas;
import io.capstan.client.saga.SagaEvent;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaStatus;
import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.StepStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// What the page of sagas shows. It is read with the viewer's client, so it has only the sagas that
/// the viewer may see.
public final class SagaPage {
    /// Older ones are found by their id.
    private static final int MAX_LISTED = 50;

    public record ListRequest(boolean unfinishedOnly) {}

    public record OneRequest(String id) {}

    public record Saga(
            String id,
            String name,
            String owner,
            SagaState state,
            boolean needsDecision,
            String detail,
            String node,
            long startedMillis,
            long updatedMillis,
            List<Step> steps,
            List<Event> timeline) {}

    record Step(
            String name,
            StepStatus.State state,
            int attempts,
            Optional<String> result,
            String error,
            Optional<Long> nextAttemptMillis) {}

    record Event(long millis, String node, String step, SagaEvent.Kind kind, String detail) {}

    private SagaPage() {}

    public static List<Saga> list(Sagas sagas, ListRequest request) {
        return (request.unfinishedOnly()
                        ? sagas.listUnfinished(MAX_LISTED)
                        : sagas.list(MAX_LISTED))
                .stream().map(SagaPage::of).toList();
    }

    public static Saga one(Sagas sagas, OneRequest request) {
        return of(sagas.get(request.id()));
    }

    private static Saga of(SagaStatus saga) {
        return new Saga(
                saga.id(),
                saga.name(),
                saga.owner(),
                saga.state(),
                saga.needsDecision(),
                saga.detail(),
                saga.node(),
                saga.started().toEpochMilli(),
                saga.updated().toEpochMilli(),
                saga.steps().stream().map(SagaPage::of).toList(),
                saga.timeline().stream().map(SagaPage::of).toList());
    }

    private static Step of(StepStatus step) {
        return new Step(
                step.name(),
                step.state(),
                step.attempts(),
                step.result().map(SagaValue::toJson),
                step.error(),
                step.nextAttempt().map(Instant::toEpochMilli));
    }

    private static Event of(SagaEvent it) {
        return new Event(it.time().toEpochMilli(), it.node(), it.step(), it.kind(), it.detail());
    }
}
