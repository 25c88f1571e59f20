package io.capstan.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cli.common.LatencyHistogram;
import org.junit.jupiter.api.Test;

class OpenLoopScheduleTest {
    @Test
    void dueTimesDependOnlyOnTheRowNumber() {
        assertThat(OpenLoopSchedule.dueAfter(0, 5_000)).isZero();
        assertThat(OpenLoopSchedule.dueAfter(5_000, 5_000)).isEqualTo(1_000_000_000L);
        assertThat(OpenLoopSchedule.dueAfter(1, 3)).isEqualTo(333_333_333L);
        assertThat(OpenLoopSchedule.dueAfter(1_000_000_000L, 1))
                .isEqualTo(1_000_000_000_000_000_000L);
    }

    /// What makes it an open loop: a pause of whoever sends moves no due time.
    @Test
    void aLateSenderGetsPastDueTimes() throws InterruptedException {
        OpenLoopSchedule pace = new OpenLoopSchedule(1_000_000);
        long first = pace.next();
        long late = System.nanoTime() + 2_000_000;
        while (System.nanoTime() < late) Thread.onSpinWait();
        for (int row = 1; row <= 1_000; row++)
            assertThat(pace.next()).isEqualTo(first + row * 1_000L);
    }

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
