package io.capstan.replication.quorum;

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
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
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
import io.capstan.replication.merge.SiblingReplacement;
import io.capstan.replication.merge.SiblingWrites;
import io.capstan.replication.quorum.handoff.CoordinatorHints;
import io.capstan.replication.quorum.membership.DepartedReplicas;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.Watermark;
import io.capstan.replication.quorum.read.LocalReader;
import io.capstan.replication.quorum.read.ReadCoordinator;
import io.capstan.replication.quorum.register.Acceptor;
import io.capstan.replication.quorum.register.PromisedBallots;
import io.capstan.replication.quorum.register.RegisterCoordinator;
import io.capstan.replication.quorum.repair.AntiEntropy;
import io.capstan.replication.quorum.repair.LostWriteSearch;
import io.capstan.replication.quorum.repair.MerkleResponder;
import io.capstan.replication.quorum.repair.MerkleSync;
import io.capstan.replication.quorum.repair.ScheduledComparison;
import io.capstan.replication.quorum.state.ClosedTimestamps;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumState;
import io.capstan.replication.quorum.state.StabilityTracker;
import io.capstan.replication.quorum.write.TimestampQuery;
import io.capstan.replication.quorum.write.WriteCoordinator;
import java.util.Locale;
import java.util.Optional;

/// One replica of a shard whose table has `replication=quorum`: passes each input to the part that
/// handles it. Every replica coordinates the requests that reach it; there is no leader.
final class QuorumReplica implements Replica<QuorumMessage> {
    private final QuorumState state;
    private final MutationLog log;
    private final ClosedTimestamps closedTimestamps;
    private final CoordinatorHints hints;
    private final TimestampQuery timestampQuery;
    private final SiblingWrites siblingWrites;
    private final WriteCoordinator writes;
    private final PromisedBallots promises;
    private final Acceptor acceptor;
    private final RegisterCoordinator registers;
    private final LocalReader localReader;
    private final ReadCoordinator reads;
    private final AntiEntropy antiEntropy;
    private final LostWriteSearch lostWrites;
    private final StabilityTracker stabilityTracker;
    private final ScheduledComparison scheduledComparison;
    private final MerkleSync merkleSync;
    private final MerkleResponder merkleResponder;
    private final Reconfiguration reconfiguration;
    private final PolicyTransition policyTransition;
    private boolean opened;

    QuorumReplica(ReplicaContext context, RecoveredState recovered) {
        state = new QuorumState(context, recovered);
        log = new MutationLog(state, recovered);
        closedTimestamps = new ClosedTimestamps(state, log);
        hints = new CoordinatorHints(state, log, closedTimestamps);
        timestampQuery = new TimestampQuery(state, log);
        promises = new PromisedBallots(log.promiseCeiling(), log::durable);
        acceptor = new Acceptor(state, log, promises);
        registers =
                new RegisterCoordinator(state, log, closedTimestamps, hints, promises, acceptor);
        stabilityTracker = new StabilityTracker(state, log);
        localReader = new LocalReader(state, log, closedTimestamps, stabilityTracker);
        scheduledComparison = new ScheduledComparison(state);
        merkleSync = new MerkleSync(state, log, stabilityTracker, scheduledComparison);
        merkleResponder = new MerkleResponder(state, log);
        antiEntropy = new AntiEntropy(state, log, closedTimestamps, merkleSync);
        lostWrites = new LostWriteSearch(state, log, closedTimestamps, antiEntropy);
        siblingWrites =
                new SiblingWrites(
                        state,
                        log,
                        new QuorumProgress(
                                state, log, closedTimestamps, stabilityTracker, antiEntropy));
        writes =
                new WriteCoordinator(
                        state,
                        log,
                        closedTimestamps,
                        hints,
                        siblingWrites,
                        timestampQuery,
                        registers);
        reads =
                new ReadCoordinator(
                        state,
                        log,
                        closedTimestamps,
                        localReader,
                        stabilityTracker,
                        registers,
                        antiEntropy);
        reconfiguration =
                new Reconfiguration(
                        state,
                        log,
                        merkleSync,
                        new LocalHandOver(state, stabilityTracker),
                        this::membersChanged);
        policyTransition = new PolicyTransition(state, merkleSync);
    }

