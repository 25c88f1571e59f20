package io.capstan.server.admin;

import java.time.Duration;

/// Limits of the admin port.
///
/// - `connections`: open connections. Above it, the newest connection that has been idle for
///   [#MIN_IDLE] is refused; if there is none, the one that has just connected.
/// - `firstRequestTimeout`: from connecting to the last byte of the first request; then 408.
/// - `idleTimeout`: from a response to the last byte of the next request; then the connection is
///   closed, with 408 if a request has begun.
/// - `responseTimeout`: for the client to read a response; then the connection is closed.
/// - `checkInterval`: how often the timeouts are checked.
///
/// A request has at most [#MAX_LINE_BYTES] bytes in its first line, [#MAX_HEADER_BYTES] in its
/// headers and [#MAX_BODY_BYTES] in its body; otherwise the response is 414, 431 or 413. The next
/// request on a connection is read only after the previous response was sent.
public record AdminLimits(
        int connections,
        Duration firstRequestTimeout,
        Duration idleTimeout,
        Duration responseTimeout,
        Duration checkInterval) {
    static final int MAX_LINE_BYTES = 4 << 10;
    static final int MAX_HEADER_BYTES = 8 << 10;
    static final int MAX_BODY_BYTES = 4 << 10;

    /// Where other nodes send the tasks of index builds, each with the definition of a table.
    public static final String BUILD_TASK_PATH = "/sessions/1/build";

    /// The limit of a body for these, and for the console, which receives rows and SQL scripts.
    static final int MAX_CONSOLE_BODY_BYTES = 256 << 10;

    /// A connection counts as idle only after this long.
    static final Duration MIN_IDLE = Duration.ofSeconds(1);

    public static final AdminLimits DEFAULT =
            new AdminLimits(
                    128,
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(1));
}
