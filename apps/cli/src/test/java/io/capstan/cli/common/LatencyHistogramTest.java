package io.capstan.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LatencyHistogramTest {
    @Test
    void quantilesAreAtMostOnePercentTooHigh() {
        LatencyHistogram latencies = new LatencyHistogram();
        for (int millis = 1; millis <= 1_000; millis++) latencies.add(millis * 1_000_000L);
        assertThat(latencies.quantile(0.5)).isBetween(500_000_000L, 505_000_000L);
        assertThat(latencies.quantile(0.99)).isBetween(990_000_000L, 1_000_000_000L);
        assertThat(latencies.quantile(1)).isEqualTo(1_000_000_000L);
        assertThat(new LatencyHistogram().quantile(0.5)).isZero();
    }

    @Test
    void everyLatencyHasABucket() {
        LatencyHistogram latencies = new LatencyHistogram();
        for (int bits = 0; bits < Long.SIZE - 1; bits++) latencies.add(1L << bits);
        latencies.add(Long.MAX_VALUE);
        latencies.add(-1);
        assertThat(latencies.quantile(1)).isEqualTo(Long.MAX_VALUE);
    }
}
