package io.capstan.serving.session;

/// No further request can be read from a connection. A last message may still be written.
public final class ConnectionEnded extends RuntimeException {
    /// Why a connection has ended.
    public enum Reason {
        /// The client has left, or the network has failed.
        CLOSED,
        /// The read deadline has passed.
        TIMEOUT,
        /// The node stops.
        SHUTDOWN,
        /// Another session has ended this one.
        TERMINATED
    }

    private final Reason reason;

    public ConnectionEnded(Reason reason) {
        super(reason.name(), null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
