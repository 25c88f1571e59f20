package io.capstan.node.statistics;

/// The share of its time that a node spends in turns, averaged over some seconds. A turn lasts as
/// long as its slowest loop.
final class BusyMeter {
    private static final double AVERAGED_NANOS = 10e9;

    private long sinceNanos;
    private long turnNanos;
    private double share;

    BusyMeter(long nowNanos) {
        sinceNanos = nowNanos;
    }

    void turnTook(long nanos) {
        turnNanos += nanos;
    }

    int percent(long nowNanos) {
        double passed = (double) (nowNanos - sinceNanos);
        share += ((double) turnNanos - share * passed) / Math.max(passed, AVERAGED_NANOS);
        sinceNanos = nowNanos;
        turnNanos = 0;
        return Math.clamp(Math.round(100 * share), 0, 100);
    }
}
