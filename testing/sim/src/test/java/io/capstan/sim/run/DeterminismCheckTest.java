package io.capstan.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.simulation.SimulationPlan;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DeterminismCheckTest {
    private static SimulationPlan plan(long seed) {
        return SimulationPlan.generate(seed, "raft", 150, List.of(FaultKind.values()), true);
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        DeterminismCheck twice = DeterminismCheck.run(plan(5));
        assertThat(twice.divergence()).isEmpty();
        assertThat(twice.secondHash()).isEqualTo(twice.firstHash());
    }

    @Test
    void anotherSeedGivesAnotherRun() {
        assertThat(Campaign.run(plan(5)).result().traceHash())
                .isNotEqualTo(Campaign.run(plan(6)).result().traceHash());
    }
}
