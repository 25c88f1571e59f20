package io.capstan.saga.engine.step;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.saga.KeyOperation;
import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaStep;
import io.capstan.client.saga.SagaValue;
import io.capstan.saga.engine.port.HttpCall;
import io.capstan.saga.engine.rules.Attempt;
import io.capstan.saga.store.Lease;
import io.capstan.saga.store.SagaPlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ValuesTest {
    private static SagaPlan plan(SagaAction action, Object value) {
        var definition = SagaDefinition.named("trip").then(SagaStep.of("a", action));
        return new SagaPlan("id", 1, "ann", definition, SagaValue.fields(Map.of("x", value)));
    }

    private static HttpCall call(SagaAction.Http http, Object value) {
        var attempt =
                new Attempt(
                        plan(http, value),
                        new Lease(1, 1),
                        0,
                        Attempt.Task.ACTION,
                        SagaValue.Fields.NONE,
                        false,
                        true,
                        Optional.empty());
        return HttpSteps.call(attempt, http, http.timeout());
    }

    @Test
    void aValueChangesNeitherTheUrlNorTheBodyAroundIt() {
        var http =
                SagaAction.http("POST", "http://s/a/${input.x}?b=1")
                        .withBody(List.of("${input.x}"));

        HttpCall call = call(http, "../?c=\" ${saga.id}");

        assertThat(call.url()).hasToString("http://s/a/..%2F%3Fc%3D%22%20%24%7Bsaga.id%7D?b=1");
        assertThat(call.body()).contains("[\"../?c=\\\" ${saga.id}\"]");
        assertThat(call(http, 7).body()).contains("[7]");
        assertThat(call.headers()).containsEntry("Idempotency-Key", "id.0000000000000001.a");
    }

    @Test
    void aValueThatWouldNameAnotherResourceOrHeaderIsDenied() {
        var http = SagaAction.http("DELETE", "http://s/a/${input.x}").withHeader("X", "${input.x}");

        for (String value : List.of("", ".", "..", "a\r\nB: c"))
            assertThatThrownBy(() -> call(http, value)).isInstanceOf(StepFailure.class);
    }

    @Test
    void ofALargeResultOnlyWhatTheSagaUsesIsKept() {
        SagaPlan plan =
                plan(SagaAction.transaction(new KeyOperation.Delete("t", "${steps.a.seats.1}")), 0);
        SagaValue large = SagaValue.of(Map.of("seats", List.of(4, 5), "map", "x".repeat(9_000)));

        assertThat(Results.fit(plan, 0, large).map(SagaValue::toJson))
                .contains("{\"seats\":{\"1\":5}}");
    }
}
