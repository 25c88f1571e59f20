package io.capstan.server.telemetry;

import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.actor.ActorAddress;

/// One span of a traced request on a node: a piece of work, or a wait.
///
/// - `context`: the trace and this span's id; `parent`: the id of the enclosing span.
/// - `where`: the replica, or the node whose router handled the request.
/// - `startMicros`: by the wall clock of the node's machine, since 1970. `tookMicros`: the
///   duration.
/// - `ended`: false if no end was recorded; the duration is then the time to the last recorded
///   point.
record Span(
        Kind kind,
        TraceContext context,
        long parent,
        ActorAddress where,
        long startMicros,
        long tookMicros,
        boolean ended,
        String detail) {
    /// What a span measures. People see the words.
    enum Kind {
        /// From receiving the client's request to sending its outcome.
        REQUEST(1, "request"),
        /// From sending the request to a replica to receiving its answer.
        ASK(2, "ask"),
        /// From a replica receiving the request to its sending the outcome.
        SERVE(3, "serve"),
        /// Until the entry is written to the log.
        APPEND(4, "append"),
        /// Until the entry is durable on this node.
        FSYNC(5, "fsync"),
        /// Until the replica knows that the entry is committed.
        COMMIT(6, "commit"),
        /// Until the entry is applied.
        APPLY(7, "apply"),
        /// Reported by the client: from sending the request to receiving the outcome.
        CLIENT(8, "client");

        private final int number;
        private final String word;

        Kind(int number, String word) {
            this.number = number;
            this.word = word;
        }

        /// Distinguishes spans of different kinds that start at the same time.
        int number() {
            return number;
        }

        String word() {
            return word;
        }
    }
}
