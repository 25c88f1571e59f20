package io.capstan.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.invariant.InvariantViolation;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.Simulation;
import io.capstan.sim.swarm.CampaignOverrides;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Negative controls: if tables are checked against stronger guarantees than they have, a violation
/// must be found. Otherwise a run without violations would prove nothing. Each of these is also a
/// command: `./capstan sim quorum --policy … --claim …`.
@Tag("slow")
class FalseClaimsTest {
    private static final CampaignOverrides ONE_REPLICA_QUORUMS =
            CampaignOverrides.ofPolicy("read_quorum=one,write_quorum=one");

    @Test
    void quorumsThatDoNotOverlapMissAcknowledgedWrites() {
        InvariantViolation breach =
                findViolation(
                        ONE_REPLICA_QUORUMS.withClaim(
                                "read_quorum=majority,write_quorum=majority"));
        assertThat(breach.invariant()).isEqualTo(ViolationCollector.LEVELS);
        assertThat(breach.explanation()).contains("It is older than", "That breaks R + W > N");
    }

    /// R + W > N, but reads do not ask spares. Spares hold writes when a node is isolated for long,
    /// together with a spare.
    @Test
    void readsMissWritesHeldOnlyBySpares() {
        CampaignOverrides sloppy = CampaignOverrides.ofPolicy("sloppy=on").withClaim("sloppy=off");
        InvariantViolation breach = findViolation("quorum", "long-isolation", sloppy);
        assertThat(breach.invariant()).isEqualTo(ViolationCollector.LEVELS);
        assertThat(breach.explanation()).contains("It is older than", "That breaks R + W > N");
    }

    @Test
    void readsFromOneReplicaAreNotLinearizable() {
        InvariantViolation breach =
                findViolation(ONE_REPLICA_QUORUMS.withClaim("consistency=linearizable"));
        assertThat(breach.invariant()).isEqualTo(ViolationCollector.LINEARIZABILITY);
        assertThat(breach.explanation()).contains("operations alone prove it");
    }

    @Test
    void anEventualReadMissesWhatItsSessionWrote() {
        CampaignOverrides eventual = ONE_REPLICA_QUORUMS.withLevel(Consistency.EVENTUAL);
        InvariantViolation breach =
                findViolation(eventual.withClaim("consistency=read_your_writes"));
        assertThat(breach.explanation()).contains("eventual", "That breaks read your writes");
    }

    @Test
    void boundedReadsAreAsStaleAsTheirBoundAllows() {
        CampaignOverrides bounded =
                ONE_REPLICA_QUORUMS.withLevel(new Consistency.Bounded(Duration.ofSeconds(2)));
        InvariantViolation breach = findViolation(bounded.withClaim("consistency=bounded(100ms)"));
        assertThat(breach.explanation()).contains("That breaks bounded(100ms)");
    }

    @Test
    void aRaftTablesEventualReadsAreNotLinearizable() {
        CampaignOverrides eventual = CampaignOverrides.NONE.withLevel(Consistency.EVENTUAL);
        InvariantViolation breach =
                findViolation("raft", "network", eventual.withClaim("consistency=linearizable"));
        assertThat(breach.invariant()).isEqualTo(ViolationCollector.LINEARIZABILITY);
    }

    private static InvariantViolation findViolation(CampaignOverrides terms) {
        return findViolation("quorum", "network", terms);
    }

    private static InvariantViolation findViolation(
            String protocol, String amid, CampaignOverrides terms) {
        List<FaultKind> faults = FaultKind.ofWordOrGroup(amid);
        CampaignOptions options = new CampaignOptions(protocol, 1, 8, 300, faults, false, 1, terms);
        return LongStream.rangeClosed(options.fromSeed(), options.toSeed())
                .mapToObj(seed -> Simulation.run(Campaign.plan(options, seed)).violation())
                .flatMap(breach -> breach.stream())
                .findFirst()
                .orElseThrow();
    }
}
