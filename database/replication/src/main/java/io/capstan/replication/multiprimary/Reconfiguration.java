package io.capstan.replication.multiprimary;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.members.MembershipTransition;
import io.capstan.replication.merge.DescriptorUpdates;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// Changes the members of the shard. The system group decides, through the shard's row.
///
/// A leaving replica may be the only one that holds its latest writes, so it is replaced in steps:
///
/// 1. The row names the new replica, which answers no client yet.
/// 2. The new replica catches up with all old members.
/// 3. It asks the leaving replica to *seal*: to accept no more requests in this epoch.
/// 4. Once it holds all writes of the sealed replica, it changes the row.
///
/// Step 4 is conditional on the epoch, so a seal ends safely with any other change. Where the shard
/// only shrinks, the leaving replicas seal at once, and the table's policy change waits until the
/// others hold their writes.
final class Reconfiguration {
    private final PrimaryState state;
    private final DeliveryLog log;
    private final MemberProgress members;
    private final Reports reports;
    private final Runnable onMembersChanged;
    final DescriptorUpdates updates;
    private @Nullable PolicyChange comparingFor;
    private long comparingRound;
    private long sealRequestedIn;

    Reconfiguration(
            PrimaryState state,
            DeliveryLog log,
            MemberProgress members,
            Reports reports,
            Runnable onMembersChanged) {
        this.state = state;
        this.log = log;
        this.members = members;
        this.reports = reports;
        this.onMembersChanged = onMembersChanged;
        updates = new DescriptorUpdates(state, log, this::adopt);
    }

    /// Uses this descriptor from now on, if it is newer than the one in use.
    void adopt(ShardDescriptor next) {
        if (next.epoch() <= state.epoch()) return;
        state.useDescriptor(next);
        log.appendDescriptor(next);
        members.membersChanged();
        onMembersChanged.run();
        reports.requestRound();
        state.out.publish(new ActorEvent.DescriptorInForce(next, true));
    }

    void policyChanged(PolicyChange change) {
        state.policyChanged(change);
        comparingFor = change.stage() == PolicyChange.Stage.COMPARE ? change : null;
        if (comparingFor != null) comparingRound = reports.requestRound();
    }

    void sealRequested() {
        if (reports.isSealed()) return;
        state.mark(MultiPrimaryMark.REPLICA_SEALED);
        log.seal();
    }

    /// Whether reports of other members are needed.
    boolean isWaiting() {
        return state.isCatchingUp() || (comparingFor != null && state.isMember());
    }

    /// The members that this replica is ready to replace.
    List<Member> toSeal() {
        if (!hasCaughtUp()) return List.of();
        List<Member> staying =
                MembershipTransition.completeReplacement(state.descriptor, state.self).holders();
        return state.otherMembers.stream().filter(member -> !staying.contains(member)).toList();
    }

    private boolean hasCaughtUp() {
        if (!state.isCatchingUp()) return false;
        for (Member member : state.otherMembers)
            if (!state.isCatchingUp(member.replica()) && !members.hasCoveredReport(member))
                return false;
        return true;
    }

    /// Call it after every input.
    void advance() {
        if (comparingFor != null && hasCompared(comparingFor)) {
            state.out.publish(new ActorEvent.RowsCompared(comparingFor.step()));
            comparingFor = null;
        }
        if (updates.isPending() || !hasCaughtUp()) return;
        if (toSeal().stream().allMatch(this::hasHandedOver)) {
            updates.completeReplacement();
        } else if (sealRequestedIn != state.epoch()) {
            sealRequestedIn = state.epoch();
            reports.requestRound();
        }
    }

    private boolean hasHandedOver(Member member) {
        return members.covered(member).sealed();
    }

    private boolean hasCompared(PolicyChange change) {
        SortedSet<ReplicaId> voters = state.descriptor.configuration().voters();
        if (!state.isMember() || voters.size() != change.to().replicas()) return false;
        for (Member member : state.otherMembers)
            if (!members.hasAnswered(member, comparingRound)
                    || !(voters.contains(member.replica()) || hasHandedOver(member))) return false;
        return true;
    }
}
