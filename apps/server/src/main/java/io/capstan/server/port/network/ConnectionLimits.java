package io.capstan.server.port.network;

import java.time.Duration;

/// Limits of a node's native port. Members of the cluster whose address is known do not count
/// towards the numbers of connections.
///
/// - `unidentified`: connections that have not sent a complete frame yet. Above it, the newest one
///   that has been idle for [#MIN_IDLE] is refused, or else the oldest one: so a client that
///   connects and sends a frame is served even during a flood of silent connections.
/// - `external`: connections of clients and of nodes not known yet. Above it, the newest one that
///   has been idle for [#EVICTION_IDLE] is refused, or else the one that has just been identified.
/// - `firstFrameTimeout`: until the first complete frame; then the connection is refused.
/// - `frameTimeout`: from a frame's first byte to its last; then the connection is refused.
/// - `unreadAnswerTimeout`: how long answers may wait without the other side reading any; then the
///   connection is closed.
/// - `partialFrameBytes`: of incomplete frames over all connections. Above it, the connection with
///   the oldest incomplete frame is refused.
/// - `answerBytes`: answers that wait for one client. Above it, that client's connection is not
///   read, and its answers are dropped and counted.
/// - `totalAnswerBytes`: answers that wait for all clients. Above it, answers are dropped and
///   counted, and the connection that has read nothing for the longest is closed, if that is longer
///   than [#MIN_IDLE].
/// - `checkInterval`: how often the timeouts are checked.
public record ConnectionLimits(
        int unidentified,
        int external,
        Duration firstFrameTimeout,
        Duration frameTimeout,
        Duration unreadAnswerTimeout,
        long partialFrameBytes,
        int answerBytes,
        long totalAnswerBytes,
        Duration checkInterval) {
    /// A connection counts as idle only after this long.
    static final Duration MIN_IDLE = Duration.ofSeconds(1);

    /// A client that has sent nothing for this long may be refused in favour of a new one.
    static final Duration EVICTION_IDLE = Duration.ofSeconds(60);

    public static final ConnectionLimits DEFAULT =
            new ConnectionLimits(
                    256,
                    2_000,
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(20),
                    64L << 20,
                    16 << 20,
                    128L << 20,
                    Duration.ofSeconds(1));
}
