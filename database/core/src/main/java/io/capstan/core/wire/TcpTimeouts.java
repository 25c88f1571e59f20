package io.capstan.core.wire;

/// When a connection gives up on a host that has vanished. A value of 0 means the node's default.
///
/// @param idleSeconds the silence before the first keepalive probe
/// @param intervalSeconds the time between probes
/// @param count the unanswered probes that end the connection
/// @param userTimeoutMillis how long sent data or a probe may stay unanswered; it replaces `count`
public record TcpTimeouts(int idleSeconds, int intervalSeconds, int count, int userTimeoutMillis) {
    public static final TcpTimeouts DEFAULT = new TcpTimeouts(0, 0, 0, 0);
}
