package io.capstan.replication.multiprimary;

import io.capstan.core.Invariant;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.request.ServiceCall;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.replication.merge.ReplicaState;
import io.capstan.replication.merge.SiblingReplacement;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Compare;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Differences;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Forgotten;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.NewDescriptor;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Pull;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Report;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Writes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One replica of a shard whose table has `replication=multi_primary`: passes each input to the
/// part that handles it.
final class MultiPrimaryReplica implements Replica<MultiPrimaryMessage> {
    private final PrimaryState state;
    private final DeliveryLog log;
    private final LogRetention retention;
    private final RowDependencies dependencies;
    private final MemberProgress members;
    private final Reports reports;
    private final CausalDelivery delivery;
    private final RowComparison comparison;
    private final CatchUp catchUp;
    private final CatchUpSource source;
    private final CountedAnswers answers;
    private final LocalWrites writes;
    private final LocalReads reads;
    private final TombstoneRelease tombstones;
    private final Reconfiguration reconfiguration;

    /// The inputs that arrived while the log was read back. Beyond `maxUncommittedEntries`,
    /// messages are dropped and requests refused.
    private final List<ActorInput<MultiPrimaryMessage>> deferred = new ArrayList<>();

    private boolean opened;

    MultiPrimaryReplica(ReplicaContext context, RecoveredState recovered) {
        state = new PrimaryState(context, recovered);
        log = new DeliveryLog(state, recovered, context.appliedStamp());
        retention = new LogRetention(state, log);
        dependencies = new RowDependencies(state, log);
        members = new MemberProgress(state, log);
        reports = new Reports(state, log, members);
        delivery = new CausalDelivery(state, log);
        comparison = new RowComparison(state, log);
        catchUp = new CatchUp(state, log, members, delivery, comparison);
        source = new CatchUpSource(state, log, retention, reports);
        answers = new CountedAnswers(state, members, reports);
        writes = new LocalWrites(state, log, members, reports, answers);
        reads = new LocalReads(state, log, members, reports, dependencies, answers);
        tombstones = new TombstoneRelease(state, members);
        reconfiguration = new Reconfiguration(state, log, members, reports, this::membersChanged);
    }

    private void membersChanged() {
        delivery.membersChanged();
        comparison.membersChanged();
        source.membersChanged();
    }

    private void entryAdded(@Nullable Delivery added, LogPrefix after) {
        retention.entryAdded(after);
        if (added != null)
            dependencies.entryAdded(added, after.held(), log.hardState().completeUntil());
    }

    @Override
    public void on(
            CurrentTime now,
            ActorInput<MultiPrimaryMessage> input,
            Outbox<MultiPrimaryMessage> out) {
        state.beginStep(now, out);
        if (!opened) log.open(this::entryAdded);
        opened = true;
        if (log.isRecovered()) handle(input);
        else recover(input);
        if (!log.isRecovered()) return;
        reconfiguration.advance();
        if (needsReports()) reports.keepAsking();
        reports.advance();
    }

    private void recover(ActorInput<MultiPrimaryMessage> input) {
        boolean isFull = deferred.size() >= state.options.maxUncommittedEntries();
        switch (input) {
            case ActorInput.RecordsDurable<MultiPrimaryMessage>(long ticket) ->
                    log.persisted(ticket);
            case ActorInput.FetchCompleted<MultiPrimaryMessage>(long ticket, FetchResult answer) ->
                    log.fetched(ticket, answer);
            case ActorInput.RequestReceived<MultiPrimaryMessage>(Request request) when isFull ->
                    state.refuse(
                            request.id(),
                            ErrorCode.DISK_STALLED,
                            state.node
                                    + " is still reading the log of "
                                    + state.shard()
                                    + "; retry");
            case ActorInput.MessageReceived<MultiPrimaryMessage> _ when isFull -> {}
            default -> deferred.add(input);
        }
        if (!log.isRecovered()) return;
        deferred.forEach(this::handle);
        deferred.clear();
        members.update();
        reports.requestRound();
        progressed();
    }

