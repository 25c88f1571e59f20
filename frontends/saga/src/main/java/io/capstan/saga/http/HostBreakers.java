package io.capstan.saga.http;

import io.capstan.overload.CircuitBreaker;
import java.time.Duration;
import java.util.LinkedHashMap;

/// A circuit breaker for each host and port whose last call has failed; for any number of threads.
final class HostBreakers {
    static final CircuitBreaker.Settings SETTINGS =
            new CircuitBreaker.Settings(
                    5, Duration.ofSeconds(1), Duration.ofSeconds(30), Duration.ofSeconds(2));

    /// Beyond so many, the breaker that is oldest is forgotten.
    private static final int MAX_HOSTS = 1_024;

    private final LinkedHashMap<String, CircuitBreaker> failing = new LinkedHashMap<>();

    synchronized boolean tryCall(String host, long nowNanos) {
        CircuitBreaker breaker = failing.get(host);
        return breaker == null || breaker.tryCall(nowNanos);
    }

    synchronized void succeeded(String host) {
        failing.remove(host);
    }

    synchronized void failed(String host, long nowNanos) {
        failing.computeIfAbsent(host, _ -> new CircuitBreaker(SETTINGS)).failed(nowNanos);
        if (failing.size() > MAX_HOSTS) failing.pollFirstEntry();
    }

    /// The hosts to which retries are stopped, or are only probes.
    synchronized long countOpen(long nowNanos) {
        return failing.values().stream()
                .filter(breaker -> breaker.state(nowNanos) != CircuitBreaker.State.CLOSED)
                .count();
    }
}