    /// Tells every part that the members have changed.
    private void membersChanged() {
        closedTimestamps.membersChanged();
        hints.membersChanged();
        antiEntropy.membersChanged();
        timestampQuery.membersChanged();
        registers.membersChanged();
        writes.membersChanged();
        reads.membersChanged();
        lostWrites.advance();
    }

    @Override
    public void on(CurrentTime now, ActorInput<QuorumMessage> input, Outbox<QuorumMessage> out) {
        state.beginStep(now, out);
        if (!opened) open();
        switch (input) {
            case ActorInput.MessageReceived<QuorumMessage>(
                            ActorAddress from,
                            QuorumMessage message) ->
                    received(from, message);
            case ActorInput.RequestReceived<QuorumMessage>(Request request) -> {
                if (state.resize == null) requested(request);
                else policyTransition.admit(request).ifPresent(this::requested);
            }
            case ActorInput.TimerFired<QuorumMessage>(Timer timer) -> fired(timer);
            case ActorInput.RecordsDurable<QuorumMessage>(long ticket) -> persisted(ticket);
            case ActorInput.EntriesApplied<QuorumMessage>(Position upTo, var _) -> {
                log.applied(upTo.index());
                siblingWrites.applied();
            }
            case ActorInput.FetchCompleted<QuorumMessage>(long ticket, FetchResult answer) ->
                    fetched(ticket, answer);
            case ActorInput.PeerLivenessChanged<QuorumMessage>(NodeId node, Liveness liveness) ->
                    peerChanged(node, liveness);
            case ActorInput.PressureChanged<QuorumMessage>(ResourcePressure pressure) ->
                    state.pressureChanged(pressure);
            case ActorInput.EpochChanged<QuorumMessage> _ -> {}
            case ActorInput.DescriptorChanged<QuorumMessage>(ShardDescriptor row) ->
                    reconfiguration.adoptDescriptor(row);
            case ActorInput.PolicyChanged<QuorumMessage>(PolicyChange change) ->
                    policyTransition.stageReached(change);
            case ActorInput.CallAnswered<QuorumMessage>(RequestId call, NodeOutcome outcome) ->
                    reconfiguration.updates.catalogAnswered(call, outcome);
        }
        reconfiguration.advance();
        policyTransition.advance();
    }

    private void open() {
        opened = true;
        log.open();
        if (state.sizes.isConditional() && log.writer().epoch() == 1) {
            promises.raiseFloor(state.now.hybrid());
            log.coverBallot(state.now.hybrid());
        }
        antiEntropy.membersChanged();
        lostWrites.open();
    }

    /// Ignores messages from replicas that are not members, and from members that still use an
    /// earlier epoch: they may count on replicas that no longer count.
    private void received(ActorAddress from, QuorumMessage message) {
        long sentIn = message.senderEpoch().orElse(state.epoch());
        if (message instanceof QuorumMessage.NewDescriptor(ShardDescriptor newer))
            reconfiguration.adoptDescriptor(newer);
        else if (sentIn < state.epoch()) reconfiguration.sendDescriptor(from);
        else if (state.member(from.replica()).isPresent()) receivedFromMember(from, message);
        else if (state.isSpare(from.replica())) receivedFromSpare(from, message);
        else if (sentIn > state.epoch()) antiEntropy.sendSummary(from, false);
    }

    /// A spare either replays hints for this replica, or acknowledges a write that was coordinated
    /// here.
    private void receivedFromSpare(ActorAddress from, QuorumMessage message) {
        if (message instanceof QuorumMessage.Write(long ask, Command.Merge merge, Watermark mark))
            write(from, merge, mark, new QuorumMessage.WriteAck(ask));
        else if (message instanceof QuorumMessage.WriteAck(long ask)) writeAcknowledged(from, ask);
    }

