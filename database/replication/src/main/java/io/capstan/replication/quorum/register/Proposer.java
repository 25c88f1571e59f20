package io.capstan.replication.quorum.register;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Member;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.replication.quorum.handoff.CoordinatorHints;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.Watermark;
import io.capstan.replication.quorum.state.ClosedTimestamps;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// The proposer of a register: performs one attempt of an operation, which is a plain read or a
/// ballot.
///
/// A ballot first asks for promises. Once a majority has promised to accept nothing below it, the
/// newest version that they hold is changed. The result is chosen once a majority has accepted it.
/// A plain read takes no ballot: if a majority has accepted the same version, that version is
/// chosen. A request that asks for more replicas is answered once that many hold the version.
///
/// [RegisterCoordinator] decides what follows after an attempt.
///
/// A proposal is always in this replica's own log, and a hint for the other members, so that the
/// numbers of mutations have no gaps. [PromisedBallots] explains why that is safe.
///
/// Lamport, "Paxos Made Simple" (2001), section 2.2; Rystsov, "CASPaxos: Replicated State Machines
/// without Logs" (2018).
public final class Proposer {
    /// How long a plain read waits for more answers after those of a majority.
    private static final long LATE_ANSWERS_NANOS = 2_000_000;

    private final QuorumState state;
    private final MutationLog log;
    private final ClosedTimestamps closedTimestamps;
    private final CoordinatorHints hints;
    private final PromisedBallots promises;
    private final Acceptor acceptor;
    private final RegisterCoordinator registers;
    private final RegisterUpdate registerUpdate;
    private final RecentVersions recentVersions = new RecentVersions();
    private final Map<Long, RegisterOperation> byCorrelationId = new LinkedHashMap<>();

    Proposer(
            QuorumState state,
            MutationLog log,
            ClosedTimestamps closedTimestamps,
            CoordinatorHints hints,
            PromisedBallots promises,
            Acceptor acceptor,
            RegisterCoordinator registers) {
        this.state = state;
        this.log = log;
        this.closedTimestamps = closedTimestamps;
        this.hints = hints;
        this.promises = promises;
        this.acceptor = acceptor;
        this.registers = registers;
        registerUpdate = new RegisterUpdate(state);
        if (state.sizes.isConditional()) log.setAppendListener(recentVersions::appended);
    }

    /// Forgets the versions that every future lookup will see.
    void forgetDurableVersions(Predicate<Bytes> hasOperation) {
        recentVersions.forgetDurable(log.durable(), hasOperation);
    }

    // ---- sending ----------------------------------------------------------------------------

    /// Asks the members for their versions, without a ballot.
    void readWithoutBallot(RegisterOperation operation) {
        sendPrepare(operation, RegisterOperation.Phase.READING, HybridTime.ZERO);
    }

    /// Asks for promises for a ballot above all that are known here.
    void prepare(RegisterOperation operation) {
        HybridTime least =
                HybridTime.max(promises.promised(operation.key), operation.highestSeenBallot)
                        .next();
        HybridTime ballot = HybridTime.max(state.now.hybrid(), least);
        promises.promise(operation.key, ballot);
        operation.ticket = log.coverBallot(ballot);
        sendPrepare(operation, RegisterOperation.Phase.PREPARING, ballot);
    }

    private void sendPrepare(
            RegisterOperation operation, RegisterOperation.Phase phase, HybridTime ballot) {
        forget(operation);
        operation.beginAttempt(phase, ballot);
        operation.epoch = state.epoch();
        acceptor.lookUpForOwnOperation(operation);
        long epoch = state.epoch();
        for (Member member : state.otherMembers) {
            if (state.isDead(member)) continue;
            send(
                    operation,
                    member,
                    ask -> new QuorumMessage.Prepare(ask, epoch, operation.key, ballot));
        }
        operation.wakeAfter(state, state.timeoutNanos() / 4);
    }

    private interface MessageFactory {
        QuorumMessage create(long ask);
    }