    private void handle(ActorInput<MultiPrimaryMessage> input) {
        switch (input) {
            case ActorInput.MessageReceived<MultiPrimaryMessage>(
                            ActorAddress from,
                            MultiPrimaryMessage message) ->
                    received(from, message);
            case ActorInput.RequestReceived<MultiPrimaryMessage>(Request request) ->
                    requested(request);
            case ActorInput.TimerFired<MultiPrimaryMessage>(Timer timer) -> fired(timer);
            case ActorInput.RecordsDurable<MultiPrimaryMessage>(long ticket) -> {
                log.persisted(ticket);
                writes.persisted();
                members.update();
                progressed();
            }
            case ActorInput.EntriesApplied<MultiPrimaryMessage>(Position upTo, var _) -> {
                log.applied(upTo.index());
                writes.siblingWrites.applied();
                delivery.deliverWaiting();
                retention.compact(members.stable());
            }
            case ActorInput.FetchCompleted<MultiPrimaryMessage>(long ticket, FetchResult answer) ->
                    fetched(ticket, answer);
            case ActorInput.PeerLivenessChanged<MultiPrimaryMessage>(
                            NodeId node,
                            Liveness liveness) ->
                    peerChanged(node, liveness);
            case ActorInput.PressureChanged<MultiPrimaryMessage>(ResourcePressure pressure) ->
                    state.pressureChanged(pressure);
            case ActorInput.EpochChanged<MultiPrimaryMessage> _ -> {}
            case ActorInput.DescriptorChanged<MultiPrimaryMessage>(ShardDescriptor row) ->
                    reconfiguration.adopt(row);
            case ActorInput.PolicyChanged<MultiPrimaryMessage>(PolicyChange change) ->
                    reconfiguration.policyChanged(change);
            case ActorInput.CallAnswered<MultiPrimaryMessage>(
                            RequestId call,
                            NodeOutcome outcome) ->
                    reconfiguration.updates.catalogAnswered(call, outcome);
        }
    }

    /// Reports have arrived, writes have become durable, or time has passed.
    private void progressed() {
        reads.advance();
        answers.advance();

        retention.compact(members.stable());
        tombstones.advance();
        if (log.appended().hasRowsAhead() && reports.refusalToServe().isEmpty())
            catchUp.announceOrphanedRows();
    }

    private boolean needsReports() {
        return reads.isWaiting()
                || answers.size() > 0
                || reconfiguration.isWaiting()
                || (tombstones.isDue() && state.otherMembers.stream().noneMatch(state::isDead));
    }

    private void received(ActorAddress from, MultiPrimaryMessage message) {
        if (message instanceof NewDescriptor(ShardDescriptor newer)) reconfiguration.adopt(newer);
        else if (message.epoch() < state.epoch())
            state.out.send(from, new NewDescriptor(state.descriptor));
        else if (message.epoch() > state.epoch()) reports.askForDescriptor(from);
        else state.member(from.replica()).ifPresent(member -> receivedFrom(member, message));
    }

    private void receivedFrom(Member member, MultiPrimaryMessage message) {
        switch (message) {
            case Report report -> {
                if (report.wantsSeal()) reconfiguration.sealRequested();
                if (report.round() != 0) reports.roundReceived(member, report.round());
                members.received(member, report.progress());
                progressed();
                catchUp.pullIfBehind(reads.isWaiting() || state.isCatchingUp());
            }
            case Writes batch -> {
                members.received(member, batch.progress());
                if (batch.pulled()) catchUp.pulled(batch);
                else delivery.received(batch);
                progressed();
            }
            case Pull pull -> source.pullReceived(member, pull);
            case Forgotten _ -> catchUp.forgottenAt(member);
            case Compare compare -> source.compareReceived(member, compare);
            case Differences differences -> comparison.differencesReceived(differences);
            case NewDescriptor _ -> {}
        }
    }

    private void requested(Request request) {
        switch (request.operation()) {
            case Command.ConditionalWrite operation -> writes.write(request, operation);
            case Command.EvaluatedWrite _,
                    Command.Program _,
                    Query.Program _,
                    Command.Merge _,
                    TransactionCommand _,
                    TransactionQuery _,
                    CommitRequest _ ->
                    state.refuse(
                            request.id(),
                            ErrorCode.LEVEL_UNAVAILABLE,
                            "a transaction needs a table with one order of all writes; use one with replication=raft");
            case FeedPoll _ -> throw Invariant.violation("the node answers polls itself");
            case Query.Digest digest when digest.replica().equals(state.self) ->
                    state.out.answerQuery(
                            request.id(),
                            new Position.LogIndex(log.durable()),
                            ReplicaEvidence.of(state.node, Optional.empty()));
            case Query.Digest digest ->
                    state.refuse(
                            request.id(),
                            ErrorCode.SHARD_MOVED,
                            "replica "
                                    + digest.replica()
                                    + " is not on this node; look up the shard's replicas again");
            case Query query -> reads.read(request, query);
            case AdminOperation.ChangeMembers change when state.isMember() ->
                    reconfiguration.updates.changeRequested(request, change);
            case AdminOperation.ChangeMembers _ ->
                    state.out.reply(request.id(), reports.refusalToServe().orElseThrow());
            case AdminOperation.TransferLeadership _,
                    AdminOperation.BoundsStep _,
                    AdminOperation.ClusterAdminOperation _,
                    ServiceCall _ ->
                    state.refuse(
                            request.id(),
                            ErrorCode.TRANSFER_REFUSED,
                            "a table with replication=multi_primary has no leader");
        }
    }

