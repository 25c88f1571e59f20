package io.capstan.server.telemetry;

import io.capstan.core.request.OperationKind;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import java.util.Arrays;
import java.util.List;

/// The requests that a node has answered since its start.
///
/// `doneWithin`: for each of the [#boundsMillis], how many successful requests took no longer.
public record RequestTotals(long done, long failed, List<Long> doneWithin) {
    public static List<Double> boundsMillis() {
        return Arrays.stream(RequestMetrics.BUCKETS).map(bound -> bound.toNanos() / 1e6).toList();
    }

    static RequestTotals of(MeterRegistry registry) {
        long done = 0;
        long failed = 0;
        long[] within = new long[RequestMetrics.BUCKETS.length];
        for (Timer timer : registry.find(Metric.REQUEST_DURATION.key()).timers()) {
            if (!"done".equals(timer.getId().getTag("outcome"))) {
                failed += timer.count();
                continue;
            }
            // A feed's poll waits on purpose, and is no load.
            if (OperationKind.FEED.label().equals(timer.getId().getTag("operation"))) continue;
            done += timer.count();
            CountAtBucket[] buckets = timer.takeSnapshot().histogramCounts();
            for (int i = 0; i < within.length; i++) within[i] += (long) buckets[i].count();
        }
        return new RequestTotals(done, failed, Arrays.stream(within).boxed().toList());
    }
}
