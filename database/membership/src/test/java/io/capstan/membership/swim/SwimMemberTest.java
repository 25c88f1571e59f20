package io.capstan.membership.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.kernel.actor.Liveness;
import java.util.List;
import org.junit.jupiter.api.Test;

class SwimMemberTest {
    private static final int SECOND = 10;

    private final SwimTestCluster circle = new SwimTestCluster(10, true, 7);

    @Test
    void aMemberThatAnswersIsAliveAndNothingIsReported() {
        circle.run(60 * SECOND);
        assertThat(circle.livenessChanges(1)).isEmpty();
        assertThat(circle.pings(1)).isBetween(58, 60);
    }

    @Test
    void allMembersSoonReportADeadMember() {
        circle.run(10 * SECOND);
        circle.stop(3);
        circle.run(15 * SECOND);
        assertThat(circle.allReport(3, Liveness.DEAD)).isTrue();
        assertThat(circle.livenessChanges(1)).containsExactly("n3 SUSPECTED", "n3 DEAD");
        assertThat(circle.swim(1).suspicionDetail(new NodeId(3)).orElseThrow().accusers())
                .hasSizeGreaterThan(1);
    }

    @Test
    void aMemberReachableThroughOthersIsNotSuspected() {
        circle.cut(1, 2);
        circle.run(100 * SECOND);
        assertThat(circle.liveness(1, 2)).isEqualTo(Liveness.ALIVE);
        assertThat(circle.livenessChanges(1)).isEmpty();
        assertThat(circle.marks(1)).contains(SwimMark.PROBED_THROUGH_OTHERS);
    }

    @Test
    void aMemberReportedDeadRefutesIt() {
        circle.run(5 * SECOND);
        circle.deliverUpdate(
                4, new MemberUpdate(new NodeId(2), Liveness.DEAD, 1L << 32, new NodeId(9)));
        assertThat(circle.liveness(4, 2)).isEqualTo(Liveness.DEAD);
        circle.run(10 * SECOND);
        assertThat(circle.allReport(2, Liveness.ALIVE)).isTrue();
        assertThat(circle.marks(2)).contains(SwimMark.REFUTED_OWN_DEATH);
    }

    @Test
    void bothSidesOfAPartitionFindEachOtherAgain() {
        for (int left = 1; left <= 5; left++)
            for (int right = 6; right <= 10; right++) {
                circle.cut(left, right);
                circle.cut(right, left);
            }
        circle.run(60 * SECOND);
        assertThat(circle.liveness(1, 9)).isEqualTo(Liveness.DEAD);
        assertThat(circle.liveness(9, 1)).isEqualTo(Liveness.DEAD);
        assertThat(circle.liveness(1, 5)).isEqualTo(Liveness.ALIVE);
        circle.heal();
        circle.run(30 * SECOND);
        for (int member = 1; member <= 10; member++)
            assertThat(circle.allReport(member, Liveness.ALIVE)).as("n" + member).isTrue();
    }

    @Test
    void aRestartedMemberIsAliveAgain() {
        circle.stop(3);
        circle.run(30 * SECOND);
        circle.start(3);
        circle.run(5 * SECOND);
        assertThat(circle.allReport(3, Liveness.ALIVE)).isTrue();
    }

    @Test
    void gossipNeverAddsAMember() {
        NodeId stranger = new NodeId(77);
        circle.deliverUpdate(1, new MemberUpdate(stranger, Liveness.DEAD, 5, new NodeId(2)));
        circle.run(SECOND);
        assertThat(circle.swim(1).liveness(stranger)).isEqualTo(Liveness.ALIVE);
        assertThat(circle.swim(1).suspicionDetail(stranger)).isEmpty();
        assertThat(circle.livenessChanges(1)).isEmpty();
    }

    @Test
    void aPausedMemberDeclaresNobodyDead() {
        circle.run(5 * SECOND);
        circle.deliverUpdate(
                1, new MemberUpdate(new NodeId(2), Liveness.SUSPECTED, 1L << 32, new NodeId(9)));
        circle.stop(1);
        circle.run(60 * SECOND);
        circle.resume(1);
        circle.run(20 * SECOND);
        assertThat(circle.livenessChanges(1)).containsExactly("n2 SUSPECTED", "n2 ALIVE");
        assertThat(circle.marks(1)).contains(SwimMark.OWN_LATENESS_FORGIVEN);
        assertThat(circle.allReport(1, Liveness.ALIVE)).isTrue();
    }

    @Test
    void aMemberThatHearsNobodyLowersItsOwnHealth() {
        circle.run(5 * SECOND);
        for (int other = 2; other <= 10; other++) circle.cut(other, 1);
        circle.run(20 * SECOND);
        assertThat(circle.swim(1).healthMultiplier()).isGreaterThan(3);
        assertThat(circle.swim(2).healthMultiplier()).isEqualTo(1);
        circle.heal();
        circle.run(100 * SECOND);
        assertThat(circle.swim(1).healthMultiplier()).isEqualTo(1);
    }

    @Test
    void anUnconfirmedSuspicionLastsLonger() {
        Suspicion alone = new Suspicion(new NodeId(1), 1_000, 3, 0);
        assertThat(alone.timeoutNanos()).isEqualTo(6_000);
        assertThat(alone.confirm(new NodeId(1))).isFalse();
        long before = alone.timeoutNanos();
        for (int accuser = 2; accuser <= 4; accuser++) {
            assertThat(alone.confirm(new NodeId(accuser))).isTrue();
            assertThat(alone.timeoutNanos()).isLessThan(before);
            before = alone.timeoutNanos();
        }
        assertThat(before).isEqualTo(1_000);
        assertThat(alone.confirm(new NodeId(5))).isFalse();
    }

    @Test
    void everyMemberIsProbedOnceARound() {
        ProbeOrder rounds = new ProbeOrder(new io.capstan.core.random.Randomness(1));
        List<NodeId> members = SwimTestCluster.others(0, 20);
        rounds.members(members);
        for (int round = 0; round < 50; round++) {
            List<NodeId> turns =
                    java.util.stream.Stream.generate(() -> rounds.next().orElseThrow())
                            .limit(20)
                            .toList();
            assertThat(turns).containsExactlyInAnyOrderElementsOf(members);
        }
    }
}
