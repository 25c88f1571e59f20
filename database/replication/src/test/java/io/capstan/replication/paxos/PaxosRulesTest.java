package io.capstan.replication.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.ProtocolRegistry;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class PaxosRulesTest {
    private static final PaxosRules RULES = new PaxosRules();
    private static final ProtocolRegistry REGISTRY = new ProtocolRegistry(List.of(RULES));

    private static Map<String, String> options(String text) {
        Map<String, String> options = new TreeMap<>();
        for (String each : text.split(",", -1))
            options.put(
                    each.substring(0, each.indexOf('=')), each.substring(each.indexOf('=') + 1));
        return options;
    }

    private static PolicyCheck parse(String text) {
        return REGISTRY.parse(options("replication=paxos," + text));
    }

    static TablePolicy policy(String text) {
        return ((PolicyCheck.Accepted) parse(text)).policy();
    }

    private static String nearest(String text) {
        return ((PolicyCheck.Refused) parse(text)).nearest();
    }

    @Test
    void impossibleQuorumsAreRefusedWithTheNearestValidOnes() {
        assertThat(nearest("replicas=5,phase_one_quorum=3,phase_two_quorum=2"))
                .isEqualTo("phase_one_quorum=4");
        assertThat(nearest("replicas=3,phase_two_quorum=4")).isEqualTo("replicas=4");
        assertThat(nearest("replicas=6,grid_columns=4")).isEqualTo("replicas=8");
        assertThat(nearest("replicas=5,grid_columns=2")).isEqualTo("replicas=4");
    }

    @Test
    void theNumberOfReplicasCanBeAlteredButNotPhaseTwo() {
        TablePolicy grid = policy("replicas=4,grid_columns=2");
        assertThat(REGISTRY.alter(grid, options("replicas=6")))
                .isInstanceOf(PolicyCheck.Accepted.class);
        assertThat(REGISTRY.alter(grid, options("replicas=1")))
                .isInstanceOf(PolicyCheck.Accepted.class);
        assertThat(REGISTRY.alter(policy("replicas=5"), options("phase_two_quorum=2")))
                .isInstanceOf(PolicyCheck.Refused.class);
    }

    @Test
    void theAdviceOfARefusedAlterCanBeFollowed() {
        for (String table :
                List.of(
                        "replicas=5",
                        "replicas=5,phase_one_quorum=4",
                        "replicas=5,phase_two_quorum=4",
                        "replicas=6,grid_columns=3"))
            for (String change :
                    List.of(
                            "replicas=3",
                            "replicas=7",
                            "phase_one_quorum=2",
                            "phase_two_quorum=3",
                            "grid_columns=2")) {
                Map<String, String> wanted = options(change);
                if (REGISTRY.alter(policy(table), wanted) instanceof PolicyCheck.Refused refused)
                    wanted.putAll(options(refused.nearest()));
                assertThat(REGISTRY.alter(policy(table), wanted))
                        .as(table + " to " + wanted)
                        .isInstanceOf(PolicyCheck.Accepted.class);
            }
    }

    @Test
    void phaseTwoDoesNotShrinkWithTheVoters() {
        var quorums =
                (QuorumSystem.Sizes) PaxosRules.quorumsOf(policy("replicas=5,phase_one_quorum=4"));
        assertThat(quorums.phaseTwoSize(4)).isEqualTo(2);
    }

    @Test
    void theCardCountsTheReplicasThatAnElectionNeeds() {
        Guarantees flexible = RULES.guarantees(policy("replicas=5,phase_two_quorum=2"));
        assertThat(RULES.card(flexible).head()).isEqualTo("paxos N=5, quorum 2, election 4");
        assertThat(flexible.writeFaultTolerance()).isEqualTo(1);
        Guarantees grid = RULES.guarantees(policy("replicas=9,grid_columns=3"));
        assertThat(RULES.card(grid).head()).isEqualTo("paxos N=9, grid of 3 columns of 3");
        assertThat(grid.writeFaultTolerance()).isEqualTo(2);
    }

    @Test
    void thePhasesMeetForEveryNumberOfVoters() {
        for (String text :
                List.of(
                        "replicas=3",
                        "replicas=4,phase_one_quorum=2",
                        "replicas=4,phase_one_quorum=3,phase_two_quorum=2",
                        "replicas=6,grid_columns=2",
                        "replicas=6,grid_columns=3")) {
            QuorumSystem quorums = PaxosRules.quorumsOf(policy(text));
            SortedSet<ReplicaId> voters = new TreeSet<>();
            for (int count = 1; count <= 8; count++) {
                voters.add(new ReplicaId(count));
                checkNoSplitHasBoth(quorums.phaseOne(voters), quorums.phaseTwo(voters), count);
            }
        }
    }

    private static void checkNoSplitHasBoth(ThresholdQuorum one, ThresholdQuorum two, int voters) {
        assertThat(ThresholdQuorum.both(one, two).isMetBy(_ -> true)).isTrue();
        for (int split = 0; split < 1 << voters; split++) {
            int side = split;
            Predicate<ReplicaId> inside = id -> (side >> (id.value() - 1) & 1) == 1;
            assertThat(one.isMetBy(inside) && two.isMetBy(inside.negate())).isFalse();
        }
    }
}
