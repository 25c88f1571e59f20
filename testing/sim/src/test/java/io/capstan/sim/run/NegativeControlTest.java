package io.capstan.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.fault.FaultSchedule;
import io.capstan.sim.invariant.InvariantViolation;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.Simulation;
import io.capstan.sim.simulation.SimulationPlan;
import io.capstan.sim.swarm.CampaignOverrides;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Negative controls: with faults beyond what the cluster claims to tolerate, the checks must find
/// violations. Otherwise a run without violations would prove nothing.
@Tag("slow")
class NegativeControlTest {
    private static final long SECOND = 1_000_000_000L;

    /// If a majority of the disks is lost at once, the acknowledged writes cannot be known. The
    /// cluster must stop serving requests rather than continue without them.
    @Test
    void aClusterThatLostAMajorityOfDisksStopsServing() {
        assertThat(violationsUnder(NegativeControlTest::allDisksButOneLost))
                .containsOnly(ViolationCollector.LIVENESS);
    }

    private static FaultSchedule allDisksButOneLost(SimulationPlan plan) {
        List<Fault> faults = new ArrayList<>();
        for (int place = 1; place <= plan.config().nodes() - 1; place++)
            faults.add(new Fault(9 * SECOND, FaultKind.WIPE, List.of(place), SECOND, 0));
        return new FaultSchedule(faults);
    }

    /// A write that only one replica acknowledged is lost with that replica's disk, and the others
    /// continue. The last reads of the run must notice it.
    @Test
    void aLostAcknowledgedWriteIsDetected() {
        CampaignOverrides one = CampaignOverrides.ofPolicy("read_quorum=one,write_quorum=one");
        InvariantViolation breach =
                LongStream.rangeClosed(1, 16)
                        .mapToObj(seed ->
                                SimulationPlan.generate(seed, "quorum", 200, List.of(), false))
                        .map(plan ->
                                plan.withOverrides(one)
                                        .withoutToleranceCheck(oneCutOffAndLost(plan)))
                        .flatMap(plan -> Simulation.run(plan).violation().stream())
                        .findFirst()
                        .orElseThrow();
        assertThat(breach.invariant()).isEqualTo(ViolationCollector.LEVELS);
        assertThat(breach.explanation()).contains("eventual from all", "That breaks R + W > N");
    }

    private static FaultSchedule oneCutOffAndLost(SimulationPlan plan) {
        long lost = 10 * SECOND + plan.config().faultPeriodMillis() * 1_000_000;
        List<Integer> alone = List.of(1);
        return new FaultSchedule(
                List.of(
                        new Fault(8 * SECOND, FaultKind.PARTITION, alone, lost, 0),
                        new Fault(lost, FaultKind.WIPE, alone, SECOND, 0),
                        // A run ends with its last fault, but the loss waits until the catalog has
                        // been read.
                        new Fault(lost + 20 * SECOND, FaultKind.CLOCK_JUMP, alone, 0, 0)));
    }

    /// If clocks run at a tenth of their speed, leases last ten times as long as the other nodes
    /// wait. The wall clock shows that more time has passed, and the leader gives its lease up.
    @Test
    void aSlowMonotonicClockAloneCausesNoStaleLeaseReads() {
        List<String> laws = violationsUnder(NegativeControlTest::slowClocksCutOff);
        assertThat(laws).doesNotContain(ViolationCollector.LINEARIZABILITY);
    }

    private static FaultSchedule slowClocksCutOff(SimulationPlan plan) {
        List<Fault> faults = new ArrayList<>();
        for (long second = 7; second < 160; second += 40) {
            for (int place = 1; place <= plan.config().nodes(); place++) {
                long at = (second + place * 7L) * SECOND;
                List<Integer> alone = List.of(place);
                faults.add(new Fault(at, FaultKind.CLOCK_DRIFT, alone, 6 * SECOND, -900_000));
                faults.add(new Fault(at, FaultKind.PARTITION, alone, 5 * SECOND, 0));
            }
        }
        return new FaultSchedule(faults);
    }

    private interface ScheduleFactory {
        FaultSchedule create(SimulationPlan plan);
    }

    private static List<String> violationsUnder(ScheduleFactory beyond) {
        return LongStream.rangeClosed(1, Math.min(8, 3 * Integer.getInteger("capstan.rounds", 1)))
                .mapToObj(seed -> SimulationPlan.generate(seed, "raft", 1_200, List.of(), false))
                .map(plan -> plan.withoutToleranceCheck(beyond.create(plan)))
                .map(plan -> Simulation.run(plan).violation().map(InvariantViolation::invariant))
                .flatMap(Optional::stream)
                .toList();
    }
}
