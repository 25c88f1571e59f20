package io.capstan.replication.quorum.register;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.RowVersion;
import io.capstan.replication.quorum.handoff.CoordinatorHints;
import io.capstan.replication.quorum.state.ClosedTimestamps;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Coordinates requests to a table with `conditional=on`. Each row is a register with a consensus
/// of its own, and each write produces its next value.
///
/// A request is a [RegisterOperation], with as many attempts ([Proposer]) as it needs. A write
/// takes a ballot at once. A read first asks for the versions without a ballot, and usually ends
/// there. Otherwise it proposes the newest version again under a ballot, like a write that changes
/// nothing. This completes an unfinished write, or prevents it for good.
///
/// Operations on the same register follow one another on this replica. At most `maxPendingReads`
/// are pending.
///
/// Rystsov, "CASPaxos: Replicated State Machines without Logs" (2018).
public final class RegisterCoordinator {
    /// How often a read tries without a ballot: by then a concurrent write is usually complete.
    private static final int READS_BEFORE_BALLOT = 3;

    private static final long MIN_PAUSE_NANOS = 2_000_000;
    private static final int MAX_DOUBLINGS = 6;

    private final QuorumState state;
    private final RegisterReads reads;
    private final Proposer proposer;
    private final LinkedHashSet<RegisterOperation> open = new LinkedHashSet<>();
    private final Map<Bytes, ArrayDeque<RegisterOperation>> queues = new LinkedHashMap<>();

    public RegisterCoordinator(
            QuorumState state,
            MutationLog mutationLog,
            ClosedTimestamps closed,
            CoordinatorHints hints,
            PromisedBallots promises,
            Acceptor acceptor) {
        this.state = state;
        reads = new RegisterReads(state, this);
        proposer = new Proposer(state, mutationLog, closed, hints, promises, acceptor, this);
    }

    public int pending() {
        return open.size();
    }

    public RegisterReads reads() {
        return reads;
    }

    public Proposer proposer() {
        return proposer;
    }

    public boolean isFull() {
        return open.size() >= state.options.maxPendingReads();
    }

    public void change(Request request, Command.ConditionalWrite operation) {
        Bytes key = operation.keys().getFirst();
        int holders = state.sizes.writeQuorum(request.replicaCount());
        enqueue(begin(key, new RegisterOperation.Purpose.Change(request, operation), holders));
    }

    void read(Bytes key, RegisterReads.PendingRegisterRead collected, int holders) {
        proposer.readWithoutBallot(
                begin(key, new RegisterOperation.Purpose.Read(collected), holders));
    }

    private RegisterOperation begin(Bytes key, RegisterOperation.Purpose aim, int holders) {
        RegisterOperation operation =
                new RegisterOperation(key, aim, holders, state.nanos() + state.timeoutNanos());
        open.add(operation);
        state.scheduleTimeout(state.timeoutNanos());
        return operation;
    }

    // ---- attempts ---------------------------------------------------------------------------

    /// An operation that needs a ballot waits for earlier ones on the same register.
    private void enqueue(RegisterOperation operation) {
        ArrayDeque<RegisterOperation> queue =
                queues.computeIfAbsent(operation.key, _ -> new ArrayDeque<>());
        queue.add(operation);
        if (queue.size() == 1) proposer.prepare(operation);
        else operation.pause();
    }

    /// The members have changed. Those that count now may have answered before they had caught up,
    /// so pending operations take another ballot.
    public void membersChanged() {
        for (RegisterOperation each : List.copyOf(open))
            if (open.contains(each)) retry(each, HybridTime.ZERO);
    }

    /// Takes another ballot after a random pause: otherwise two proposers could go on preventing
    /// each other for ever.
    void retry(RegisterOperation operation, HybridTime above) {
        proposer.forget(operation);
        operation.highestSeenBallot = HybridTime.max(operation.highestSeenBallot, above);
        operation.pause();
        long pause = MIN_PAUSE_NANOS << Math.min(operation.attempts, MAX_DOUBLINGS);
        operation.wakeAfter(state, pause / 2 + state.random.below(pause));
    }

    /// A read without a ballot has found no chosen version.
    void readAgain(RegisterOperation operation) {
        proposer.forget(operation);
        if (operation.attempts >= READS_BEFORE_BALLOT) enqueue(operation);
        else retry(operation, HybridTime.ZERO);
    }

    /// A read has found an expired value, whose deletion must be chosen first.
    void readWithBallot(RegisterOperation operation) {
        proposer.forget(operation);
        enqueue(operation);
    }

