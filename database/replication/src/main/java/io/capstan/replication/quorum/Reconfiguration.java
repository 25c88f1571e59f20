package io.capstan.replication.quorum;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Command;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.DotSet;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.members.MembershipTransition;
import io.capstan.replication.merge.DescriptorUpdates;
import io.capstan.replication.quorum.handoff.CoordinatorHints;
import io.capstan.replication.quorum.membership.DepartedReplicas;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.repair.MerkleSync;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.List;
import java.util.SortedSet;

/// Changes the members of the shard. The system group decides: the shard's row in the system table
/// is the truth, and every change of it is conditional on the previous row. Replicas use the newest
/// row that they have seen, from their node's catalog or from one another. If the system group is
/// unavailable, they continue with the row that they know.
///
/// One replica replaces another in two steps, each of which can be repeated:
///
/// | step | who counts | done by |
/// | --- | --- | --- |
/// | begin | enough of the old *and* enough of the new members | the replica that got the request |
/// | end | enough of the new members | the new replica, once it has caught up |
///
/// The new replica has caught up once it has compared its rows with those of enough old members,
/// with every old member that is not dead, and once its disk holds what it found. "Enough" means
/// that every read and every write of an earlier epoch included one of them. An old member that it
/// compared with uses the new epoch and rejects messages of earlier ones, so no write can be
/// acknowledged any more that the new replica does not know.
///
/// A write that asked for fewer replicas than the table's quorum may be on the leaving member
/// alone. So the new replica waits for it even if it is dead ([QuorumState#mustHandOver]), until a
/// `RemoveLost` takes it from the old members.
///
/// After Lamport, Malkhi, Zhou, "Vertical Paxos and Primary-Backup Replication" (2009): another
/// group decides the configuration; Raft thesis 4.3 for counting both sets of members.
final class Reconfiguration {
    private final QuorumState state;
    private final MutationLog log;
    private final MerkleSync merkleSync;
    private final LocalHandOver localHandOver;
    private final Runnable onMembersChanged;
    final DescriptorUpdates updates;

    /// `onMembersChanged` tells the other parts that the members have changed.
    Reconfiguration(
            QuorumState state,
            MutationLog log,
            MerkleSync merkleSync,
            LocalHandOver localHandOver,
            Runnable onMembersChanged) {
        this.state = state;
        this.log = log;
        this.merkleSync = merkleSync;
        this.localHandOver = localHandOver;
        this.onMembersChanged = onMembersChanged;
        updates = new DescriptorUpdates(state, log, this::adoptDescriptor);
    }

    // ---- newer descriptors ------------------------------------------------------------------

    /// Uses this descriptor from now on, if it is newer than the one in use.
    void adoptDescriptor(ShardDescriptor next) {
        ShardDescriptor before = state.descriptor;
        if (next.epoch() <= before.epoch()) return;
        boolean inherits =
                DepartedReplicas.isHeld(log.heldMutations(), before.epoch())
                        && DepartedReplicas.carriesOver(before, next);
        state.useDescriptor(next);
        log.appendDescriptor(next);
        if (inherits) recordDepartedReplicas();
        state.mark(
                next.configuration().isJoint()
                        ? QuorumMark.MEMBERS_CHANGING
                        : QuorumMark.MEMBERS_CHANGED);
        merkleSync.membersChanged();
        onMembersChanged.run();
        state.out.publish(new ActorEvent.DescriptorInForce(next, true));
    }

    /// Sends the current descriptor to a replica that still uses an earlier epoch.
    void sendDescriptor(ActorAddress who) {
        state.mark(QuorumMark.EARLIER_EPOCH_REFUSED);
        log.sendWhenEpochIsDurable(who, new QuorumMessage.NewDescriptor(state.descriptor));
    }

    private boolean hasSyncedWithAll() {
        for (Member member : state.otherMembers)
            if (!merkleSync.syncedMembers().contains(member.replica())) return false;
        return !state.otherMembers.isEmpty();
    }

    private void recordDepartedReplicas() {
        DotSet events = DepartedReplicas.eventsUpTo(state.epoch());
        if (!log.missingHere(events).isEmpty())
            log.append(new Command.Merge(CoordinatorHints.NO_CLIENT, List.of(), List.of(), events));
    }

    // ---- catching up ------------------------------------------------------------------------

    /// Once a new replica has caught up, it counts as a full member, and the one that it replaces
    /// leaves.
    void advance() {
        if (hasSyncedWithAll() && state.epoch() > 1) recordDepartedReplicas();
        if (!state.isCatchingUp() || updates.isPending() || !hasCaughtUp()) return;
        if (!localHandOver.isSafe(merkleSync.syncedMembers())) return;
        updates.completeReplacement();
    }

    private boolean hasCaughtUp() {
        if (!merkleSync.isDurable()) return false;
        SortedSet<ReplicaId> old = MembershipTransition.caughtUpReplicas(state.descriptor);
        long through = old.stream().filter(merkleSync.syncedMembers()::contains).count();
        for (Member member : state.otherMembers) {
            boolean open = !merkleSync.syncedMembers().contains(member.replica());
            if (!open || !old.contains(member.replica())) continue;
            if (!state.isDead(member)) return false;
            if (state.mustHandOver(member)) {
                // The operator may change the answer by a setting, of which no input tells.
                state.scheduleTimeout(state.timeoutNanos());
                return false;
            }
        }
        // Earlier writes had other quorums than the present ones.
        if (state.isChangingQuorums) return through == old.size();
        return through >= Math.min(old.size(), membersToSyncWith());
    }

    /// The number of members that overlaps every read quorum, every write quorum, and every
    /// majority that a register had.
    private int membersToSyncWith() {
        int replicas = state.replicas();
        int least = state.sizes.smallestQuorum(replicas);
        return replicas - least + 1;
    }
}
