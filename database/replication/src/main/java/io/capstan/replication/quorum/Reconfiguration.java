package io.capstan.replication.quorum;

import io.capstan.core.Bytes;
import io.capstan.core.actor.ActorAddress;
import io.capstan.core.actor.ActorEvent;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.members.MembershipTransition;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.DotSet;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.replication.quorum.handoff.CoordinatorHints;
import io.capstan.replication.quorum.membership.DepartedReplicas;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.repair.MerkleSync;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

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
/// After Lamport, Malkhi, Zhou, "Vertical Paxos and Primary-Backup Replication" (2009): another
/// group decides the configuration; Raft thesis 4.3 for counting both sets of members.
final class Reconfiguration {
    /// The deadline of one change of the shard's row.
    private static final long CHANGE_TIMEOUT_MILLIS = 5_000;

    private static final long RETRY_PAUSE_NANOS = 500_000_000;

    /// A change of the shard's row that the system group has not answered yet. `requester`: the
    /// request that waits for it, if any.
    private record PendingChange(
            RequestId callId, ShardDescriptor next, Optional<RequestId> requester) {}

    private final QuorumState state;
    private final MutationLog log;
    private final MerkleSync merkleSync;
    private final LocalHandOver localHandOver;
    private final Runnable onMembersChanged;
    private final ClientId client;
    private long lastCall;
    private long nextAttemptNanos = Long.MIN_VALUE;
    private @Nullable PendingChange pendingChange;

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
        client = new ClientId(state.random.stream("members").nextLong());
    }

    // ---- requested changes ------------------------------------------------------------------

    void changeRequested(Request request, AdminOperation.ChangeMembers change) {
        if (change.expectedEpoch() != state.epoch()) {
            refuse(request, "is in epoch " + state.epoch() + ", not " + change.expectedEpoch());
            return;
        }
        if (pendingChange != null) {
            refuse(request, "is changing its members already");
            return;
        }
        switch (MembershipTransition.plan(
                state.descriptor, change.changes(), state.policy.sloppy())) {
            case MembershipTransition.Impossible(String why) -> refuse(request, why);
            case MembershipTransition.Next(ShardDescriptor next) -> {
                if (next.epoch() == state.epoch()) replyCompleted(request.id());
                else updateCatalog(next, Optional.of(request.id()));
            }
        }
    }

    private void refuse(Request request, String why) {
        state.refuse(
                request.id(),
                ErrorCode.MEMBER_CHANGE_REFUSED,
                "shard " + state.shard() + " " + why + "; look up the shard and retry");
    }

    private void replyCompleted(RequestId asker) {
        ReadPosition reached = ReadPosition.atIndex(log.durable(), state.now.hybrid());
        state.out.reply(
                asker,
                new Outcome.Done(
                        new Result.AdminCompleted(state.epoch()),
                        state.shard(),
                        reached,
                        state.now.hybrid()));
    }

    private void updateCatalog(ShardDescriptor next, Optional<RequestId> asker) {
        Bytes key = CatalogKeys.shard(state.shard());
        RequestTag tag =
                new RequestTag(
                        new RequestId(client, ++lastCall),
                        lastCall,
                        state.now.hybrid().plusMillis(CHANGE_TIMEOUT_MILLIS));
        Bytes row = ShardDescriptorCodec.INSTANCE.encode(state.descriptor);
        Command change =
                new Command.ConditionalWrite(
                        tag,
                        List.of(new Condition.ValueIs(key, row)),
                        List.of(new Mutation.Put(key, ShardDescriptorCodec.INSTANCE.encode(next))));
        pendingChange = new PendingChange(tag.id(), next, asker);
        state.out.call(
                new Request(
                        tag,
                        state.node,
                        TableId.SYSTEM,
                        ShardId.SYSTEM,
                        0,
                        Consistency.LINEARIZABLE,
                        SessionToken.NONE,
                        TraceContext.NONE,
                        change));
    }

    /// The system group has answered a change of the shard's row.
    void catalogAnswered(RequestId call, Outcome outcome) {
        PendingChange one = pendingChange;
        if (one == null || !one.callId.equals(call)) return;
        pendingChange = null;
        nextAttemptNanos = state.nanos() + RETRY_PAUSE_NANOS;
        boolean made =
                outcome instanceof Outcome.Done done && done.result() instanceof Result.Written;
        if (made) adoptDescriptor(one.next);
        if (outcome instanceof Outcome.Done done
                && done.result() instanceof Result.ConditionFailed failed)
            for (Row row : failed.actual())
                adoptDescriptor(ShardDescriptorCodec.INSTANCE.decode(row.value()));
        if (one.requester.isEmpty()) return;
        if (made) replyCompleted(one.requester.get());
        else state.out.reply(one.requester.get(), failureOf(outcome));
    }

    private Outcome failureOf(Outcome outcome) {
        if (outcome instanceof Outcome.Done)
            return new Outcome.Refused(
                    ErrorCode.MEMBER_CHANGE_REFUSED,
                    "shard "
                            + state.shard()
                            + " was changed by another request and is now in epoch "
                            + state.epoch()
                            + "; look up the shard and retry");
        return outcome;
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
        if (!state.isCatchingUp() || pendingChange != null || !hasCaughtUp()) return;
        if (!localHandOver.isSafe(merkleSync.syncedMembers())) return;
        if (state.nanos() < nextAttemptNanos)
            state.scheduleTimeout(nextAttemptNanos - state.nanos());
        else
            updateCatalog(
                    MembershipTransition.completeReplacement(state.descriptor, state.self),
                    Optional.empty());
    }

    private boolean hasCaughtUp() {
        if (!merkleSync.isDurable()) return false;
        SortedSet<ReplicaId> old = MembershipTransition.caughtUpReplicas(state.descriptor);
        long through = old.stream().filter(merkleSync.syncedMembers()::contains).count();
        for (Member member : state.otherMembers) {
            boolean open = !merkleSync.syncedMembers().contains(member.replica());
            if (old.contains(member.replica()) && open && !state.isDead(member)) return false;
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
