package io.capstan.sim.byzantine;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.fault.FaultSchedule;
import io.capstan.sim.simulation.Simulation;
import io.capstan.sim.simulation.SimulationPlan;
import io.capstan.sim.simulation.SimulationResult;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs a whole cluster with a replica that gives false answers. `ProtocolLawsTest` has the
/// negative control, with one liar too many.
class LiarsTest {
    private static final long SECOND = 1_000_000_000L;

    /// The first seed with four nodes and a single shard, which is the cheapest.
    private static final SimulationPlan PLAN =
            LongStream.iterate(1, seed -> seed + 1)
                    .mapToObj(seed -> SimulationPlan.generate(seed, "pbft", 60, List.of(), false))
                    .filter(plan -> plan.config().nodes() == 4)
                    .filter(plan ->
                            plan.config().tables().stream()
                                            .mapToInt(table -> table.policy().shards())
                                            .sum()
                                    == 1)
                    .findFirst()
                    .orElseThrow();

    @Test
    @Tag("slow")
    void oneLiarIsOutvotedAndNamed() {
        Fault throughout = new Fault(0, FaultKind.FALSE_ANSWER, List.of(), 30 * SECOND, 1);
        SimulationResult result = Simulation.run(PLAN.with(new FaultSchedule(List.of(throughout))));
        assertThat(result.violation()).isEmpty();
        assertThat(result.counters().marks()).containsEntry(Liars.Mark.LIAR_NAMED.name(), 1L);
    }
}
