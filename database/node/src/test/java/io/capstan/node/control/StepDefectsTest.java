package io.capstan.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.time.HybridTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.JobStep;
import java.util.List;
import org.junit.jupiter.api.Test;

class StepDefectsTest {
    private static final Job JOB =
            new Job(
                    7,
                    "move",
                    "move s2",
                    List.of(),
                    Bytes.EMPTY,
                    false,
                    Job.State.RUNNING,
                    true,
                    0,
                    0,
                    0,
                    JobNote.of(""),
                    HybridTime.ZERO,
                    HybridTime.ZERO);

    private final StepDefects defects = new StepDefects(new Catalog());
    private int attempts;

    private JobStep fillHeap() {
        attempts++;
        throw new OutOfMemoryError("Java heap space");
    }

    private JobStep thirdStepOf(Job job) {
        for (int i = 0; i < 2; i++)
            assertThat(defects.stepOf(job, this::fillHeap)).isInstanceOf(JobStep.Wait.class);
        return defects.stepOf(job, this::fillHeap);
    }

    @Test
    void aStepThatWouldHaveEndedItsNodeTwicePausesItsJob() {
        Job next = ((JobStep.Write) thirdStepOf(JOB)).next();

        assertThat(attempts).isEqualTo(2);
        assertThat(next.state()).isEqualTo(Job.State.PAUSED);
        assertThat(next.needsDecision()).isTrue();
        assertThat(next.detail()).contains("Java heap space", "capstan job resume 7");
    }

    @Test
    void aJobThatIsBeingUndoneKeepsItsDirection() {
        JobStep step = thirdStepOf(JOB.withState(Job.State.CANCELLING));

        assertThat(((JobStep.Wait) step).reason().text()).contains("Java heap space");
    }
}
