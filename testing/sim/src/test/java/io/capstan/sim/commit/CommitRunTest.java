package io.capstan.sim.commit;

import static io.capstan.sim.commit.CommitRun.Failure.COORDINATOR_DIES;
import static io.capstan.sim.commit.CommitRun.Failure.PARTITION;
import static io.capstan.sim.commit.CommitRun.Form.E3PC;
import static io.capstan.sim.commit.CommitRun.Form.TEXTBOOK_2PC;
import static io.capstan.sim.commit.CommitRun.Form.TEXTBOOK_3PC;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CommitRunTest {
    @Test
    void twoPhasesBlockButNeverSplit() {
        assertThat(runs(TEXTBOOK_2PC, COORDINATOR_DIES))
                .anyMatch(CommitRun::isBlocked)
                .noneMatch(CommitRun::isSplit);
        assertThat(runs(TEXTBOOK_2PC, PARTITION)).allMatch(CommitRunTest::isValid);
    }

    @Test
    void threePhasesSurviveTheCoordinatorButSplitInAPartition() {
        assertThat(runs(TEXTBOOK_3PC, COORDINATOR_DIES)).allMatch(CommitRunTest::isValid);
        assertThat(runs(TEXTBOOK_3PC, PARTITION)).anyMatch(CommitRun::isSplit);
    }

    @Test
    void withQuorumsOnlyAMinorityWaits() {
        assertThat(runs(E3PC, COORDINATOR_DIES)).allMatch(CommitRunTest::isValid);
        assertThat(runs(E3PC, PARTITION))
                .allMatch(run -> isValid(run) && run.waitedDuringFault().size() <= 1)
                .anyMatch(run -> !run.waitedDuringFault().isEmpty());
    }

    private static boolean isValid(CommitRun run) {
        return !run.isBlocked() && !run.isSplit();
    }

    private static List<CommitRun> runs(CommitRun.Form form, CommitRun.Failure failure) {
        return IntStream.rangeClosed(1, 40)
                .mapToObj(seed -> CommitRun.of(form, failure, seed))
                .toList();
    }
}
