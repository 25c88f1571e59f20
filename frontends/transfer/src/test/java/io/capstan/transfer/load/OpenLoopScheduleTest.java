package io.capstan.transfer.load;

import static org.assertj.core.api.Assertions.assertThat;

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
}
