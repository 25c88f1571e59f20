package io.capstan.saga.engine.port;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/// One request, ready to be sent. `headers` include its idempotency key and the type of its body.
public record HttpCall(
        String method,
        URI url,
        Map<String, String> headers,
        Optional<String> body,
        Duration timeout) {
    /// The same in all attempts of an action. A compensation has another one.
    public static final String IDEMPOTENCY_KEY = "Idempotency-Key";

    /// In a compensation: the idempotency key of the action that it undoes.
    public static final String COMPENSATES = "Capstan-Compensates";
}
