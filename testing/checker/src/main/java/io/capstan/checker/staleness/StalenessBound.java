package io.capstan.checker.staleness;

import java.math.BigDecimal;

/// The maximum staleness of a read.
///
/// @param nanos the bound
/// @param clockErrorNanos the largest difference between the clocks that gave the times
/// @param since from when on later reads must find a version or a newer one
public record StalenessBound(long nanos, long clockErrorNanos, KnownSince since) {
    private static final int NANO_DIGITS = 9;

    /// The event that makes a version known.
    public enum KnownSince {
        /// The acknowledgement of its write.
        ACKNOWLEDGED,
        /// The end of the first read that found it; only if the history has versions.
        READ
    }

    public StalenessBound {
        if (nanos < 0 || clockErrorNanos < 0) {
            throw new IllegalArgumentException("a staleness bound must not be negative");
        }
    }

    /// A bound relative to acknowledged writes.
    public StalenessBound(long nanos, long clockErrorNanos) {
        this(nanos, clockErrorNanos, KnownSince.ACKNOWLEDGED);
    }

    /// Formats a duration in seconds, such as `1.25s`.
    static String formatSeconds(long nanos) {
        BigDecimal seconds = BigDecimal.valueOf(nanos, NANO_DIGITS);
        return (seconds.signum() == 0 ? "0" : seconds.stripTrailingZeros().toPlainString()) + "s";
    }
}
