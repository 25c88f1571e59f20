package io.capstan.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The stored forms of notes, whose bytes never change.
class JobNoteTest {
    private static final JobNote BLOCKED = JobNote.blocked("x");

    private static StandingJob standing(JobNote note) {
        return new StandingJob(
                "k",
                "n",
                1,
                "o",
                Bytes.EMPTY,
                Bytes.EMPTY,
                2,
                StandingJob.Checkpoint.NONE,
                note,
                StandingJob.Growth.NONE);
    }

    private static Job task(JobNote note) {
        return new Job(
                1,
                "k",
                "d",
                List.of(),
                Bytes.EMPTY,
                false,
                Job.State.RUNNING,
                true,
                0,
                0,
                0,
                note,
                HybridTime.ZERO,
                HybridTime.ZERO);
    }

    @Test
    void aBlockedJobHasAFieldFromVersion16On() {
        Bytes row = JobCodec.toStore(task(BLOCKED), () -> 16);
        assertThat(row.hex())
                .isEqualTo(
                        "02000000000000000001016b016400000001000000"
                                + "0178010100"
                                + "00".repeat(16));
        assertThat(JobCodec.INSTANCE.decode(row)).isEqualTo(task(BLOCKED));
    }

    @Test
    void aBlockedStandingJobHasAFieldFromVersion16On() {
        Bytes row = standing(BLOCKED).toStore(() -> 16);
        assertThat(row.hex())
                .isEqualTo(
                        "02016b016e0000000000000001016f00000000000000000002"
                                + "00".repeat(19)
                                + "0178010100"
                                + "00".repeat(11));
        assertThat(StandingJob.CODEC.decode(row)).isEqualTo(standing(BLOCKED));
    }

    @Test
    void beforeThatTheTextSaysThatAJobIsBlocked() {
        Bytes task = JobCodec.toStore(task(BLOCKED), () -> 15);
        Bytes standing = standing(BLOCKED).toStore(() -> 15);
        assertThat(List.of(task, standing))
                .allMatch(row ->
                        row.hex().startsWith("01")
                                && row.hex().contains(Bytes.utf8("needs a decision: x").hex()));
        assertThat(JobCodec.INSTANCE.decode(task)).isEqualTo(task(BLOCKED));
        assertThat(StandingJob.CODEC.decode(standing)).isEqualTo(standing(BLOCKED));
    }

    @Test
    void aNoteWithoutFieldsHasOneForm() {
        Job waiting = task(JobNote.of("x"));
        assertThat(JobCodec.toStore(waiting, () -> 16))
                .isEqualTo(JobCodec.INSTANCE.encode(waiting));
    }
}
