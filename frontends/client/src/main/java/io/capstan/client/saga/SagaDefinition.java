package io.capstan.client.saga;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Steps that either all take effect, or are undone by their compensations. Garcia-Molina and
/// Salem, "Sagas" (1987).
///
/// ```java
/// SagaDefinition.named("trip").thenInParallel(flight, hotel).then(payment.asPivot()).then(mail)
/// ```
///
/// @param deadline from the start until the saga is compensated, unless it has passed its pivot
public record SagaDefinition(String name, List<SagaStep> steps, Optional<Duration> deadline) {
    public static final int MAX_STEPS = 64;

    public SagaDefinition {
        InvalidSagaException.requireName("a saga", name);
        steps = List.copyOf(steps);
        deadline = deadline.map(time -> InvalidSagaException.requireTime("a deadline", time));
        InvalidSagaException.unless(
                steps.size() <= MAX_STEPS, "a saga can have at most " + MAX_STEPS + " steps");
        new StepOrder(steps).check();
    }

    /// A saga that has no steps yet.
    public static SagaDefinition named(String name) {
        return new SagaDefinition(name, List.of(), Optional.empty());
    }

    /// Adds a step that starts when all earlier ones are done.
    public SagaDefinition then(SagaStep step) {
        return thenInParallel(step);
    }

    /// Adds steps that start together when all earlier ones are done.
    public SagaDefinition thenInParallel(SagaStep... parallel) {
        List<String> last = new ArrayList<>(steps.stream().map(SagaStep::name).toList());
        steps.forEach(step -> last.removeAll(step.after()));
        List<SagaStep> all = new ArrayList<>(steps);
        for (SagaStep step : parallel) all.add(step.startingAfter(last));
        return new SagaDefinition(name, all, deadline);
    }

    /// Adds a step that waits only for those that [it names][SagaStep#startingAfter].
    public SagaDefinition with(SagaStep step) {
        List<SagaStep> all = new ArrayList<>(steps);
        all.add(step);
        return new SagaDefinition(name, all, deadline);
    }

    public SagaDefinition withDeadline(Duration time) {
        return new SagaDefinition(name, steps, Optional.of(time));
    }
}