    private void fired(Timer timer) {
        if (timer.equals(Reports.ROUND)) {
            reports.timerFired(needsReports(), reconfiguration.toSeal());
            catchUp.pullIfBehind(reads.isWaiting());
        } else if (timer.equals(RowComparison.COMPARE)) {
            comparison.timerFired();
        } else if (timer.equals(TombstoneRelease.RELEASE)) {
            tombstones.timerFired();
        } else if (timer.equals(Timer.EXCHANGE)) {
            reports.requestRound();
            catchUp.pullIfBehind(true);
        } else if (timer.equals(ReplicaState.TIMEOUT)) {
            state.timeoutFired();
        }
        progressed();
    }

    private void fetched(long ticket, FetchResult answer) {
        if (reads.fetched(ticket, answer)
                || writes.fetched(ticket, answer)
                || source.fetched(ticket, answer)) return;
        comparison.fetched(ticket, answer);
    }

    private void peerChanged(NodeId node, Liveness liveness) {
        state.livenessChanged(node, liveness);
        if (state.otherMembers.stream().noneMatch(member -> member.node().equals(node))) return;
        if (liveness == Liveness.ALIVE) reports.requestRound();
        reads.advance();
    }

    @Override
    public Optional<HybridTime> completeUntil(long applied) {
        if (!log.isRecovered() || state.isCatchingUp() || applied < log.durable())
            return Optional.empty();
        return Optional.of(HybridTime.min(members.completeUntil(), log.closedTime()));
    }

    @Override
    public boolean isSettledSince(HybridTime time) {
        return completeUntil(log.applied()).filter(complete -> complete.isAfter(time)).isPresent()
                && log.applied() == log.last()
                && !log.appended().hasRowsAhead()
                && state.otherMembers.stream().allMatch(members::agrees);
    }

    /// For [MultiPrimaryGroupInvariants].
    DeliveryLog log() {
        return log;
    }

    @Override
    public ActorStatus status() {
        boolean isComparing =
                comparison.isRunning() || !log.isRecovered() || log.appended().hasRowsAhead();
        int values = writes.siblingWrites.maxValues();
        String detail =
                "holds="
                        + log.held()
                        + (values < SiblingReplacement.MANY_VALUES
                                ? ""
                                : " siblings=" + values + "/" + SiblingReplacement.MAX_VALUES)
                        + (reports.isSettled() ? "" : " unsettled")
                        + (isComparing ? " comparing" : "")
                        + (state.isMember() && reports.isSealed() ? " sealed" : "")
                        + " writes="
                        + writes.pending()
                        + " reads="
                        + reads.pending();
        ReplicaRole role =
                state.isMember() && !state.isCatchingUp()
                        ? ReplicaRole.QUORUM_MEMBER
                        : ReplicaRole.LEARNER;
        return new ActorStatus(
                        role,
                        log.hardState().starts(),
                        log.durable(),
                        log.applied(),
                        log.last(),
                        NodeId.NONE,
                        detail)
                .with(
                        isComparing ? ActorStatus.Repair.COMPARING : ActorStatus.Repair.NONE,
                        log.held().dots().contiguous());
    }

    @Override
    public void checkInvariants() {
        if (!log.isRecovered()) return;
        Invariant.check(
                log.applied() <= log.durable(),
                "applied %s, durable %s",
                log.applied(),
                log.durable());
        Invariant.check(
                log.held().covers(members.stable()),
                "%s is stable, %s held",
                members.stable(),
                log.held());
    }

    @Override
    public String toString() {
        return state.self + " " + status();
    }
}
