package io.capstan.cli.start;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GcOverheadTest {
    private final GcOverhead overhead = new GcOverhead(0, 0);
    private long nowMillis;
    private long pausedMillis;

    @Test
    void aFullHeapThatIsOnlyCollectedIsExcessive() {
        for (int i = 1; i < GcOverhead.SAMPLES_IN_A_ROW; i++) sample(3_000, 2_900, 0.97);
        assertThat(overhead.isExcessive()).isFalse();
        sample(3_000, 2_900, 0.97);
        assertThat(overhead.isExcessive()).isTrue();
    }

    @Test
    void aSuspensionDuringACollectionIsNotExcessive() {
        sample(600_000, 599_000, 0.97);
        assertThat(overhead.isExcessive()).isFalse();
    }

    @Test
    void aSampleWithTimeToRunStartsTheCountAgain() {
        for (int i = 0; i < 20; i++) sample(3_000, i % 4 == 0 ? 100 : 2_900, 0.97);
        assertThat(overhead.isExcessive()).isFalse();
    }

    @Test
    void longPausesWithRoomInTheHeapAreNotExcessive() {
        for (int i = 0; i < 20; i++) sample(3_000, 2_900, 0.5);
        assertThat(overhead.isExcessive()).isFalse();
    }

    private void sample(long elapsedMillis, long ofWhichPaused, double usedShare) {
        nowMillis += elapsedMillis;
        pausedMillis += ofWhichPaused;
        overhead.record(nowMillis * 1_000_000, pausedMillis, usedShare);
    }
}
