package io.capstan.replication.primarybackup;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.quorum.Quorum;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Member;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.replication.log.Leader;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.LogReplica;
import io.capstan.replication.log.LogState;
import io.capstan.replication.log.TermMessage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One replica of a shard with `replication=primary_backup`: the shared parts of a log, with the
/// in-sync set as the quorum, and a primary that the system group appoints.
final class PrimaryBackupReplica extends LogReplica<PrimaryBackupMessage> {
    /// The parts that exist for one epoch, at its primary.
    private record Primary(Leader leader, InSyncSet inSync, CommitRule commits) {}

    /// The shared `state`, with this protocol's additions.
    final PrimaryBackupState own;

    final Takeover takeover;
    final Promotion promotion;
    private final Divergence divergence;
    private final SessionReads sessionReads;
    private @Nullable Primary primary;
    private ReplicaId deposed = ReplicaId.NONE;
    private boolean hasAnnouncedLeaving;

    PrimaryBackupReplica(ReplicaContext context, RecoveredState recovered) {
        this(new PrimaryBackupState(context, recovered), recovered);
    }

    private PrimaryBackupReplica(PrimaryBackupState state, RecoveredState recovered) {
        super(state, recovered);
        own = state;
        takeover = new Takeover(this, state);
        promotion = new Promotion(this, state);
        divergence = new Divergence(this, state);
        sessionReads = new SessionReads(this, state);
    }

    // ------------------------------------------------------------------ inputs

    @Override
    public void on(CurrentTime now, ActorInput<TermMessage> input, Outbox<TermMessage> out) {
        if (input instanceof ActorInput.PeerLivenessChanged<?> peer)
            own.livenessChanged(peer.node(), peer.liveness());
        if (input instanceof ActorInput.PolicyChanged<?>(PolicyChange change))
            own.table = PrimaryBackupOptions.of(change.replicaPolicy());
        super.on(now, input, out);
        if (state.role instanceof Leader leader) {
            primary(leader).inSync().stepped();
            if (mustHandOver()) transfer.transferLeadership(leader, "its node cannot go on");
        }
        if (state.stopping && !hasAnnouncedLeaving && !(state.role instanceof Leader))
            announceLeaving();
    }

    /// To every member, because the node may have stopped when the next primary begins.
    private void announceLeaving() {
        hasAnnouncedLeaving = true;
        for (Member member : state.configurations.descriptor().members())
            if (!member.replica().equals(state.self))
                own.tell(member.replica(), new PrimaryBackupMessage.Leaving(state.term()));
    }

    /// Epochs come only from the system group, so any message may tell of a newer one.
    @Override
    protected void received(ActorAddress from, PrimaryBackupMessage message) {
        boolean current = adoptEpoch(message);
        switch (message) {
            case PrimaryBackupMessage.LogEndRequest _ -> promotion.tellLogEnd(from);
            case PrimaryBackupMessage.LogEndResponse m -> {
                if (current) takeover.on(from, m);
                if (current) promotion.on(from, m);
            }
            case PrimaryBackupMessage.RowRequest _ -> {
                if (own.row.exists())
                    state.respond(
                            0,
                            from,
                            new PrimaryBackupMessage.RowResponse(state.term(), own.row.encode()));
            }
            case PrimaryBackupMessage.RowResponse m -> epochChanged(m.row());
            case PrimaryBackupMessage.Diverged m -> {
                if (current && state.role instanceof Leader leader)
                    diverged(leader, from.replica(), m.commit());
            }
            case PrimaryBackupMessage.Leaving _ -> {
                own.leaving(from.replica());
                if (state.role instanceof Leader leader) primary(leader).inSync().review();
            }
        }
    }

    @Override
    protected void receivedShared(ActorAddress from, LogMessage shared) {
        boolean current = adoptEpoch(shared);
        if (current && own.table.canLoseWrites() && !divergence.admits(from, shared)) return;
        super.receivedShared(from, shared);
        if (state.stopping && shared instanceof LogMessage.Heartbeat)
            state.respond(0, from, new PrimaryBackupMessage.Leaving(state.term()));
    }

    /// Wakes the replica and follows a newer epoch. Returns false for a message of an older one.
    private boolean adoptEpoch(TermMessage message) {
        quiescence.received(message);
        if (message.term() > state.term()) follow(message.term());
        return message.term() == state.term();
    }

    /// The backup's repair needs a commit, which must wait neither for it nor for a silent member.
    private void diverged(Leader leader, ReplicaId backup, long commit) {
        if (leader.peer(backup) == null) return;
        divergence.pad(leader, commit);
        own.leaving(backup);
        InSyncSet inSync = primary(leader).inSync();
        own.row.inSync().forEach(inSync::giveUp);
        inSync.review();
    }

    private void follow(long epoch) {
        leadership.follow(epoch, ReplicaId.NONE);
        electionTimer.restartTimer();
    }

    @Override
    protected void epochChanged(Bytes encoded) {
        EpochRow before = own.row;
        EpochRow row = EpochRow.decode(encoded);
        if (row.revision() <= before.revision()) return;
        if (row.epoch() > state.term()) {
            if (state.role instanceof Leader) state.mark(PrimaryBackupMark.FENCED_BY_ROW);
            quiescence.received(new PrimaryBackupMessage.RowResponse(row.epoch(), encoded));
            follow(row.epoch());
        }
        own.row = row;
        state.trace(
                "epoch",
                "epoch=" + row.epoch() + " primary=" + row.primary() + " in_sync=" + row.inSync());
        if (state.role instanceof Leader leader) {
            primary(leader).inSync().rowChanged();
            replication.advanceCommit(leader);
        } else {
            promotion.rowChanged(before);
            takeover.advance();
        }
    }

