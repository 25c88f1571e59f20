package io.capstan.core.access;

import io.capstan.core.Bytes;

/// What SCRAM-SHA-256 stores instead of a password (RFC 5802, section 3).
public record PasswordVerifier(int iterations, Bytes salt, Bytes storedKey, Bytes serverKey) {
    public static final int MIN_ITERATIONS = 4096;

    /// The admin port computes them itself, on its only thread.
    public static final int MAX_ITERATIONS = 100_000;

    private static final int KEY_BYTES = 32;
    private static final int MAX_SALT_BYTES = 64;

    public boolean isValid() {
        return iterations >= MIN_ITERATIONS
                && iterations <= MAX_ITERATIONS
                && !salt.isEmpty()
                && salt.length() <= MAX_SALT_BYTES
                && storedKey.length() == KEY_BYTES
                && serverKey.length() == KEY_BYTES;
    }

    /// A verifier allows guessing the password offline, so it stays out of logs.
    @Override
    public String toString() {
        return "SCRAM-SHA-256";
    }
}
