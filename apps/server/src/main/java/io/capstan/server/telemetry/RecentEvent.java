package io.capstan.server.telemetry;

/// One of the last lines of a node's log. `level`: `INFO`, `WARNING` or `ERROR`.
public record RecentEvent(long timeMillis, String level, String message) {}
