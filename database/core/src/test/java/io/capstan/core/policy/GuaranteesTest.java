package io.capstan.core.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.locality.Placement;
import io.capstan.core.quorum.MajorityQuorum;
import io.capstan.core.shard.Partitioning;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GuaranteesTest {
    @Test
    void theCardOfAnOrdinaryTable() {
        assertThat(card("carts", 3, Consistency.LINEARIZABLE, Optional.empty()))
                .isEqualTo(
                        """
                        carts: raft N=3, quorum 2; 12 shards by hash
                          reads       linearizable; a request may ask for any level
                          survives    1 of 3 replicas down, for reads and writes; 2 down, for reads at eventual
                          partition   the side with 2 of 3 replicas continues; the other refuses writes and linearizable reads, and still answers reads at eventual
                          normally    a write is acknowledged once 2 of 3 replicas hold it durably; a read asks the leader, or waits until the leader confirms it
                          transaction strictly serializable by default; read-only ones may lag by the clock error
                          feed        every acknowledged change, in order per key, with resolved times\
                        """);
    }

    @Test
    void theCardSaysIfTheSystemGroupSurvivesLessThanTheTable() {
        Guarantees five = guarantees(policy(5, Consistency.LINEARIZABLE, Optional.empty()));
        assertThat(GuaranteeCard.format("t", five, Placement.NONE, 1))
                .contains("system group has one voter");
        assertThat(GuaranteeCard.format("t", five, Placement.NONE, 3))
                .contains("only 1 of its 3 voters down");
        assertThat(GuaranteeCard.format("t", five, Placement.NONE, 5))
                .isEqualTo(GuaranteeCard.format("t", five));
    }

    @Test
    void theCardOfATableThatNeverAnswersBelowItsFloor() {
        assertThat(card("feed", 5, Consistency.CAUSAL, Optional.of(Consistency.READ_YOUR_WRITES)))
                .isEqualTo(
                        """
                        feed: raft N=5, quorum 3; 12 shards by hash
                          reads       causal; a request may ask for another level, never below read_your_writes
                          survives    2 of 5 replicas down, for reads and writes
                          partition   the side with 3 of 5 replicas continues; the other refuses writes and linearizable reads
                          normally    a write is acknowledged once 3 of 5 replicas hold it durably; the nearest replica that can prove the level answers a read
                          transaction strictly serializable by default; read-only ones may lag by the clock error
                          feed        every acknowledged change, in order per key, with resolved times\
                        """);
    }

    @Test
    void theCardOfAnUnreplicatedTableSaysSo() {
        assertThat(card("notes", 1, Consistency.LINEARIZABLE, Optional.empty()))
                .contains("no replica failure: there is only one copy")
                .contains("answers only on the side that has the one copy");
    }

    @Test
    void aTableReadAtEventualPrefersAvailabilityAndLatency() {
        assertThat(guarantees(policy(3, Consistency.EVENTUAL, Optional.empty())).pacelc())
                .isEqualTo("PA/EL");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9})
    void faultToleranceFollowsFromTheMajority(int replicas) {
        var guarantees = guarantees(policy(replicas, Consistency.LINEARIZABLE, Optional.empty()));
        MajorityQuorum quorum =
                MajorityQuorum.of(
                        LongStream.rangeClosed(1, replicas).mapToObj(ReplicaId::new).toList());
        assertThat(guarantees.writeQuorum()).isEqualTo(quorum.size());
        assertThat(guarantees.writeFaultTolerance()).isEqualTo(replicas - quorum.size());
    }

    @Test
    void aRequestBelowTheFloorIsRefusedAndNeverWeakened() {
        var guarantees =
                guarantees(
                        policy(
                                3,
                                Consistency.LINEARIZABLE,
                                Optional.of(new Consistency.Bounded(Duration.ofSeconds(5)))));
        assertThat(guarantees.checkLevel("t", Consistency.LINEARIZABLE))
                .isEqualTo(new LevelCheck.Allowed());
        assertThat(guarantees.checkLevel("t", new Consistency.Bounded(Duration.ofSeconds(4))))
                .isEqualTo(new LevelCheck.Allowed());
        assertThat(guarantees.checkLevel("t", Consistency.CAUSAL))
                .isEqualTo(
                        new LevelCheck.BelowFloor(
                                "table t allows no level below bounded(5s), and causal is not at"
                                        + " least that; use bounded(5s) or linearizable, or"
                                        + " lower consistency_floor"));
    }

    @Test
    void aFloorAtTheStrongestLevelIsAdvisedOnce() {
        var strict = policy(3, Consistency.LINEARIZABLE, Optional.of(Consistency.LINEARIZABLE));
        assertThat(guarantees(strict).checkLevel("t", Consistency.EVENTUAL).toString())
                .contains("use linearizable, or lower");
    }

    @Test
    void raftSupportsEveryLevel() {
        var guarantees = guarantees(TablePolicy.DEFAULT);
        assertThat(guarantees.supports(new Consistency.Bounded(Duration.ofHours(1)))).isTrue();
        for (Consistency level : guarantees.levels())
            assertThat(guarantees.checkLevel("t", level)).isEqualTo(new LevelCheck.Allowed());
    }

    @Test
    void anUnknownProtocolIsRefusedByName() {
        TablePolicy later =
                new TablePolicy(
                        "paxos",
                        3,
                        12,
                        Partitioning.HASH,
                        Duration.ofMinutes(10),
                        Consistency.LINEARIZABLE,
                        Optional.empty());
        assertThat(Guarantees.of(later))
                .isEqualTo(
                        new ParseResult.Invalid<>(
                                "this release does not support replication=paxos; use raft or"
                                        + " quorum"));
    }

    private static String card(
            String table, int replicas, Consistency usual, Optional<Consistency> floor) {
        return GuaranteeCard.format(table, guarantees(policy(replicas, usual, floor)));
    }

    private static TablePolicy policy(
            int replicas, Consistency usual, Optional<Consistency> floor) {
        return new TablePolicy(
                "raft", replicas, 12, Partitioning.HASH, Duration.ofMinutes(10), usual, floor);
    }

    private static Guarantees guarantees(TablePolicy policy) {
        return switch (Guarantees.of(policy)) {
            case ParseResult.Value<Guarantees>(Guarantees guarantees) -> guarantees;
            case ParseResult.Invalid<Guarantees>(String message) ->
                    throw new AssertionError(message);
        };
    }
}
