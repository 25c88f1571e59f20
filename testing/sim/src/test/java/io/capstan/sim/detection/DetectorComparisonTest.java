package io.capstan.sim.detection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A small version of the comparison that `capstan sim detection` prints.
@Tag("slow")
class DetectorComparisonTest {
    private static final DetectorComparison SMALL_COMPARISON =
            new DetectorComparison(20, Duration.ofMinutes(20), 3);

    @Test
    void everyCrashIsDetectedByAllWithinAMinute() {
        for (FailureDetector detector : FailureDetector.values()) {
            DetectionScore score = SMALL_COMPARISON.score(detector, 0.05);
            assertThat(score.crashes()).as(detector.title()).isEqualTo(12);
            assertThat(score.missed()).as(detector.title()).isZero();
            assertThat(score.fullDetectionSeconds(1)).as(detector.title()).isBetween(2.0, 60.0);
        }
    }

    @Test
    void lifeguardHasFewerFalsePositivesThanPlainSwim() {
        DetectionScore plain = SMALL_COMPARISON.score(FailureDetector.SWIM, 0.2);
        DetectionScore lifeguard = SMALL_COMPARISON.score(FailureDetector.LIFEGUARD, 0.2);
        assertThat(plain.falseDeathsPerHour()).isPositive();
        assertThat(lifeguard.falseDeathsPerHour()).isLessThan(plain.falseDeathsPerHour() / 2);
        assertThat(lifeguard.falseSuspicionsPerHour())
                .isLessThanOrEqualTo(plain.falseSuspicionsPerHour());
    }

    @Test
    void theSameConditionsGiveTheSameScore() {
        DetectorConditions conditions = new DetectorConditions(10, Duration.ofMinutes(10), 0.1, 5);
        for (FailureDetector detector : FailureDetector.values())
            assertThat(DetectorComparison.row(detector, 0.1, detector.run(conditions)))
                    .isEqualTo(DetectorComparison.row(detector, 0.1, detector.run(conditions)));
    }
}
