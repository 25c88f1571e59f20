package io.capstan.membership.phi;

import io.capstan.core.Invariant;

/// The latest intervals between the heartbeats of one peer, and how unlikely a silence is, given
/// these intervals.
///
/// Sums are kept in whole microseconds, so that they always match the window exactly.
public final class HeartbeatIntervals {
    /// The number of intervals in the window; a new one replaces the oldest.
    static final int WINDOW = 200;

    /// The smallest deviation that is used, as a part of the normal interval: a link without losses
    /// so far may still lose something.
    static final double MIN_DEVIATION = 0.3;

    private static final long MAX_MICROS = 60_000_000;
    private static final long NANOS_PER_MICRO = 1_000;
    private static final double LN_10 = StrictMath.log(10);

    private final int[] micros = new int[WINDOW];
    private final double minDeviation;
    private int count;
    private int next;
    private long sum;
    private long squares;
    private double mean;
    private double deviation;

    /// `usualNanos`: the interval at which the peer sends; it is the first value in the window.
    public HeartbeatIntervals(long usualNanos) {
        minDeviation = usualNanos * MIN_DEVIATION;
        add(usualNanos);
    }

    /// Adds an interval; intervals longer than a minute count as a minute.
    public void add(long nanos) {
        Invariant.check(nanos >= 0, "an interval of %s ns", nanos);
        long gone = count == WINDOW ? micros[next] : 0;
        int come = (int) Math.min(MAX_MICROS, nanos / NANOS_PER_MICRO);
        micros[next] = come;
        next = (next + 1) % WINDOW;
        count = Math.min(WINDOW, count + 1);
        sum += come - gone;
        squares += (long) come * come - gone * gone;
        updateDistribution();
    }

    private void updateDistribution() {
        double average = (double) sum / count;
        double variance = Math.max(0, (double) squares / count - average * average);
        mean = average * NANOS_PER_MICRO;
        deviation = Math.max(minDeviation, Math.sqrt(variance) * NANOS_PER_MICRO);
    }

    /// The phi value of a silence; 0 if the silence is normal.
    public double phi(long silenceNanos) {
        return Math.max(0, (silenceNanos - mean + deviation) / (deviation * LN_10));
    }

    /// The silence at which phi reaches this value.
    public long silenceNanos(double phi) {
        return (long) (mean - deviation + phi * LN_10 * deviation);
    }
}
