package io.capstan.gateway.postgres;

import io.capstan.gateway.session.Priority;
import java.util.function.Supplier;

/// What a session cannot do on the event loop. Its priority is worked out only if the pool is full.
record PoolStep(Supplier<Priority> priority, Runnable work) {
    PoolStep(Priority priority, Runnable work) {
        this(() -> priority, work);
    }
}
