package io.capstan.verify.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.consistency.TablePolicy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The faults that a seed produces.
class FaultScheduleTest {
    private static final List<FaultKind> ALL = FaultKind.all(false);

    private static FaultSchedule drawn(long seed, Duration duration) {
        return FaultSchedule.draw(seed, 3, ALL, duration, Optional.empty());
    }

    @Test
    void theSameSeedGivesTheSameFaults() {
        Duration minute = Duration.ofMinutes(1);
        assertThat(drawn(5, minute)).isEqualTo(drawn(5, minute)).isNotEqualTo(drawn(6, minute));
    }

    @Test
    void everyFaultKindOccursInTheShortestRun() {
        Duration shortest = FaultSchedule.shortestDuration(ALL, Optional.empty());
        LongStream.range(0, 500)
                .forEach(seed -> {
                    List<PlannedFault> faults = drawn(seed, shortest).faults();
                    assertThat(faults.stream().map(p -> p.fault().kind()))
                            .as("seed %s", seed)
                            .containsAll(ALL);
                });
    }

    @Test
    void faultsOfALaneDoNotOverlapAndAllEndInTime() {
        LongStream.range(0, 200)
                .forEach(seed -> {
                    for (FaultKind.Lane lane : FaultKind.Lane.values()) {
                        long free = FaultSchedule.INITIAL_CALM_MILLIS;
                        for (PlannedFault planned : drawn(seed, Duration.ofSeconds(40)).faults()) {
                            if (planned.fault().kind().lane() != lane) continue;
                            assertThat(planned.startMillis()).isGreaterThanOrEqualTo(free);
                            free = planned.endMillis();
                        }
                        assertThat(free)
                                .isLessThanOrEqualTo(40_000 - FaultSchedule.FINAL_CALM_MILLIS);
                    }
                });
    }

    @Test
    void manySeedsCoverAllShapesAndLinkFaults() {
        List<String> words =
                LongStream.range(0, 300)
                        .boxed()
                        .flatMap(seed -> drawn(seed, Duration.ofMinutes(1)).faults().stream())
                        .map(p -> p.fault().description())
                        .toList();
        for (PartitionShape shape : PartitionShape.values())
            assertThat(words).anyMatch(w -> w.startsWith("partition " + shape.label()));
        assertThat(words)
                .anyMatch(w -> w.contains("(silent)"))
                .anyMatch(w -> w.contains("(refusing)"))
                .anyMatch(w -> w.contains("ms late"))
                .anyMatch(w -> w.contains("KiB a second"))
                .anyMatch(w -> w.startsWith("kill -9 leader"))
                .anyMatch(w -> w.equals("kill -9 all"))
                .anyMatch(w -> w.startsWith("power loss all"));
    }

    @Test
    void clockSkewStaysWithinTheSupportedBounds() {
        LongStream.range(0, 300)
                .forEach(seed ->
                        drawn(seed, Duration.ofMinutes(1)).faults().stream()
                                .map(PlannedFault::fault)
                                .filter(f -> f instanceof Fault.ClockSkew)
                                .map(f -> (Fault.ClockSkew) f)
                                .forEach(skew -> {
                                    assertThat(skew.offsetMillis()).isBetween(-250, 250);
                                    assertThat(skew.driftPpm()).isBetween(-10_000, 10_000);
                                }));
    }

    @Test
    void leaderFaultsLastAsLongAsConfigured() {
        Optional<Duration> asked = Optional.of(Duration.ofSeconds(15));
        List<FaultKind> pauses = List.of(FaultKind.PAUSE);
        assertThat(FaultSchedule.shortestDuration(pauses, asked))
                .isGreaterThan(Duration.ofSeconds(15));
        List<PlannedFault> faults =
                FaultSchedule.draw(3, 3, pauses, Duration.ofSeconds(60), asked).faults();
        assertThat(faults.subList(0, faults.size() - 1))
                .hasSizeGreaterThan(1)
                .allSatisfy(planned -> {
                    assertThat(planned.durationMillis()).isEqualTo(15_000);
                    assertThat(planned.fault().description()).isEqualTo("pause leader");
                });
    }

    @Test
    void aScheduleMayBeEmpty() {
        assertThat(
                        FaultSchedule.draw(
                                        1, 3, List.of(), Duration.ofSeconds(10), Optional.empty())
                                .faults())
                .isEmpty();
    }

    @Test
    void faultKindsAreParsedAndAnUnknownOneIsNamed() {
        assertThat(FaultKind.parse("partition, kill", false))
                .containsExactly(FaultKind.KILL, FaultKind.PARTITION);
        assertThat(FaultKind.parse("none", false)).isEmpty();
        assertThat(FaultKind.parse("all", false)).hasSize(7).doesNotContain(FaultKind.DAMAGE);
        assertThat(FaultKind.parse("drop-link", true)).containsExactly(FaultKind.DROP_LINK);
        assertThatThrownBy(() -> FaultKind.parse("drop-link", false))
                .hasMessageContaining("needs --hosts");
        assertThatThrownBy(() -> FaultKind.parse("kill,flood", false))
                .hasMessageContaining("'flood'")
                .hasMessageContaining("partition");
    }

    @Test
    void invalidSettingsAreRejectedWithTheValidRange() {
        assertThatThrownBy(() -> settings(3, ALL, Duration.ofSeconds(3)).validate())
                .hasMessageContaining("--duration takes 21s");
        assertThatThrownBy(() -> settings(1, ALL, Duration.ofMinutes(1)).validate())
                .hasMessageContaining("3 replicas");
        settings(3, ALL, Duration.ofMinutes(1)).validate();
    }

    private static RunSettings settings(int nodes, List<FaultKind> kinds, Duration duration) {
        return new RunSettings(
                nodes,
                TablePolicy.DEFAULT,
                kinds,
                Optional.empty(),
                duration,
                1,
                8,
                Duration.ofSeconds(30),
                Optional.empty());
    }
}
