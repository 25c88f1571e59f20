package io.capstan.server.port;

/// A disk, store or network port failed, and the node must stop: it can no longer back its answers
/// with durable state. The message tells people what failed and what to do.
public final class PortFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public PortFailure(String what) {
        super(what);
    }

    public PortFailure(String what, Throwable cause) {
        super(what, cause);
    }
}
