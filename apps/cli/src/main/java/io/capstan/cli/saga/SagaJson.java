package io.capstan.cli.saga;

import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaEvent;
import io.capstan.client.saga.SagaStatus;
import io.capstan.client.saga.SagaStep;
import io.capstan.client.saga.StepStatus;
import io.capstan.json.JsonObject;

/// Sagas as `--json` prints them.
final class SagaJson {
    private SagaJson() {}

    static JsonObject of(SagaStatus saga) {
        return new JsonObject()
                .put("saga", saga.id())
                .put("name", saga.name())
                .put("state", SagaText.word(saga.state()))
                .put("needsDecision", saga.needsDecision())
                .put("detail", saga.detail())
                .put("owner", saga.owner())
                .put("node", saga.node())
                .put("started", saga.started())
                .put("updated", saga.updated())
                .put("steps", saga.steps().stream().map(SagaJson::of).toList())
                .put("timeline", saga.timeline().stream().map(SagaJson::of).toList());
    }

    private static JsonObject of(StepStatus step) {
        return new JsonObject()
                .put("name", step.name())
                .put("state", SagaText.word(step.state()))
                .put("attempts", step.attempts())
                .put("result", step.result().map(value -> new JsonObject.Raw(value.toJson())))
                .put("error", step.error())
                .put("nextAttempt", step.nextAttempt());
    }

    private static JsonObject of(SagaEvent event) {
        return new JsonObject()
                .put("time", event.time())
                .put("node", event.node())
                .put("step", event.step())
                .put("event", SagaText.word(event.kind()))
                .put("detail", event.detail());
    }

    static JsonObject of(SagaDefinition definition) {
        return new JsonObject()
                .put("name", definition.name())
                .put("steps", definition.steps().stream().map(SagaJson::of).toList());
    }

    private static JsonObject of(SagaStep step) {
        return new JsonObject()
                .put("name", step.name())
                .put("after", step.after())
                .put("pivot", step.isPivot())
                .put("does", SagaText.describe(step.action()))
                .put("compensation", step.compensation().map(SagaText::describe));
    }
}
