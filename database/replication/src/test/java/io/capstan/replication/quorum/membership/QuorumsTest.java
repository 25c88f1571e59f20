package io.capstan.replication.quorum.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Quorums before, during and after a change of members.
final class QuorumsTest {
    private static final Quorums BEFORE = new Quorums(Configuration.ofVoters(ids(1, 2, 3)));
    private static final Quorums DURING = joint(ids(1, 2, 4), ids(1, 2, 3));
    private static final Quorums AFTER = new Quorums(Configuration.ofVoters(ids(1, 2, 4)));

    private static List<ReplicaId> ids(long... numbers) {
        return LongStream.of(numbers).mapToObj(ReplicaId::new).toList();
    }

    private static Quorums joint(List<ReplicaId> voters, List<ReplicaId> outgoing) {
        return new Quorums(
                new Configuration(
                        new TreeSet<>(voters),
                        new TreeSet<>(outgoing),
                        new TreeSet<>(),
                        new TreeSet<>()));
    }

    @Test
    void aJointConfigurationNeedsEnoughOldAndEnoughNewMembers() {
        assertThat(DURING.isQuorum(ids(1, 3), 2)).isFalse();
        assertThat(DURING.isQuorum(ids(1, 4), 2)).isFalse();
        assertThat(DURING.isQuorum(ids(1, 2), 2)).isTrue();
        assertThat(DURING.isQuorum(ids(1, 3, 4), 2)).isTrue();
    }

    /// Two adjacent epochs may be in force at the same time, at different coordinators.
    @Test
    void readsOverlapWritesOfAdjacentEpochs() {
        for (int write = 1; write <= 3; write++) {
            int read = 4 - write;
            for (List<ReplicaId> one : subsets())
                for (List<ReplicaId> other : subsets()) {
                    if (one.stream().anyMatch(other::contains)) continue;
                    assertThat(DURING.isQuorum(one, read) && BEFORE.isQuorum(other, write))
                            .isFalse();
                    assertThat(DURING.isQuorum(one, read) && AFTER.isQuorum(other, write))
                            .isFalse();
                }
        }
    }

    @Test
    void allRemainingOldMembersAreEnoughAfterADataLoss() {
        Quorums lost = joint(ids(1, 2, 4), ids(1, 2));
        assertThat(lost.isQuorum(ids(1, 2, 4), 3)).isTrue();
        assertThat(lost.isQuorum(ids(1, 4), 2)).isFalse();
    }

    /// A write that only an old member and spares hold would be lost when the old member leaves.
    @Test
    void sparesCannotReplaceTheLastOldOrTheLastNewMember() {
        Quorums amid = new Quorums(DURING.configuration().withSpares(ids(5, 6)));
        assertThat(amid.isSloppyQuorum(ids(3, 5, 6), 2)).isFalse();
        assertThat(amid.isSloppyQuorum(ids(4, 5, 6), 2)).isFalse();
        assertThat(amid.isSloppyQuorum(ids(1, 5), 2)).isTrue();
    }

    @Test
    void chooseReturnsTheFewestMembersThatCompleteAQuorum() {
        List<Member> order = ids(4, 3, 2).stream().map(QuorumsTest::member).toList();
        assertThat(BEFORE.choose(ids(1), order, 2)).containsExactly(member(new ReplicaId(3)));
        assertThat(DURING.choose(ids(1), order, 2))
                .containsExactly(member(new ReplicaId(4)), member(new ReplicaId(3)));
        assertThat(DURING.choose(ids(1), order, 1)).isEmpty();
    }

    private static Member member(ReplicaId replica) {
        return new Member(replica, new NodeId(replica.value()));
    }

    private static List<List<ReplicaId>> subsets() {
        List<List<ReplicaId>> all = new ArrayList<>();
        for (int bits = 0; bits < 16; bits++) {
            List<ReplicaId> some = new ArrayList<>();
            for (int i = 0; i < 4; i++) if ((bits & (1 << i)) != 0) some.add(new ReplicaId(i + 1));
            all.add(some);
        }
        return all;
    }
}
