package io.capstan.kernel.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The steps by which the members of a shard without a leader change.
final class MembershipTransitionTest {
    private static final ShardDescriptor THREE =
            new ShardDescriptor(
                    new ShardId(1),
                    new TableId(1),
                    Partitioning.HASH,
                    new KeyRange(Bytes.EMPTY, Bytes.EMPTY),
                    1,
                    LongStream.of(1, 2, 3).mapToObj(MembershipTransitionTest::member).toList(),
                    Configuration.ofVoters(ids(1, 2, 3)));

    private static Member member(long number) {
        return new Member(new ReplicaId(number), new NodeId(number));
    }

    private static List<ReplicaId> ids(long... numbers) {
        return LongStream.of(numbers).mapToObj(ReplicaId::new).toList();
    }

    private static ShardDescriptor plan(ShardDescriptor now, MemberChange... changes) {
        return ((MembershipTransition.Next) MembershipTransition.plan(now, List.of(changes), true))
                .descriptor();
    }

    private static MemberChange add(long number) {
        return new MemberChange.AddVoter(member(number));
    }

    private static MemberChange remove(long number) {
        return new MemberChange.Remove(new ReplicaId(number));
    }

    private static MemberChange removeLost(long number) {
        return new MemberChange.RemoveLost(new ReplicaId(number));
    }

    @Test
    void theOldReplicaStaysUntilTheNewOneHasCaughtUp() {
        ShardDescriptor amid = plan(THREE, add(4), remove(3));
        assertThat(amid.epoch()).isEqualTo(2);
        assertThat(amid.configuration().voters()).containsExactlyElementsOf(ids(1, 2, 4));
        assertThat(amid.configuration().outgoing()).containsExactlyElementsOf(ids(1, 2, 3));

        ShardDescriptor over = MembershipTransition.completeReplacement(amid, new ReplicaId(4));
        assertThat(over.epoch()).isEqualTo(3);
        assertThat(over.configuration()).isEqualTo(Configuration.ofVoters(ids(1, 2, 4)));
        assertThat(over.members())
                .extracting(Member::replica)
                .containsExactlyElementsOf(ids(1, 2, 4));
    }

    @Test
    void aLostReplicaIsRemovedAtOnce() {
        ShardDescriptor amid = plan(THREE, removeLost(3), add(4));
        assertThat(amid.configuration().outgoing()).containsExactlyElementsOf(ids(1, 2));
        assertThat(amid.replicaOn(new NodeId(3))).isEmpty();
        assertThat(MembershipTransition.completeReplacement(amid, new ReplicaId(4)).configuration())
                .isEqualTo(Configuration.ofVoters(ids(1, 2, 4)));
    }

    /// The new replica is lost before it has caught up, or an old one is lost as well.
    @Test
    void aPendingChangeCanBeChanged() {
        ShardDescriptor amid = plan(THREE, add(4), remove(3));
        ShardDescriptor turned = plan(amid, removeLost(4), add(5));
        assertThat(turned.configuration().voters()).containsExactlyElementsOf(ids(1, 2, 5));
        assertThat(turned.configuration().outgoing()).containsExactlyElementsOf(ids(1, 2, 3));
        assertThat(plan(amid, remove(4), add(3)).configuration())
                .isEqualTo(Configuration.ofVoters(ids(1, 2, 3)));

        ShardDescriptor two = plan(amid, removeLost(2), add(5));
        ShardDescriptor one = MembershipTransition.completeReplacement(two, new ReplicaId(4));
        assertThat(one.configuration().isJoint()).isTrue();
        assertThat(MembershipTransition.completeReplacement(one, new ReplicaId(5)).configuration())
                .isEqualTo(Configuration.ofVoters(ids(1, 4, 5)));
    }

    @Test
    void repeatingAChangeChangesNothing() {
        ShardDescriptor amid = plan(THREE, add(4), remove(3));
        assertThat(plan(amid, add(4), remove(3))).isSameAs(amid);
    }

    @Test
    void theNumberOfReplicasCannotChange() {
        assertThat(MembershipTransition.plan(THREE, List.of(remove(3)), false))
                .isInstanceOf(MembershipTransition.Impossible.class);
        assertThat(MembershipTransition.plan(THREE, List.of(add(4)), false))
                .isInstanceOf(MembershipTransition.Impossible.class);
    }

    @Test
    void noNodeHoldsTwoReplicas() {
        MemberChange beside =
                new MemberChange.AddVoter(new Member(new ReplicaId(9), new NodeId(2)));
        assertThat(MembershipTransition.plan(THREE, List.of(beside, remove(3)), false))
                .isInstanceOf(MembershipTransition.Impossible.class);
    }

    @Test
    void aSpareIsAddedAtOnceAndRemovedWhenItsNodeGetsAReplica() {
        ShardDescriptor spared = plan(THREE, new MemberChange.AddLearner(member(4)));
        assertThat(spared.configuration().isJoint()).isFalse();
        assertThat(spared.spares()).containsExactly(member(4));
        Member holder = new Member(new ReplicaId(9), new NodeId(4));
        ShardDescriptor amid = plan(spared, new MemberChange.AddVoter(holder), remove(3));
        assertThat(amid.spares()).isEmpty();
        assertThat(amid.holders()).contains(holder);
        assertThat(
                        MembershipTransition.plan(
                                THREE, List.of(new MemberChange.AddLearner(member(4))), false))
                .isInstanceOf(MembershipTransition.Impossible.class);
    }
}