    private void receivedFromMember(ActorAddress from, QuorumMessage message) {
        switch (message) {
            // The question of a LostWriteSearch needs no room on the disk.
            case QuorumMessage.Write(long ask, Command.Merge merge, _)
                    when merge.rows().isEmpty() && merge.mutations().isEmpty() ->
                    log.sendWhenDurable(from, new QuorumMessage.WriteAck(ask));
            case QuorumMessage.Write(long ask, Command.Merge merge, Watermark mark) ->
                    write(from, merge, mark, new QuorumMessage.WriteAck(ask));
            case QuorumMessage.WriteAck(long ask) -> writeAcknowledged(from, ask);
            case QuorumMessage.Read read -> localReader.readFor(from, read);
            case QuorumMessage.Rows rows -> reads.rowsReceived(from.replica(), rows);
            case QuorumMessage.Digest digest -> reads.digestReceived(from.replica(), digest);
            case QuorumMessage.NewestTimestampQuery newest ->
                    timestampQuery.queryReceived(from, newest);
            case QuorumMessage.NewestTimestamp precedes ->
                    timestampQuery.answerReceived(from.replica(), precedes);
            case QuorumMessage.Prepare prepare -> acceptor.prepareReceived(from, prepare);
            case QuorumMessage.Promise held ->
                    registers.proposer().promiseReceived(from.replica(), held);
            case QuorumMessage.Accept accept -> accept(from, accept);
            case QuorumMessage.AcceptAck(long ask) ->
                    registers.proposer().acceptAckReceived(from.replica(), ask);
            case QuorumMessage.Nack by -> registers.proposer().nackReceived(from.replica(), by);
            case QuorumMessage.Summary summary -> {
                closedTimestamps.watermarkReceived(from.replica(), summary.watermark());
                stabilityTracker.summaryReceived(from.replica(), summary);
                antiEntropy.summaryReceived(from, summary);
                reads.summaryReceived();
                lostWrites.summaryReceived(from.replica(), summary);
            }
            case QuorumMessage.FetchMutations fetch -> antiEntropy.fetchReceived(from, fetch);
            case QuorumMessage.Mutations mutations -> {
                if (antiEntropy.mutationsReceived(from, mutations)) mutationsAdded();
            }
            case QuorumMessage.CompareRanges compare -> {
                if (compare.epoch() == state.epoch())
                    merkleResponder.compareReceived(from, compare);
                else antiEntropy.sendSummary(from, false);
            }
            case QuorumMessage.DifferingRows compared -> {
                if (merkleSync.differencesReceived(compared)) antiEntropy.resetAgreement();
            }
            case QuorumMessage.NewDescriptor _ -> {}
        }
    }

    /// Appends a coordinator's mutation to the log and acknowledges it once it is durable. Sends no
    /// answer where the mutation cannot be accepted: the coordinator will send it again. Returns
    /// whether it was accepted.
    private boolean write(
            ActorAddress from, Command.Merge merge, Watermark mark, QuorumMessage written) {
        boolean hasRoom =
                state.hasRoomFor(merge)
                        || (written instanceof QuorumMessage.AcceptAck && hasRoomToRepeat(merge));
        if (!hasRoom || log.isFull() || state.isTooOld(mark)) return false;
        closedTimestamps.watermarkReceived(from.replica(), mark);
        boolean repairs = merge.mutations().isEmpty();
        if (repairs || !merge.mutations().stream().allMatch(log::isHeldOrPending)) {
            log.append(merge);
            antiEntropy.resetAgreement();
            mutationsAdded();
        }
        log.sendWhenDurable(from, written);
        return true;
    }

