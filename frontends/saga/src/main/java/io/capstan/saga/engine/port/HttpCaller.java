package io.capstan.saga.engine.port;

import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/// Sends the requests of HTTP steps.
public interface HttpCaller {
    /// Why this node may not call the scheme, host and port of this URL; empty if it may.
    Optional<String> refusal(URI url);

    /// Sends the request once, and follows no redirect. It does not wait. The result completes
    /// within the call's timeout, on any thread, and never exceptionally.
    CompletionStage<HttpAnswer> send(HttpCall call);

    /// Whether the host's circuit breaker lets a failed request be repeated now. If it does
    /// although it is open, that request is its probe.
    default boolean mayRetry(URI url) {
        return true;
    }
}
