package io.capstan.sim.detection;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.kernel.actor.Liveness;
import java.util.List;
import org.junit.jupiter.api.Test;

class CrashDetectionTrackerTest {
    private final DetectionScore score = new DetectionScore();
    private final CrashDetectionTracker tracker = new CrashDetectionTracker(4, score);

    @Test
    void aCrashThatSomeNodeDidNotDetectIsMissed() {
        tracker.nodeCrashed(1, List.of(2, 3), 0);
        tracker.livenessChanged(2, 1, Liveness.DEAD, 5);
        tracker.nodeRestarted(1);
        assertThat(score.firstDetectionNanos).containsExactly(5L);
        assertThat(score.missed).isEqualTo(1);
    }

    @Test
    void aCrashedNodeNeedNotDetectOthers() {
        tracker.nodeCrashed(1, List.of(2, 3), 0);
        tracker.livenessChanged(2, 1, Liveness.DEAD, 5);
        tracker.nodeCrashed(3, List.of(2, 4), 6);
        tracker.nodeRestarted(1);
        assertThat(score.fullDetectionNanos).containsExactly(5L);
        assertThat(score.missed).isZero();
    }
}
