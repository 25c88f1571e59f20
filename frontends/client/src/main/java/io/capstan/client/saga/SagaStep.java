package io.capstan.client.saga;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// One step of a saga.
///
/// @param after the earlier steps that must be done before it starts
/// @param isPivot whether it is a point of no return: once it has taken effect, the saga only goes
///   forward
/// @param deadline from its first attempt until it is given up
public record SagaStep(
        String name,
        List<String> after,
        SagaAction action,
        Optional<SagaAction> compensation,
        boolean isPivot,
        RetryPolicy retry,
        Optional<Duration> deadline) {
    public SagaStep {
        InvalidSagaException.requireName("a step", name);
        after = List.copyOf(after);
        deadline = deadline.map(time -> InvalidSagaException.requireTime("a deadline", time));
    }

    public static SagaStep of(String name, SagaAction action) {
        return new SagaStep(
                name,
                List.of(),
                action,
                Optional.empty(),
                false,
                RetryPolicy.DEFAULT,
                Optional.empty());
    }

    public SagaStep compensatedBy(SagaAction undo) {
        return new SagaStep(name, after, action, Optional.of(undo), isPivot, retry, deadline);
    }

    public SagaStep startingAfter(List<String> steps) {
        return new SagaStep(name, steps, action, compensation, isPivot, retry, deadline);
    }

    public SagaStep asPivot() {
        return new SagaStep(name, after, action, compensation, true, retry, deadline);
    }

    public SagaStep withRetry(RetryPolicy policy) {
        return new SagaStep(name, after, action, compensation, isPivot, policy, deadline);
    }

    public SagaStep withDeadline(Duration time) {
        return new SagaStep(name, after, action, compensation, isPivot, retry, Optional.of(time));
    }
}
