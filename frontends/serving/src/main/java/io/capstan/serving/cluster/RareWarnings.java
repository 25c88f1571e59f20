package io.capstan.serving.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/// Logs what a gateway cannot tell its clients, each kind at most once a minute.
public final class RareWarnings {
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final GatewayLoop loop;
    private final Map<String, Long> loggedNanos = new TreeMap<>();

    public RareWarnings(GatewayLoop loop) {
        this.loop = loop;
    }

    /// `kind` has nothing that a client has chosen.
    public void warn(String kind, String line) {
        long now = loop.monotonicNanos();
        loggedNanos.values().removeIf(nanos -> now - nanos > INTERVAL.toNanos());
        if (loggedNanos.putIfAbsent(kind, now) == null) loop.warn(line);
    }
}
