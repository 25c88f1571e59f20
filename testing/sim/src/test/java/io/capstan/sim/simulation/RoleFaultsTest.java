package io.capstan.sim.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.fault.FaultSchedule;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Faults aimed at a role take effect repeatedly, and correct code tolerates them.
@Tag("slow")
class RoleFaultsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int NODES = 6;
    private static final int TIMES = 5;

    @ParameterizedTest
    @EnumSource(
            names = {
                "ISOLATE_LEADER_AND_LEARNERS",
                "PARTITION_JOINT_CONFIG",
                "LOSE_UNSYNCED_LOG",
                "SLOW_TRANSFER_TARGET",
                "STALE_SNAPSHOT"
            })
    void aRoleFaultTakesEffectAndViolatesNothing(FaultKind kind) {
        SimulationPlan plan = planWithoutFaults();
        SimulationResult result = Simulation.run(plan.with(repeated(kind)));
        assertThat(result.violation()).isEmpty();
        assertThat(result.faultCounts().of(kind)).isPositive();
    }

    /// With more nodes than a shard has replicas, a short log and no other faults.
    private static SimulationPlan planWithoutFaults() {
        return LongStream.rangeClosed(1, 50)
                .mapToObj(seed -> SimulationPlan.generate(seed, "raft", 300, List.of(), true))
                .filter(plan -> plan.config().nodes() >= NODES)
                .filter(plan -> plan.config().replication().retainedEntries() < 20)
                .findFirst()
                .orElseThrow();
    }

    private static FaultSchedule repeated(FaultKind kind) {
        List<Fault> faults = new ArrayList<>();
        for (int i = 0; i < TIMES; i++)
            faults.add(new Fault((8 + 5L * i) * SECOND, kind, List.of(), 2 * SECOND, 17L + i));
        return new FaultSchedule(faults);
    }
}