    private void send(RegisterOperation operation, Member member, MessageFactory asked) {
        long ask = state.nextCorrelationId(log.writer().epoch());
        byCorrelationId.put(ask, operation);
        operation.correlationIds.add(ask);
        log.sendWhenEpochIsDurable(state.address(member), asked.create(ask));
    }

    /// Ignores further answers to the messages that the operation has sent so far.
    void forget(RegisterOperation operation) {
        operation.correlationIds.forEach(byCorrelationId::remove);
        operation.correlationIds.clear();
    }

    // ---- promises ---------------------------------------------------------------------------

    public void promiseReceived(ReplicaId member, QuorumMessage.Promise promised) {
        RegisterOperation operation = byCorrelationId.remove(promised.correlationId());
        if (operation != null)
            addHeldVersion(operation, member, promised.rows(), promised.accepted());
    }

    /// A member reports its version of the register, and has promised the ballot.
    void addHeldVersion(
            RegisterOperation operation,
            ReplicaId member,
            List<VersionedRow> rows,
            boolean accepted) {
        boolean asks =
                operation.phase == RegisterOperation.Phase.READING
                        || operation.phase == RegisterOperation.Phase.PREPARING;
        if (!asks) return;
        Optional<RowVersion> version =
                rows.stream().findFirst().map(row -> row.versions().getFirst());
        operation.heldByMember.put(member, new RegisterOperation.HeldVersion(version, accepted));
        decide(operation);
    }

    private void decide(RegisterOperation operation) {
        // A new member may have answered before it had caught up.
        Invariant.check(
                operation.epoch == state.epoch(),
                "answers of epoch %s counted in epoch %s",
                operation.epoch,
                state.epoch());
        if (!isMajority(operation.heldByMember.keySet())) return;
        if (operation.phase == RegisterOperation.Phase.READING) {
            if (hasExpired(operation)) registers.readWithBallot(operation);
            else if (isQuorum(operation, operation.holdersOfNewest()))
                registers.versionChosen(operation, operation.newest());
            else if (operation.heldByMember.size() == state.replicas())
                registers.readAgain(operation);
            else operation.wakeAfter(state, LATE_ANSWERS_NANOS);
            return;
        }
        if (!log.isDurable(operation.ticket)) return;
        HybridTime newest = operation.newest().map(RowVersion::stamp).orElse(HybridTime.ZERO);
        if (newest.compareTo(operation.ballot) >= 0) registers.retry(operation, newest);
        else proposeUnlessOutdated(operation, newest);
    }

    private boolean hasExpired(RegisterOperation operation) {
        Optional<RowVersion> newest = operation.newest();
        return newest.isPresent() && newest.get().isExpiredAt(state.now.hybrid());
    }

    /// A proposal never ignores a version that this replica holds. Paxos does not need that, but
    /// scans that skip deleted registers do.
    private void proposeUnlessOutdated(RegisterOperation operation, HybridTime newest) {
        if (!operation.heldByMember.containsKey(state.self)) return;
        HybridTime arrived = recentVersions.newestBallot(operation.key);
        if (arrived.isAfter(newest)) registers.retry(operation, arrived);
        else proposeNext(operation);
    }

    private void proposeNext(RegisterOperation operation) {
        switch (operation.purpose) {
            case RegisterOperation.Purpose.Read _ when operation.newest().isEmpty() ->
                    registers.versionChosen(operation, Optional.empty());
            case RegisterOperation.Purpose.Read _ -> {
                state.mark(QuorumMark.READ_FINISHED_ROUND);
                propose(
                        operation,
                        ProposedValue.of(operation.newest().orElseThrow(), operation.ballot));
            }
            case RegisterOperation.Purpose.Change(
                            Request request,
                            Command.ConditionalWrite write) -> {
                switch (registerUpdate.decide(write, operation.newest(), operation.ballot)) {
                    case RegisterUpdate.Decision.Refuse(Refusal why) ->
                            registers.finish(
                                    operation,
                                    request,
                                    operation.failure(why.code(), why.message()));
                    case RegisterUpdate.Decision.Propose(
                                    ProposedValue draft,
                                    Result result,
                                    HybridTime written) -> {
                        operation.result = result;
                        operation.writtenBallot = written;
                        propose(operation, draft);
                    }
                }
            }
        }
    }

