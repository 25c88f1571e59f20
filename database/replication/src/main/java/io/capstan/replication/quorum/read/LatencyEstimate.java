package io.capstan.replication.quorum.read;

/// Estimates how long replicas take to answer, and so when to ask another one.
///
/// It tracks the 99th percentile: the estimate rises quickly and falls slowly, so that about one
/// answer in a hundred takes longer (Robbins and Monro, "A Stochastic Approximation Method", 1951,
/// for a quantile).
final class LatencyEstimate {
    private static final long MIN_NANOS = 2_000_000;
    private static final long MAX_NANOS = 200_000_000;
    private static final double QUANTILE = 0.99;
    private static final double STEP = 0.05;

    private double nanos = 20_000_000;

    void answered(long tookNanos) {
        double step = nanos * STEP;
        nanos += tookNanos > nanos ? step * QUANTILE : -step * (1 - QUANTILE);
        nanos = Math.clamp(nanos, MIN_NANOS, MAX_NANOS);
    }

    /// After this time without an answer, another replica is asked.
    long timeoutNanos() {
        return (long) nanos;
    }
}
