package io.capstan.bench.kv;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;

/// The latencies of successful operations, and the number of failed ones by error code.
/// Thread-safe.
final class LatencyRecorder {
    /// Latencies keep three significant digits; longer ones than an hour count as an hour.
    private static final int SIGNIFICANT_DIGITS = 3;

    private static final long MAX_NANOS = TimeUnit.HOURS.toNanos(1);

    private final ConcurrentHistogram nanos =
            new ConcurrentHistogram(MAX_NANOS, SIGNIFICANT_DIGITS);
    private final ConcurrentSkipListMap<String, LongAdder> errors = new ConcurrentSkipListMap<>();

    void recordSuccess(long tookNanos) {
        nanos.recordValue(Math.clamp(tookNanos, 0, MAX_NANOS));
    }

    void recordErrors(String code, long times) {
        errors.computeIfAbsent(code, _ -> new LongAdder()).add(times);
    }

    long operations() {
        return nanos.getTotalCount();
    }

    /// The latency in milliseconds that this percentage of the operations did not exceed; 0 if
    /// there were none.
    double millis(double percentile) {
        return nanos.getValueAtPercentile(percentile) / (double) TimeUnit.MILLISECONDS.toNanos(1);
    }

    SortedMap<String, Long> errors() {
        TreeMap<String, Long> counts = new TreeMap<>();
        errors.forEach((code, times) -> counts.put(code, times.sum()));
        return Collections.unmodifiableSortedMap(counts);
    }
}