    /// Proposes this version, with a new mutation number and the current ballot.
    private void propose(RegisterOperation operation, ProposedValue draft) {
        boolean hasRoom =
                state.hasRoomForValue(draft.value())
                        || state.hasRoomToRepeat(draft.coordinatorTime(), operation.ballot);
        if (!hasRoom || !promises.allows(operation.key, operation.ballot)) {
            registers.retry(operation, promises.promised(operation.key));
            return;
        }
        forget(operation);
        operation.phase = RegisterOperation.Phase.ACCEPTING;
        Dot dot = log.nextDot();
        RowVersion version = draft.toVersion(dot, operation.ballot);
        operation.proposal = Optional.of(version);
        VersionedRow row = new VersionedRow(operation.key, version);
        Command.Merge merge =
                new Command.Merge(CoordinatorHints.NO_CLIENT, List.of(dot), List.of(row));
        operation.ticket = log.append(merge);
        promises.accepted(operation.key, operation.ballot, log.last());
        Watermark mark = closedTimestamps.ownWatermark();
        for (Member member : state.otherMembers) {
            hints.expectAck(member, dot);
            if (!state.isDead(member))
                send(operation, member, ask -> new QuorumMessage.Accept(ask, merge, mark));
        }
        operation.wakeAfter(state, state.timeoutNanos() / 4);
    }

    /// A member has accepted the proposal.
    public void acceptAckReceived(ReplicaId member, long ask) {
        RegisterOperation operation = byCorrelationId.remove(ask);
        if (operation == null || operation.phase != RegisterOperation.Phase.ACCEPTING) return;
        operation.proposal.ifPresent(version -> hints.acknowledged(member, version.dot()));
        operation.acceptedBy.add(member);
        finishIfChosen(operation);
    }

    /// Something became durable: perhaps this replica's own promise or copy.
    void persisted(RegisterOperation operation) {
        if (operation.phase == RegisterOperation.Phase.PREPARING) {
            decide(operation);
        } else if (operation.phase == RegisterOperation.Phase.ACCEPTING
                && log.isDurable(operation.ticket)) {
            operation.acceptedBy.add(state.self);
            finishIfChosen(operation);
        }
    }

    /// Answers once enough members have accepted the proposal. This replica must be one of them, as
    /// with any write.
    private void finishIfChosen(RegisterOperation operation) {
        if (!isQuorum(operation, operation.acceptedBy)
                || !operation.acceptedBy.contains(state.self)) return;
        registers.versionChosen(operation, operation.proposal);
    }

    /// A member has promised a higher ballot. If the others are no longer a majority, the operation
    /// takes another ballot.
    public void nackReceived(ReplicaId member, QuorumMessage.Nack overtaken) {
        RegisterOperation operation = byCorrelationId.remove(overtaken.correlationId());
        if (operation == null) return;
        state.mark(QuorumMark.BALLOT_OVERTAKEN);
        operation.highestSeenBallot =
                HybridTime.max(operation.highestSeenBallot, overtaken.promised());
        operation.rejectedBy.add(member);
        List<ReplicaId> left = new ArrayList<>(List.of(state.self));
        for (Member other : state.otherMembers)
            if (!operation.rejectedBy.contains(other.replica())) left.add(other.replica());
        if (!isMajority(left)) registers.retry(operation, operation.highestSeenBallot);
    }

    /// Whether enough replicas hold the version to answer. A majority of them has chosen it.
    private boolean isQuorum(RegisterOperation operation, Collection<ReplicaId> those) {
        return state.quorums().isQuorum(those, operation.neededHolders);
    }

    /// Whether these are a majority of the old and of the new members.
    boolean isMajority(Collection<ReplicaId> those) {
        return state.quorums().isQuorum(those, state.replicas() / 2 + 1);
    }
}
