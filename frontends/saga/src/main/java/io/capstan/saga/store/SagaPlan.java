package io.capstan.saga.store;

import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaStep;
import io.capstan.client.saga.SagaValue;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/// What never changes in a saga. It is stored with all compensations before the first step runs.
///
/// @param instance a random number, which tells apart sagas that had the same id
public record SagaPlan(
        String id, long instance, String owner, SagaDefinition definition, SagaValue.Fields input) {
    public SagaStep step(int number) {
        return definition.steps().get(number);
    }

    /// The idempotency key of a step's action.
    public String key(int step) {
        return SagaId.parse(id).name()
                + "."
                + HexFormat.of().toHexDigits(instance)
                + "."
                + step(step).name();
    }

    /// The names of those that its actions use.
    public List<String> databases() {
        return definition.steps().stream()
                .flatMap(step ->
                        step.action() instanceof SagaAction.Sql sql
                                ? Stream.of(sql.database())
                                : Stream.<String>empty())
                .distinct()
                .toList();
    }

    public int bytes() {
        return StoredForms.PLAN.encode(this).length();
    }

    /// Whether the other one repeats the request that has started this saga.
    public boolean isRepeatedBy(SagaPlan other) {
        var same = new SagaPlan(id, instance, other.owner, other.definition, other.input);
        return StoredForms.PLAN.encode(this).equals(StoredForms.PLAN.encode(same));
    }
}
