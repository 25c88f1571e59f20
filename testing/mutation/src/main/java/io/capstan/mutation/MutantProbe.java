package io.capstan.mutation;

import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.fault.ToleratedFaults;
import io.capstan.sim.invariant.InvariantViolation;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.scenario.ScenarioInterpreter;
import io.capstan.sim.simulation.Simulation;
import io.capstan.sim.simulation.SimulationPlan;
import io.capstan.sim.swarm.CampaignOverrides;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

/// The entry point for mutant tests, in a simulator that was compiled together with the mutant.
/// Only JDK types cross the boundary between the two class loaders.
public final class MutantProbe {
    static final String SCENARIO = ".scenario";

    private static final int LONGEST_REASON = 300;

    private MutantProbe() {}

    /// Runs seeds in order until one violates an invariant, with those `faults` ([FaultKind#parse])
    /// that the protocol claims to tolerate. `policy` is the policy of every table
    /// ([CampaignOverrides#parseOptions]) and `level` the level of every read; if empty, the seed
    /// decides. With a `workload` of transactions, `level` is their isolation level.
    ///
    /// Returns the seed, the law and the beginning of its explanation, or an empty list if there
    /// was no violation. Whatever the mutant's code throws counts as a violation of `defect`, even
    /// an error of the JVM such as a stack overflow or a full heap.
    public static List<String> run(
            String protocol,
            String faults,
            String policy,
            String level,
            String workload,
            boolean reshard,
            long fromSeed,
            long toSeed,
            int operations,
            boolean invariantsOff) {
        if (workload.endsWith(SCENARIO)) return judge(Path.of(workload), fromSeed);
        List<FaultKind> asked = FaultKind.parse(faults);
        CampaignOverrides terms =
                workload.isEmpty()
                        ? CampaignOverrides.of(policy, level).withReshard(reshard)
                        : Workloads.add(
                                CampaignOverrides.ofPolicy(policy).withReshard(reshard),
                                workload,
                                level);
        for (long seed = fromSeed; seed <= toSeed; seed++) {
            LongFunction<SimulationPlan> plans =
                    its -> {
                        List<FaultKind> kinds = ToleratedFaults.of(protocol, asked);
                        return SimulationPlan.generate(
                                        its, protocol, operations, kinds, !invariantsOff)
                                .withOverrides(terms);
                    };
            Optional<InvariantViolation> breach = breach(plans, seed);
            if (breach.isPresent())
                return List.of(
                        Long.toString(seed),
                        breach.get().invariant(),
                        oneLine(breach.get().explanation()));
        }
        return List.of();
    }

    /// Other changes of the transcript do not count: they may be harmless.
    private static List<String> judge(Path scenario, long seed) {
        try {
            return ScenarioInterpreter.play(Files.readString(scenario))
                    .actual()
                    .lines()
                    .filter(line -> line.startsWith("violated: "))
                    .findFirst()
                    .map(why ->
                            List.of(Long.toString(seed), ViolationCollector.LEVELS, oneLine(why)))
                    .orElse(List.of());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Catching errors is safe here, because the simulation that threw is discarded.
    private static Optional<InvariantViolation> breach(
            LongFunction<SimulationPlan> plans, long seed) {
        try {
            return Simulation.run(plans.apply(seed)).violation();
        } catch (Exception | StackOverflowError | OutOfMemoryError | AssertionError thrown) {
            return Optional.of(
                    new InvariantViolation(ViolationCollector.DEFECT, 0, thrown.toString()));
        }
    }

    private static String oneLine(String story) {
        String line = story.replaceAll("[\"\\\\\\p{Cntrl}]+", " ").strip();
        return line.substring(0, Math.min(line.length(), LONGEST_REASON));
    }
}
