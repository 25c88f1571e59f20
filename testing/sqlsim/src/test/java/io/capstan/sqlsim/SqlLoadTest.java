package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.fault.ToleratedFaults;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.Simulation;
import io.capstan.sim.simulation.SimulationPlan;
import io.capstan.sim.simulation.SimulationResult;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sqlsim.program.SqlMark;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SqlLoadTest {
    private static SimulationPlan plan(long seed, CampaignOverrides overrides, String isolation) {
        return SimulationPlan.generate(
                        seed, "raft", 200, ToleratedFaults.of("raft", FaultKind.parse("all")), true)
                .withOverrides(SqlPlan.withWorkload(overrides, "sql", isolation));
    }

    @Test
    void aSeedGivesTheSameRunAlthoughSessionsAreThreads() {
        SimulationResult first = Simulation.run(plan(1, CampaignOverrides.NONE, ""));
        SimulationResult second = Simulation.run(plan(1, CampaignOverrides.NONE, ""));

        assertThat(first.violation()).isEmpty();
        assertThat(first.counters().marks())
                .containsKeys(SqlMark.AUDITED.name(), SqlMark.RESTORED.name());
        assertThat(second.traceHash()).isEqualTo(first.traceHash());
    }

    @Test
    void readCommittedSessionsAreFoundNotToBeSerializable() {
        CampaignOverrides claim = CampaignOverrides.NONE.withClaim("isolation=serializable");

        assertThat(
                        LongStream.rangeClosed(1, 20)
                                .mapToObj(seed ->
                                        Simulation.run(plan(seed, claim, "read-committed"))
                                                .violation())
                                .flatMap(Optional::stream)
                                .findFirst())
                .hasValueSatisfying(found ->
                        assertThat(found.invariant())
                                .as("%s", found)
                                .isEqualTo(ViolationCollector.ISOLATION));
    }
}
