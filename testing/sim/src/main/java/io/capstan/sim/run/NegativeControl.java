package io.capstan.sim.run;

import io.capstan.core.consistency.Trait;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.invariant.InvariantViolation;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.Simulation;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.SimulatedProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Runs that go just beyond what a protocol's card guarantees, and so must end in a violation. They
/// show that the card states a real limit, and that the checks see what lies beyond it.
///
/// - `laws`: those whose violation confirms the limit; any other is a fault of its own.
public record NegativeControl(
        String title,
        String protocol,
        FaultKind fault,
        CampaignOverrides overrides,
        List<String> laws) {
    private static final int OPERATIONS = 150;

    /// A control that none of these seeds violates has failed.
    private static final int MAX_SEEDS = 10;

    /// The first violation, if any, and the last seed that ran.
    public record Finding(
            NegativeControl control, long seed, Optional<InvariantViolation> violation) {
        public boolean isAsExpected() {
            return violation.filter(found -> control.laws.contains(found.invariant())).isPresent();
        }

        /// The verdict, and the command that repeats the run.
        public List<String> summary() {
            String verdict =
                    violation
                            .map(found ->
                                    "violates "
                                            + found.invariant()
                                            + (isAsExpected() ? ", as it must" : ", UNEXPECTEDLY"))
                            .orElse("NOT VIOLATED in " + seed + " seeds");
            return List.of(
                    "negative control, " + control.title + ": " + verdict,
                    "  " + control.command(seed));
        }

        /// What the clients observed.
        public List<String> explanation() {
            return violation.stream()
                    .flatMap(found -> found.explanation().lines())
                    .map(line -> "  " + line)
                    .toList();
        }
    }

    public NegativeControl {
        laws = List.copyOf(laws);
    }

    /// The controls that follow from the traits of the protocol's policies.
    public static List<NegativeControl> of(SimulatedProtocol protocol) {
        List<NegativeControl> controls = new ArrayList<>();
        if (protocol.has(Trait.BYZANTINE)) controls.add(tooManyLiars(protocol));
        for (String policy : protocol.policiesWithDistinctGuarantees())
            if (protocol.table(policy).has(Trait.LOSSY_FAILOVER)
                    && protocol.table(policy).guarantees().writeQuorum() == 1)
                controls.add(lostWrite(protocol, policy));
        return controls;
    }

    private static NegativeControl tooManyLiars(SimulatedProtocol protocol) {
        return new NegativeControl(
                protocol.name() + " with f+1 lying replicas",
                protocol.name(),
                FaultKind.COLLUDE,
                CampaignOverrides.NONE,
                List.of(ViolationCollector.LINEARIZABILITY, ViolationCollector.LEVELS));
    }

    /// A leader that acknowledges alone is cut off, and judged by the protocol's first policy.
    private static NegativeControl lostWrite(SimulatedProtocol protocol, String policy) {
        String claim = protocol.policies().getFirst();
        return new NegativeControl(
                protocol.name() + " with " + policy + ", checked like " + claim,
                protocol.name(),
                FaultKind.ISOLATE_LEADER,
                CampaignOverrides.of(policy, "eventual").withClaim(claim),
                List.of(ViolationCollector.LOST_WRITE));
    }

    /// Runs seeds until one has a violation.
    public Finding run() {
        CampaignOptions options =
                new CampaignOptions(
                        protocol, 1, MAX_SEEDS, OPERATIONS, List.of(fault), true, 1, overrides);
        for (long seed = 1; ; seed++) {
            Optional<InvariantViolation> violation =
                    Simulation.run(Campaign.plan(options, seed)).violation();
            if (violation.isPresent() || seed == MAX_SEEDS)
                return new Finding(this, seed, violation);
        }
    }

    private String command(long seed) {
        return ("./capstan sim "
                        + protocol
                        + " --seeds "
                        + seed
                        + " --ops "
                        + OPERATIONS
                        + " --faults "
                        + fault.word()
                        + " "
                        + overrides)
                .strip();
    }
}
