package io.capstan.saga.engine.port;

import io.capstan.client.saga.SagaValue;
import java.time.Duration;

/// What has become of an [HttpCall]. A `retryAfter` of zero names no time.
public sealed interface HttpAnswer {
    /// Any answer of the service. `body` is its JSON, else its text, or null if it has none or is a
    /// too large error.
    record Response(int status, SagaValue body, Duration retryAfter) implements HttpAnswer {}

    /// A success whose body was not read.
    record TooLarge(int maxBytes) implements HttpAnswer {}

    /// The service has certainly not received the request, for example because it refused the
    /// connection.
    record NotSent(String reason) implements HttpAnswer {}

    /// The service may have received the request, or may still receive it.
    record Unknown(String reason) implements HttpAnswer {}
}
