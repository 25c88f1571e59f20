package io.capstan.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.SimulatedProtocol;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// More seeds than [ProtocolLawsTest] has time for, for the protocol of the system group and for
/// quorums.
@Tag("slow")
class ProtocolInvariantsTest {
    private static final int OPERATIONS = 250;

    private static Stream<String> protocols() {
        return Stream.of("raft", "quorum");
    }

    @TestFactory
    Stream<DynamicTest> invariantsHoldUnderAllFaults() {
        return protocols()
                .flatMap(name ->
                        LongStream.rangeClosed(
                                        1_001, 1_000 + 3L * Integer.getInteger("capstan.rounds", 1))
                                .mapToObj(seed -> test(name, seed, List.of(FaultKind.values()))));
    }

    @TestFactory
    Stream<DynamicTest> invariantsHoldWithoutFaults() {
        return protocols()
                .flatMap(name ->
                        LongStream.rangeClosed(2_001, 2_003)
                                .mapToObj(seed ->
                                        test(name, seed, FaultKind.ofWordOrGroup("change"))));
    }

    /// Policies that the seeds above may not have generated.
    @TestFactory
    Stream<DynamicTest> invariantsHoldForEveryTablePolicy() {
        return SimulatedProtocol.named("quorum").policies().stream()
                .flatMap(corner ->
                        LongStream.rangeClosed(
                                        3_001,
                                        3_000
                                                + Math.min(
                                                        2, Integer.getInteger("capstan.rounds", 1)))
                                .mapToObj(seed ->
                                        test(
                                                "quorum",
                                                seed,
                                                List.of(FaultKind.values()),
                                                CampaignOverrides.ofPolicy(corner))));
    }

    private static DynamicTest test(String protocol, long seed, List<FaultKind> faults) {
        return test(protocol, seed, faults, CampaignOverrides.NONE);
    }

    private static DynamicTest test(
            String protocol, long seed, List<FaultKind> faults, CampaignOverrides terms) {
        CampaignOptions options =
                new CampaignOptions(protocol, seed, seed, OPERATIONS, faults, true, 1, terms);
        return DynamicTest.dynamicTest(
                protocol + " " + seed + " " + terms,
                () -> {
                    SeedRun run = Campaign.run(Campaign.plan(options, seed));
                    assertThat(run.result().violation()).isEmpty();
                    assertThat(run.result().unknown()).isEmpty();
                });
    }
}
