package io.capstan.operatorsim.application;

/// The value of a key, and when it expires on the wall clock.
public record Item(long value, long expiryMillis) {
    public static final long NEVER = 0;

    /// It expires, but the protocol promises no time.
    public static final long SOME_TIME = -1;
}
