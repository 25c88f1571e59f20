package io.capstan.client.net.security;

/// A certificate, key or password cannot be used. The message names the cause and the remedy.
public final class CredentialsException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public CredentialsException(String message) {
        super(message);
    }

    public CredentialsException(String message, Throwable cause) {
        super(message, cause);
    }
}
