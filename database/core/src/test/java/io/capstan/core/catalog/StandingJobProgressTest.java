package io.capstan.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StandingJobProgressTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final HybridTime LAST = HybridTime.ofMillis(DAY.toMillis());
    private static final HybridTime SOON = LAST.plusMillis(1_000);
    private static final HybridTime DUE = SOON.plusMillis(DAY.toMillis());

    private static Optional<Object> progress(
            boolean isContinuous, String running, String problem, HybridTime now) {
        var schedule =
                new BackupSchedule(
                        "/backups", DAY, Duration.ZERO, DAY, isContinuous, DAY, false, 0, 0);
        var state = new BackupState(LAST, LAST, LAST, 0, running, 1, 0);
        var hold =
                isContinuous ? new StandingJob.Hold(now, DAY, List.of("*")) : StandingJob.Hold.NONE;
        var checkpoint = new StandingJob.Checkpoint(BackupState.CODEC.encode(state), LAST, hold);
        return new StandingJob(
                        BackupSchedule.KIND,
                        "main",
                        1,
                        "root",
                        BackupSchedule.CODEC.encode(schedule),
                        Bytes.EMPTY,
                        1,
                        checkpoint,
                        JobNote.of(problem),
                        StandingJob.Growth.NONE)
                .progress(now);
    }

    @Test
    void aScheduleHasWorkOnlyWhenABackupIsDue() {
        assertThat(progress(false, "", "old backups stay", SOON)).isEmpty();
        assertThat(progress(false, "", "", DUE)).contains(LAST);
    }

    @Test
    void aLongBackupIsBlamedOnlyIfItsRunnerSaysSo() {
        assertThat(progress(false, "id", "", DUE)).isEmpty();
        assertThat(progress(true, "id", "", DUE)).isNotEqualTo(progress(true, "id", "", SOON));
        assertThat(progress(false, "id", "the full backup stands still", DUE)).contains(LAST);
    }

    @Test
    void aLogThatMakesNothingRestorableIsNoProgress() {
        assertThat(progress(true, "", "", SOON)).isPresent().isEqualTo(progress(true, "", "", DUE));
    }
}
