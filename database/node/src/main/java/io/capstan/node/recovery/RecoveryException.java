package io.capstan.node.recovery;

/// A recovery is refused or cannot go on. The message tells people why, and what to do.
public final class RecoveryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public RecoveryException(String message) {
        super(message);
    }
}