    @Override
    protected void requested(Request request) {
        quiescence.requested();
        Refusal refusal =
                state.role instanceof Leader leader
                        ? refusal(primary(leader).inSync(), request.operation())
                        : needsPrimary(request) ? takeover.refusalWithoutCandidate() : null;
        if (refusal != null) state.out.reply(request.id(), refusal);
        else if (own.table.canLoseWrites()
                && !state.uninitialized
                && SessionReads.concerns(request)) sessionReads.read(request);
        else super.requested(request);
    }

    private static boolean needsPrimary(Request request) {
        return !(request.operation() instanceof Query)
                || request.level() instanceof Consistency.Linearizable;
    }

    private @Nullable Refusal refusal(InSyncSet inSync, NodeOperation operation) {
        if (operation instanceof Command) return inSync.refusalOfWrite();
        // The change cannot even begin while commits wait for the members that it removes.
        if (operation instanceof AdminOperation.ChangeMembers change)
            for (AdminOperation.MemberChange each : change.changes())
                if (each instanceof AdminOperation.MemberChange.Remove
                        || each instanceof AdminOperation.MemberChange.RemoveLost)
                    inSync.giveUp(each.replica());
        if (operation instanceof AdminOperation.TransferLeadership(ReplicaId to)
                && own.isVoter(to)
                && !own.row.inSync().contains(to))
            return new Refusal(
                    ErrorCode.TRANSFER_REFUSED,
                    to
                            + " of shard "
                            + own.shard()
                            + " is not in sync; retry once it has caught up");
        return null;
    }

    @Override
    protected void fired(Timer timer) {
        if (timer.equals(Takeover.TIMER)) takeover.advance();
        else if (timer.equals(Promotion.TIMER)) promotion.timerFired();
        else super.fired(timer);
        // A backup that was joining may have been given up, or the lease renewed.
        if (timer.equals(LogState.HEARTBEAT) && state.role instanceof Leader leader)
            replication.advanceCommit(leader);
    }

    @Override
    protected void recordsDurable() {
        promotion.advance();
    }

    // ------------------------------------------------------------------ who leads

    @Override
    protected void leaderTimedOut() {
        takeover.primaryTimedOut();
    }

    @Override
    protected void takeOver() {
        takeover.released();
    }

    void lead(ReplicaId formerPrimary) {
        deposed = formerPrimary;
        leadership.becomeLeader();
    }

    /// Created on demand, because the shared parts ask for the quorum while they make the leader.
    @SuppressWarnings("ReferenceEquality") // each epoch has its own object
    private Primary primary(Leader leader) {
        if (primary == null || primary.leader() != leader) {
            InSyncSet inSync = new InSyncSet(this, own, leader, deposed);
            primary = new Primary(leader, inSync, new CommitRule(this, own, leader, inSync));
        }
        return primary;
    }

    private boolean mustHandOver() {
        return state.stopping || state.isDiskStalled();
    }

    /// Whether the primary is about to give up its role, and should lose nothing by it.
    boolean isHandingOver() {
        return mustHandOver() || transfer.isPending() || !state.isVoter();
    }

    /// Not before all that this primary has acknowledged is stable.
    @Override
    protected boolean mayHandOverTo(ReplicaId voter) {
        return own.row.inSync().contains(voter)
                && !own.isLeaving(voter)
                && state.role instanceof Leader leader
                && (state.commit < leader.firstIndex || state.commit <= stable());
    }

    /// The last entry that the primary knows the whole in-sync set to hold; 0 at a backup.
    long stable() {
        return state.role instanceof Leader leader ? primary(leader).commits().stable() : 0;
    }

    @Override
    protected Quorum quorum() {
        return state.role instanceof Leader leader
                ? primary(leader).inSync().quorum()
                : new AllOf(own.inSync());
    }

    @Override
    protected long committable(Leader leader) {
        return primary(leader).commits().committable();
    }

    @Override
    protected long commitForFollowers() {
        return own.table.canLoseWrites() ? stable() : state.commit;
    }

    /// A primary without its quorum stays while it can repair the set, or when that would not help.
    @Override
    protected boolean hasQuorumContact(Leader leader) {
        return !primary(leader).inSync().isStuck();
    }

    @Override
    protected boolean mayQuiesce(Leader leader) {
        return primary(leader).inSync().isSettled();
    }

    @Override
    protected void tick(Leader leader) {
        primary(leader).inSync().tick();
    }

    // ------------------------------------------------------------------ status

    /// A backup that is not in sync shows as catching up, so that nobody counts on it.
    @Override
    public ActorStatus status() {
        ActorStatus shared = super.status();
        if (shared.isLeader() || own.isInSync()) return shared;
        return new ActorStatus(
                ReplicaRole.LEARNER,
                shared.term(),
                shared.commit(),
                shared.applied(),
                shared.last(),
                shared.leader(),
                shared.detail());
    }

    @Override
    protected String detail() {
        return (super.detail()
                        + " in_sync="
                        + own.inSync().stream()
                                .map(ReplicaId::toString)
                                .collect(Collectors.joining(",")))
                .strip();
    }

    @Override
    public void checkInvariants() {
        super.checkInvariants();
        if (!(state.role instanceof Leader)) return;
        EpochRow row = own.row;
        Invariant.check(
                row.epoch() == state.term() && row.primary().equals(state.self),
                "a primary of epoch %s with %s",
                state.term(),
                row);
    }
}
