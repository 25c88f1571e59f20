package io.capstan.cql.store;

import io.capstan.client.Promise;
import java.util.function.UnaryOperator;

/// Fails the promise of a call of the [RowStore].
public final class StoreFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient StoreOutcome outcome;

    StoreFailure(StoreOutcome outcome) {
        super(null, null, false, false);
        this.outcome = outcome;
    }

    static <T> Promise<T> of(StoreOutcome outcome) {
        return Promise.failed(new StoreFailure(outcome));
    }

    /// The call's outcome as a value, however it ends.
    public static Promise<StoreOutcome> outcomeOf(Promise<?> call) {
        return call.map(_ -> StoreOutcome.DONE)
                .recover(StoreFailure.class, failure -> Promise.of(failure.outcome));
    }

    /// The call, with another outcome if it fails.
    static <T> Promise<T> restated(Promise<T> call, UnaryOperator<StoreOutcome> change) {
        return call.recover(StoreFailure.class, failure -> of(change.apply(failure.outcome)));
    }

    public StoreOutcome outcome() {
        return outcome;
    }
}
