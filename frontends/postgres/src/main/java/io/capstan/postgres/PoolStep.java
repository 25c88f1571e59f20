package io.capstan.postgres;

import io.capstan.serving.session.Priority;
import java.util.function.Supplier;

/// What a session cannot do on the event loop. Its priority is worked out only if the pool is full.
/// Only a step that is optional and not urgent can be withdrawn while it waits for a thread.
record PoolStep(Supplier<Priority> priority, boolean isOptional, Runnable work) {
    PoolStep(Priority priority, Runnable work) {
        this(() -> priority, true, work);
    }
}
