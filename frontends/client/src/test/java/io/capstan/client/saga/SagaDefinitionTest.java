package io.capstan.client.saga;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class SagaDefinitionTest {
    private static final SagaAction CALL = SagaAction.http("POST", "http://service/");
    private static final SagaStep FIRST = SagaStep.of("a", CALL);

    @Test
    void aStepCannotUseTheResultOfAParallelOne() {
        SagaStep second = SagaStep.of("b", SagaAction.http("GET", "http://s/${steps.a.id}"));

        assertThatThrownBy(() -> SagaDefinition.named("trip").thenInParallel(FIRST, second))
                .hasMessage("step b: ${steps.a.id} names no step that is done before this one");
    }

    @Test
    void aCompensationAfterThePivotIsRefused() {
        SagaStep second = SagaStep.of("b", CALL).compensatedBy(CALL);

        assertThatThrownBy(() -> SagaDefinition.named("trip").then(FIRST.asPivot()).then(second))
                .hasMessageStartingWith("step b: its compensation could never run");
    }

    @Test
    void noValueCanChooseTheHost() {
        for (String url :
                List.of(
                        "${input.url}",
                        "http://s${input.x}/",
                        "http://s:${input.x}",
                        "http://a@s/"))
            assertThatThrownBy(() -> SagaAction.http("GET", url))
                    .hasMessageContaining("must begin like");
    }
}