    private boolean hasRoomToRepeat(Command.Merge proposal) {
        RowVersion version = proposal.rows().getFirst().versions().getFirst();
        return state.hasRoomToRepeat(version.coordinatorTime(), version.stamp());
    }

    /// Accepts a proposed version of a register, unless a higher ballot was promised.
    private void accept(ActorAddress from, QuorumMessage.Accept accept) {
        VersionedRow row = accept.merge().rows().getFirst();
        HybridTime ballot = row.versions().getFirst().stamp();
        if (!promises.allows(row.key(), ballot)) {
            HybridTime promised = promises.promised(row.key());
            state.out.send(from, new QuorumMessage.Nack(accept.correlationId(), promised));
        } else if (write(
                from,
                accept.merge(),
                accept.watermark(),
                new QuorumMessage.AcceptAck(accept.correlationId()))) {
            promises.accepted(row.key(), ballot, log.last());
        }
    }

    /// This replica holds more mutations than before.
    private void mutationsAdded() {
        stabilityTracker.mutationAdded();
        scheduledComparison.rowsChanged();
    }

    private void writeAcknowledged(ActorAddress from, long ask) {
        for (Dot dot : hints.batchAcknowledged(from.replica(), ask))
            writes.memberHolds(from.replica(), dot);
        writes.writeAcknowledged(from.replica(), ask);
        reads.repairAcknowledged(from.replica(), ask);
        lostWrites.writeAcknowledged(from, ask);
    }

