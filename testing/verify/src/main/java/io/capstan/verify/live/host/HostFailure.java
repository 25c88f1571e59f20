package io.capstan.verify.live.host;

/// The machine refuses to create or change a host. The message is for people.
public final class HostFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    HostFailure(String message) {
        super(message);
    }

    HostFailure(String action, Throwable cause) {
        super("cannot " + action + ": " + cause.getMessage(), cause);
    }
}
