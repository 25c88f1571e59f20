package io.capstan.cli.common;

import io.capstan.json.JsonObject;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/// A histogram of latencies. A quantile is at most 1 % too high. Not for several threads at once.
public final class LatencyHistogram {
    private static final int DIGITS = 2;

    private final Histogram histogram = new Histogram(DIGITS);
    private long most;

    /// `nanos`: a negative number counts as zero.
    public void add(long nanos) {
        long taken = Math.max(0, nanos);
        histogram.recordValue(taken);
        most = Math.max(most, taken);
    }

    /// The latency, in nanoseconds, that the part `quantile` (0 to 1) did not exceed; 0 if there is
    /// none.
    public long quantile(double quantile) {
        return Math.min(histogram.getValueAtPercentile(quantile * 100), most);
    }

    public String plain() {
        return String.format(
                Locale.ROOT,
                "p50 %.1f ms, p99 %.1f ms, longest %.1f ms",
                millis(quantile(0.5)),
                millis(quantile(0.99)),
                millis(most));
    }

    /// Adds the same figures to an object.
    public void addTo(JsonObject object) {
        object.put("p50_millis", JsonObject.decimal(millis(quantile(0.5)), 3))
                .put("p99_millis", JsonObject.decimal(millis(quantile(0.99)), 3))
                .put("max_millis", JsonObject.decimal(millis(most), 3));
    }

    private static double millis(long nanos) {
        return (double) nanos / TimeUnit.MILLISECONDS.toNanos(1);
    }
}