    private void requested(Request received) {
        Request request = state.atServedLevel(received);
        if (!state.isMember()) {
            state.refuse(
                    request.id(),
                    ErrorCode.SHARD_MOVED,
                    state.node
                            + " has no voting replica of "
                            + state.shard()
                            + "; retry, the request will be routed to another node");
            return;
        }
        switch (request.operation()) {
            case Command.ConditionalWrite _ when state.isOutdated ->
                    state.out.reply(request.id(), state.outdatedRefusal());
            case Command.ConditionalWrite operation -> {
                writes.write(request, operation);
                mutationsAdded();
            }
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
                            "a transaction needs a table with one order of all writes; use one"
                                    + " with replication=raft");
            case FeedPoll _ -> throw Invariant.violation("the node answers polls itself");
            case Query.Digest digest -> digest(request, digest);
            case Query _ when state.isOutdated ->
                    state.out.reply(request.id(), state.outdatedRefusal());
            case Query query -> reads.read(request, query);
            case AdminOperation.ChangeMembers change ->
                    reconfiguration.updates.changeRequested(request, change);
            case AdminOperation.TransferLeadership _,
                    AdminOperation.BoundsStep _,
                    AdminOperation.ClusterAdminOperation _,
                    ServiceCall _ ->
                    state.refuse(
                            request.id(),
                            ErrorCode.TRANSFER_REFUSED,
                            "a table with replication=quorum has no leader");
        }
    }

    /// Answers with a digest of this replica's own rows, once everything that it has acknowledged
    /// is applied.
    private void digest(Request request, Query.Digest digest) {
        if (digest.replica().equals(state.self))
            state.out.answerQuery(
                    request.id(),
                    new Position.LogIndex(log.durable()),
                    ReplicaEvidence.of(state.node, Optional.empty()));
        else
            state.refuse(
                    request.id(),
                    ErrorCode.SHARD_MOVED,
                    "replica "
                            + digest.replica()
                            + " is not on this node; look up the shard's replicas again");
    }

    private void fired(Timer timer) {
        switch (timer.name()) {
            case "patience" -> {
                state.timeoutFired();
                timestampQuery.timeoutFired();
                registers.timeoutFired();
                writes.timeoutFired();
                reads.timeoutFired();
            }
            case "hints" -> {
                hints.timerFired();
                writes.hintTimerFired();
            }
            case "summary" -> antiEntropy.timerFired();
            case "compare" -> merkleSync.timerFired();
            case "lost-writes" -> lostWrites.advance();
            case "exchange" -> antiEntropy.requestSummaries();
            default -> {}
        }
    }

    private void persisted(long ticket) {
        log.persisted(ticket);
        writes.persisted();
        registers.persisted();
        reads.persisted();
    }

    private void fetched(long ticket, FetchResult answer) {
        if (log.fetched(ticket, answer)
                || localReader.fetched(ticket, answer, reads)
                || timestampQuery.fetched(ticket, answer)
                || acceptor.fetched(ticket, answer, registers.proposer())
                || writes.fetched(ticket, answer)
                || hints.fetched(ticket, answer)
                || merkleSync.fetched(ticket, answer)
                || merkleResponder.fetched(ticket, answer)) return;
        antiEntropy.fetched(ticket, answer);
    }

    private void peerChanged(NodeId node, Liveness liveness) {
        state.livenessChanged(node, liveness);
        if (liveness != Liveness.ALIVE) return;
        for (Member member : state.otherMembers)
            if (member.node().equals(node)) antiEntropy.memberRecovered(member.replica());
        hints.memberRecovered();
        merkleSync.memberRecovered();
        lostWrites.advance();
    }

    // ---- status and invariants --------------------------------------------------------------

    @Override
    public Optional<HybridTime> completeUntil(long applied) {
        if (!opened || applied < log.durable()) return Optional.empty();
        if (!holdsWritesOfDeparted()) return Optional.of(HybridTime.ZERO);
        HybridTime own = closedTimestamps.frontier().closed(state.self);
        return Optional.of(HybridTime.min(own, closedTimestamps.completeUntil()));
    }

    @Override
    public boolean isSettledSince(HybridTime time) {
        return log.applied() == log.last()
                && holdsWritesOfDeparted()
                && antiEntropy.haveAllAgreedSince(time);
    }

    private boolean holdsWritesOfDeparted() {
        return state.isMember()
                && !state.isCatchingUp()
                && (DepartedReplicas.isHeld(log.heldMutations(), state.epoch())
                        || state.otherMembers.isEmpty());
    }

    /// For [QuorumGroupInvariants].
    MutationLog log() {
        return log;
    }

    /// For [QuorumGroupInvariants].
    MerkleSync merkleSync() {
        return merkleSync;
    }

    @Override
    public ActorStatus status() {
        return new ActorStatus(
                        state.isMember() && !state.isCatchingUp()
                                ? ReplicaRole.QUORUM_MEMBER
                                : ReplicaRole.LEARNER,
                        log.writer().epoch(),
                        log.durable(),
                        log.applied(),
                        log.last(),
                        NodeId.NONE,
                        detail())
                .with(
                        merkleSync.isPending()
                                ? ActorStatus.Repair.COMPARING
                                : ActorStatus.Repair.NONE,
                        log.heldMutations().contiguous());
    }

    private String detail() {
        String hinted = hints.counts().isEmpty() ? "" : " hints=" + hints.counts();
        String kept =
                siblingWrites.maxValues() < SiblingReplacement.MANY_VALUES
                        ? ""
                        : " siblings="
                                + siblingWrites.maxValues()
                                + "/"
                                + SiblingReplacement.MAX_VALUES;
        return String.format(
                Locale.ROOT,
                "holds=%s%s%s%s%s%s writes=%d reads=%d%s",
                log.heldMutations().contiguous(),
                hinted,
                kept,
                antiEntropy.haveAllAgreed() ? "" : " unsettled",
                merkleSync.isPending() ? " comparing" : "",
                merkleSync.repairedRows() == 0 ? "" : " mended=" + merkleSync.repairedRows(),
                timestampQuery.pending() + writes.pending(),
                reads.pending(),
                registers.pending() == 0 ? "" : " rounds=" + registers.pending());
    }

    @Override
    public void checkInvariants() {
        log.checkInvariants();
    }

    @Override
    public String toString() {
        return state.self + " " + status();
    }
}
