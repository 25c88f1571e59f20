package io.capstan.server.port.network;

/// The other side may not use its connection. It is told the message, and so is the log.
public final class ConnectionRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final RefusalReason reason;

    public ConnectionRefused(RefusalReason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    public RefusalReason reason() {
        return reason;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
