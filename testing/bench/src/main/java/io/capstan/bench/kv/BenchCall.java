package io.capstan.bench.kv;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The request or transaction that every slot of a [ClosedLoop] repeats. Thread-safe.
@FunctionalInterface
interface BenchCall {
    String SUCCESS = "";
    String UNKNOWN = "unknown";

    /// A read that succeeded but did not return the stored value.
    String WRONG_ANSWER = "wrong answer";

    /// Does not wait. `completed` later receives [#SUCCESS] or the name of the error.
    void start(CapstanClient session, Randomness random, Consumer<String> completed);

    /// How the table contradicts the answers so far; empty if it does not. No call may be running.
    default Optional<String> findContradiction() {
        return Optional.empty();
    }

    /// The name of a transaction's failure; [#SUCCESS] if there is none.
    static String errorOf(@Nullable Throwable failure) {
        if (failure == null) return SUCCESS;
        if (failure instanceof CapstanException known)
            return known.code().map(ErrorCode::toString).orElse(UNKNOWN);
        return failure.getCause() == null
                ? failure.getClass().getSimpleName()
                : errorOf(failure.getCause());
    }
}
