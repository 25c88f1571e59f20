package io.capstan.sim.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sim.swarm.FaultScheduleGenerator;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.SimulationConfigGenerator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FaultTest {
    private static final List<FaultKind> ALL = List.of(FaultKind.values());

    @Test
    void everyScheduleParsesBackToItself() {
        for (long seed = 1; seed <= 50; seed++) {
            FaultSchedule drawn =
                    FaultScheduleGenerator.generate(
                            SimulationConfigGenerator.generate(seed, "raft", 1_000, ALL));
            assertThat(FaultSchedule.parse(drawn.toString())).isEqualTo(drawn);
        }
    }

    @Test
    void oneSeedDrawsOneSchedule() {
        SimulationConfig swarm = SimulationConfigGenerator.generate(7, "raft", 1_000, ALL);
        assertThat(SimulationConfigGenerator.generate(7, "raft", 1_000, ALL)).isEqualTo(swarm);
        assertThat(FaultScheduleGenerator.generate(swarm))
                .isEqualTo(FaultScheduleGenerator.generate(swarm));
    }

    @Test
    void nothingIsDrawnThatIsNotAllowed() {
        for (long seed = 1; seed <= 50; seed++) {
            SimulationConfig swarm =
                    SimulationConfigGenerator.generate(
                            seed, "raft", 1_000, List.of(FaultKind.CRASH));
            assertThat(FaultScheduleGenerator.generate(swarm).faults())
                    .allMatch(fault -> fault.kind() == FaultKind.CRASH);
        }
    }

    @Test
    void clockFaultsStayWithinTheirBounds() {
        for (long seed = 1; seed <= 200; seed++) {
            SimulationConfig swarm = SimulationConfigGenerator.generate(seed, "raft", 1_000, ALL);
            for (Fault fault : FaultScheduleGenerator.generate(swarm).faults()) {
                if (fault.kind() == FaultKind.CLOCK_DRIFT)
                    assertThat(Math.abs(fault.parameter())).isLessThanOrEqualTo(5_000);
                if (fault.kind() == FaultKind.CLOCK_JUMP || fault.kind() == FaultKind.CLOCK_SKEW)
                    assertThat(Math.abs(fault.parameter())).isLessThanOrEqualTo(250);
            }
        }
    }

    @Test
    void allSeedsTogetherDrawEveryKind() {
        List<FaultKind> drawn =
                java.util.stream.LongStream.rangeClosed(1, 300)
                        .mapToObj(seed ->
                                SimulationConfigGenerator.generate(seed, "raft", 1_000, ALL))
                        .flatMap(swarm -> FaultScheduleGenerator.generate(swarm).faults().stream())
                        .map(Fault::kind)
                        .distinct()
                        .toList();
        assertThat(drawn).containsAll(ALL);
    }

    @ParameterizedTest
    @CsvSource({
        "depose, isolate-leader",
        "echo, stale-acks",
        "amnesia, crash-before-vote-sync",
        "relapse, old-leader-returns",
        "besiege, isolate-voter",
        "usurp, partition-during-transfer",
        "hunt, hit-new-leaders",
        "ambush, hit-at-mark",
        "strand, isolate-leader-and-learners",
        "split, partition-joint-config",
        "forget, lose-unsynced-log",
        "tarry, slow-transfer-target",
        "throwback, stale-snapshot",
        "exile, long-isolation",
        "daze, restart-loop"
    })
    void aFormerWordStillWorksAndKeepsItsRandomStream(String former, String word) {
        FaultKind kind = FaultKind.ofWord(word).orElseThrow();
        assertThat(kind.word()).isEqualTo(word);
        assertThat(kind.randomStream()).isEqualTo(former);
        assertThat(FaultKind.parse(former)).containsExactly(kind);
        assertThat(Fault.parse("1s " + former + " for 2s with 3"))
                .isEqualTo(Fault.parse("1s " + word + " for 2s with 3"));
    }

    @Test
    void anInvalidLineIsRefusedWithTheReason() {
        assertThatThrownBy(() -> Fault.parse("1s flood 1"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("flood");
        assertThatThrownBy(() -> Fault.parse("soon crash 1"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("soon");
    }
}
