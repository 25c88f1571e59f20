package io.capstan.etcd.message;

/// Ends a call with an error. It does not leave this module.
@SuppressWarnings("serial")
public final class StatusException extends RuntimeException {
    private final Status status;

    public StatusException(Status status) {
        super(status.message(), null, false, false);
        this.status = status;
    }

    public Status status() {
        return status;
    }
}
