package io.capstan.replication.raft;

import static io.capstan.replication.raft.TestGroup.r;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.keys.Keyring;
import io.capstan.core.locality.Localities;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange.Remove;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.TransactionId;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.replication.log.LogState;
import org.junit.jupiter.api.Test;

/// When a leader appends the steps of splits and merges. It is cut off, so they stay uncommitted.
final class ShardChangeTest {
    private static final ShardId RIGHT = new ShardId(77);
    private static final ShardChange SPLIT = new ShardChange.Split(Bytes.utf8("m"), RIGHT);

    private final TestGroup group = TestGroup.of(3);
    private final TestMember leader = group.elect(1);

    ShardChangeTest() {
        group.partition(1L);
    }

    private RequestId ask(ShardChange change, long checkedIndex) {
        long epoch = leader.raft().configurations.descriptor().epoch();
        return group.administer(1, new AdminOperation.ChangeShard(epoch, change, checkedIndex));
    }

    private String refusal(RequestId id) {
        return ((Refusal) group.outcomes(id).getFirst()).message();
    }

    @Test
    void aSplitDoesNotFollowAPrepareThatTheHostHasNotSeen() {
        Attempt attempt = Attempt.first(new TransactionId(1, 1));
        group.propose(
                1,
                tag -> new TransactionCommand.Prepare(tag, attempt, 0, RIGHT, ReadWriteSet.EMPTY));
        assertThat(refusal(ask(SPLIT, leader.raft().applied))).contains("preparing");
    }

    @Test
    void aCheckOfAStateBeforeTheLeadersTermDoesNotCount() {
        assertThat(refusal(ask(SPLIT, 0))).contains("new leader");
    }

    @Test
    void aSplitDoesNotRunBesideAChangeOfMembers() {
        group.change(1, new Remove(r(3)));
        assertThat(refusal(ask(SPLIT, leader.raft().applied))).contains("changing its members");
    }

    @Test
    void aChangeOfMembersDoesNotRunBesideASplit() {
        ask(SPLIT, leader.raft().applied);
        assertThat(refusal(group.change(1, new Remove(r(3))))).contains("changing its members");
    }

    @Test
    void aMergeIsLaterThanAllThatTheRightShardHasServed() {
        HybridTime frozenAt = leader.now().hybrid().plusMillis(400);
        ask(new ShardChange.Merge(Bytes.EMPTY, 1, frozenAt, Bytes.EMPTY), leader.raft().applied);
        assertThat(leader.raft().log.lastStamp()).isGreaterThan(frozenAt);
    }

    @Test
    void aReplicaWithoutEntriesContinuesAfterTheStampOfItsState() {
        TestMember fresh = TestGroup.of(3).get(1);
        HybridTime splitAt = HybridTime.ofMillis(5_000);
        var context =
                new ReplicaContext(
                        fresh.disk.descriptor,
                        r(1),
                        TestGroup.member(1).node(),
                        TablePolicy.DEFAULT,
                        new Randomness(1),
                        TestGroup.OPTIONS,
                        ClusterVersion.NEVER_RAISED,
                        splitAt,
                        () -> Localities.NONE,
                        Keyring.NONE,
                        ShardPrograms.BUILT_IN,
                        (_, _) -> false,
                        false);
        assertThat(new LogState(context, fresh.disk.recovered(r(1))).log.lastStamp())
                .isEqualTo(splitAt);
    }
}