    /// Something became durable: perhaps a promise or a copy of a pending operation.
    public void persisted() {
        for (RegisterOperation each : List.copyOf(open)) proposer.persisted(each);
        proposer.forgetDurableVersions(queues::containsKey);
    }

    // ---- replies ----------------------------------------------------------------------------

    /// This version is chosen.
    void versionChosen(RegisterOperation operation, Optional<RowVersion> chosen) {
        switch (operation.purpose) {
            case RegisterOperation.Purpose.Read(RegisterReads.PendingRegisterRead collected) -> {
                ReplicaEvidence evidence = evidence(operation, Optional.of(Duration.ZERO));
                close(operation);
                reads.registerRead(collected, operation.key, chosen, evidence);
            }
            case RegisterOperation.Purpose.Change(Request request, var _) ->
                    finish(operation, request, outcome(operation, chosen.orElseThrow()));
        }
    }

    private NodeOutcome outcome(RegisterOperation operation, RowVersion chosen) {
        TreeMap<WriterIncarnation, Long> seen = new TreeMap<>();
        seen.put(chosen.dot().writer(), chosen.dot().number());
        Position events = new Position.SeenEvents(new VectorClock(seen));
        return new Outcome.Done(
                operation.result,
                state.shard(),
                new ReadPosition(events, chosen.coordinatorTime()),
                operation.writtenBallot,
                evidence(operation, Optional.empty()));
    }

    private ReplicaEvidence evidence(RegisterOperation operation, Optional<Duration> staleness) {
        boolean accepted = operation.phase == RegisterOperation.Phase.ACCEPTING;
        return state.evidence(
                accepted ? operation.acceptedBy : operation.heldByMember.keySet(), staleness);
    }

    void finish(RegisterOperation operation, Request request, NodeOutcome outcome) {
        RequestId id = request.id();
        close(operation);
        state.out.reply(id, outcome);
    }

    /// Closes the operation and starts the next one on the same register.
    private void close(RegisterOperation operation) {
        open.remove(operation);
        proposer.forget(operation);
        operation.phase = RegisterOperation.Phase.DONE;
        ArrayDeque<RegisterOperation> queue = queues.get(operation.key);
        if (queue == null) return;
        boolean first = queue.peek() == operation;
        queue.remove(operation);
        if (queue.isEmpty()) queues.remove(operation.key);
        else if (first) proposer.prepare(queue.element());
    }

    /// Retries operations whose last attempt got no result, and ends those whose deadline has
    /// passed.
    public void timeoutFired() {
        for (RegisterOperation each : List.copyOf(open)) {
            if (each.phase == RegisterOperation.Phase.DONE) continue;
            if (each.deadlineNanos <= state.nanos()) giveUp(each);
            else if (each.wakeAtNanos <= state.nanos()) resume(each);
            else
                state.scheduleTimeout(
                        Math.min(each.wakeAtNanos, each.deadlineNanos) - state.nanos());
        }
    }

    private void resume(RegisterOperation operation) {
        ArrayDeque<RegisterOperation> queue =
                queues.getOrDefault(operation.key, new ArrayDeque<>());
        boolean lined = queue.contains(operation);
        if (lined && queue.element() != operation) operation.wakeAfter(state, state.timeoutNanos());
        else if (operation.phase != RegisterOperation.Phase.WAITING)
            retryUnanswered(operation, lined);
        else if (lined) proposer.prepare(operation);
        else proposer.readWithoutBallot(operation);
    }

    /// Too few members answered in time. A read that has heard a majority need not wait for the
    /// others.
    private void retryUnanswered(RegisterOperation operation, boolean lined) {
        if (lined || !proposer.isMajority(operation.heldByMember.keySet()))
            retry(operation, HybridTime.ZERO);
        else readAgain(operation);
    }

    private void giveUp(RegisterOperation operation) {
        state.mark(QuorumMark.ROUND_UNDECIDED);
        switch (operation.purpose) {
            case RegisterOperation.Purpose.Read(RegisterReads.PendingRegisterRead collected) -> {
                close(operation);
                reads.registerFailed(collected, describeUndecided(operation));
            }
            case RegisterOperation.Purpose.Change(Request request, var _) ->
                    finish(
                            operation,
                            request,
                            operation.failure(ErrorCode.NO_QUORUM, describeUndecided(operation)));
        }
    }

    private String describeUndecided(RegisterOperation operation) {
        return "too few replicas of "
                + state.shard()
                + " agreed on row "
                + operation.key
                + " in "
                + operation.attempts
                + " attempts: "
                + state.describeLiveness();
    }
}
