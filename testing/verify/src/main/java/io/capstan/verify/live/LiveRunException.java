package io.capstan.verify.live;

/// A run cannot start or continue, because a process does not start or a port is taken, for
/// example. The message is for people.
public final class LiveRunException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LiveRunException(String message) {
        super(message);
    }

    public LiveRunException(String message, Throwable cause) {
        super(message, cause);
    }
}
