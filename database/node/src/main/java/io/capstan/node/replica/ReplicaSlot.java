package io.capstan.node.replica;

import io.capstan.core.Invariant;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.Command;
import io.capstan.core.request.EpochPositions;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.CommandResult;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.ActorOutbox;
import io.capstan.node.actor.ActorOutbox.Step;
import io.capstan.node.actor.ActorSlot;
import io.capstan.node.actor.Stripe;
import io.capstan.storage.shard.FrozenState;
import io.capstan.storage.shard.ShardStore;
import io.capstan.transaction.participant.Participant;
import io.capstan.transaction.participant.ParticipantContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One replica that runs here: its actor, its applied state, the requests that wait for it, and the
/// committed entries that it has handed over.
///
/// Invariants
/// 1. Entries are applied in the order of their indexes, without gaps.
/// 2. A query is answered from a state at or past the position that the replica named.
///
/// The replica limits how many entries wait here: it hands over none that is too far ahead of the
/// applied index.
public final class ReplicaSlot<M extends Message> {
    /// Receives the outcomes of requests.
    public interface OutcomeReceiver {
        void replicaAnswered(NodeId origin, RequestId id, NodeOutcome outcome);

        /// `request` is the one that has waited at `slot`.
        default void replicaAnswered(
                ReplicaSlot<?> slot, NodeId origin, Request request, NodeOutcome outcome) {
            replicaAnswered(origin, request.id(), outcome);
        }
    }

    /// Is notified of every applied entry.
    public interface ApplyListener {
        void stepApplied(ReplicaSlot<?> slot, Step step, @Nullable NodeOutcome outcome);

        /// `parent` is applying a split. Returns whether this node takes a replica of `right`.
        boolean takeRightHalf(ReplicaSlot<?> parent, ShardDescriptor right);
    }

    /// Rows that the replica reads once its state has reached a position.
    private record PendingRowRead(
            long ticket, long notBefore, FetchRequest rows, boolean isFetched) {}

    public final ActorSlot<M> actor;
    public final WaitingRequests waiting = new WaitingRequests();
    public final ShardPrograms programs;

    /// Whether the node's log may have lost records of this replica's id in another shard.
    final Predicate<ShardId> mayHaveLostRecordsOf;

    /// The policy that the replica uses, and the stage of a change that it comes from.
    TablePolicy policy;

    private TableProtocol protocol;

    @Nullable PolicyChange policyChange;

    /// The last step of a policy change for which the replica has compared its rows.
    public long comparedStep;

    /// The applied state; replaced by another object when a snapshot is installed.
    public ShardStore store;

    /// Where the state is if its table has `durability=memory`; else null.
    @Nullable MemoryShard memory;

    /// The newest descriptor that the replica uses, committed or not.
    public ShardDescriptor activeDescriptor;

    /// Whether it was opened only as a source of rows; see [OutdatedReplicas].
    boolean isOutdated;

    /// Of times before this one, old versions may be gone.
    private HybridTime versionsSince;

    /// Digests are refused for times before the state was opened or installed, too.
    private HybridTime digestsSince;

    private final ArrayDeque<Step> steps = new ArrayDeque<>();
    private final List<ActorOutbox.AnswerQuery> queries = new ArrayList<>();
    private final List<PendingRowRead> rowReads = new ArrayList<>();
    private boolean replacingState;
    private boolean isPassingLocks;
    private Runnable resumeSteps = () -> {};

    /// A state that is opened or installed may have garbage, and never get another entry.
    private boolean changed = true;

    private boolean isClosed;

    /// Of all rows that it has read for requests and for its protocol.
    private long readBytes;

    /// Belongs to [TouchedReplicas].
    boolean isTouched;

    private VectorClock stableMutations = VectorClock.EMPTY;
    private VectorClock forgottenKeys = VectorClock.EMPTY;
    private @Nullable Throwable failure;
    private @Nullable Participant participant;
    private @Nullable DelayedAnswers delayedAnswers;
    private @Nullable ShardChangeGate gate;
    private @Nullable ColdRows coldRows;

    ReplicaSlot(
            ActorSlot<M> actor,
            ShardStore store,
            TablePolicy policy,
            ShardPrograms programs,
            Predicate<ShardId> mayHaveLostRecordsOf) {
        this.programs = programs;
        this.mayHaveLostRecordsOf = mayHaveLostRecordsOf;
        this.policy = policy;
        protocol = TableProtocol.of(policy);
        this.actor = actor;
        this.store = store;
        activeDescriptor = store.descriptor();
        versionsSince = store.appliedStamp();
        digestsSince = versionsSince;
    }

    /// Called once, before the replica gets its first input.
    public <C extends ParticipantContext & DelayedAnswers.Context> void attach(
            Participant its, C context) {
        participant = its;
        delayedAnswers = new DelayedAnswers(this, context);
        gate = new ShardChangeGate(this, context);
        coldRows = new ColdRows(context);
    }

    /// A new request waits here.
    public void requested(Request request) {
        if (!coldRows().delays(request, this::admit)) admit(request);
    }

    private ColdRows coldRows() {
        return Objects.requireNonNull(coldRows);
    }

    private void admit(Request request) {
        if (participant().holdsBack(request)) return;
        if (!Objects.requireNonNull(gate).takes(request)) participant().requested(request);
    }

    /// Why a memory table does not take the request; null if it does, and for other tables.
    public @Nullable NodeOutcome memoryRefusal(Request request) {
        return memory == null ? null : memory.refusal(request);
    }

    /// Time has passed. Returns whether a split or merge still waits for transactions.
    public boolean tickDrain() {
        return Objects.requireNonNull(gate).tick();
    }

    public Replica<M> protocol() {
        return (Replica<M>) actor.actor;
    }

    boolean leads() {
        return actor.actor.status().isLeader();
    }

    void policyChanged(PolicyChange change) {
        policy = change.replicaPolicy();
        protocol = TableProtocol.of(policy);
        policyChange = change;
        actor.offer(new ActorInput.PolicyChanged<>(change));
    }

    public DelayedAnswers delayedAnswers() {
        return Objects.requireNonNull(delayedAnswers);
    }

    public Participant participant() {
        return Objects.requireNonNull(participant);
    }

    public HybridTime versionsSince() {
        return versionsSince;
    }

    public ShardId shard() {
        return actor.address.shard();
    }

    public ReplicaId replica() {
        return actor.address.replica();
    }

    public Stripe stripe() {
        return actor.stripe();
    }

    int waitingSteps() {
        return steps.size();
    }

    public int waitingReads() {
        return queries.size() + rowReads.size();
    }

    /// Whether a step of a split or merge waits to be applied.
    boolean changesShard() {
        for (Step step : steps) if (step instanceof Step.ChangeShard) return true;
        return false;
    }

    public boolean runs() {
        return !isClosed && actor.failure() == null;
    }

    /// Work that was planned for it must not happen: its keys in the store may soon be those of the
    /// node's next replica of the shard.
    void close() {
        isClosed = true;
    }

    /// Whether there are entries to apply now.
    boolean hasSteps() {
        return !replacingState && !steps.isEmpty() && !coldRows().delays(steps.element());
    }

    /// Whether nothing on this node waits for the replica's next entries, as at most followers.
    boolean mayApplyLater() {
        return waiting.isEmpty()
                && !store.mergesConcurrentWrites()
                && !shard().equals(ShardId.SYSTEM);
    }

    /// A fetch that ends later must not let it apply anything.
    void forgetSteps() {
        steps.clear();
    }

    /// Stops applying entries until the state is replaced by a snapshot that is already in the
    /// store.
    void pauseSteps() {
        replacingState = true;
    }

    /// Queues the entries that the replica handed over in this turn.
    public void queueSteps(StoreWriter writer) {
        if (actor.out.steps.isEmpty()) return;
        steps.addAll(actor.out.steps);
        resumeSteps = () -> writer.enqueue(this);
        coldRows().prepareFor(actor.out.steps, resumeSteps);
    }

    /// Every member holds these mutations: their written keys are forgotten, and deletions among
    /// them may be removed in time.
    public void markStable(VectorClock held, KvBatch batch) {
        stableMutations = stableMutations.merge(held);
        forgetWrittenKeys(held, batch);
        changed = true;
    }

    /// Forgets which keys these mutations wrote.
    public void forgetWrittenKeys(VectorClock mutations, KvBatch batch) {
        VectorClock before = forgottenKeys;
        forgottenKeys = forgottenKeys.merge(mutations);
        store.rows().forgetWrittenKeys(before, forgottenKeys, batch);
    }

    /// The mutations that every member is known to hold.
    VectorClock stableMutations() {
        return stableMutations;
    }

    /// Whether the state has changed since the last call.
    public boolean takeChangedFlag() {
        boolean was = changed;
        changed = false;
        return was;
    }

    /// The failure while the state was changed or read; null if there is none.
    public @Nullable Throwable failure() {
        return failure;
    }

    /// Applies at most `limit` entries and returns their number; stops at one that breaks the state
    /// or fills the turn.
    int applySteps(int limit, AppliedBytes turn, OutcomeReceiver outcomes, ApplyListener listener) {
        int done = 0;
        List<CommandResult> results = new ArrayList<>();
        for (Step step = nextStep(); step != null; step = nextStep()) {
            long bytesBefore = store.pendingBytes() + readBytes;
            // The answers of replicas that may lie are compared, so they must come from one state.
            if (!queries.isEmpty() && protocol.has(Trait.BYZANTINE))
                answerDueQueries(Long.MAX_VALUE, outcomes);
            NodeOutcome outcome;
            try {
                outcome = apply(step, listener);
            } catch (Invariant.Violation | MalformedDataException e) {
                failure = e;
                return done;
            }
            Step applied = step;
            stripe().onHost(() -> listener.stepApplied(this, applied, outcome));
            if (outcome != null && step instanceof Step.Apply apply) {
                results.add(new CommandResult(apply.command(), outcome));
                // A failed condition has its row, also where no request waits for it.
                readBytes += DueReads.bytesOf(outcome);
                commandApplied(apply, outcome, outcomes);
            }
            boolean isTurnFull =
                    turn.addEntry(
                            Math.max(0, store.pendingBytes() + readBytes - bytesBefore), stripe());
            changed = true;
            if (++done >= limit || isTurnFull) break;
        }
        if (done > 0)
            actor.offer(
                    new ActorInput.EntriesApplied<>(
                            new Position.LogIndex(store.appliedIndex()), results));
        isPassingLocks = true;
        participant().applied(results);
        isPassingLocks = false;
        return done;
    }

    /// A step of a split, a merge or a staged part waits until all before it is written.
    private @Nullable Step nextStep() {
        boolean changesShard = steps.peek() instanceof Step.ChangeShard;
        boolean waits =
                store.splitsAndMerges().mustWriteBefore(changesShard)
                        || (changesShard && replacingState)
                        || (!steps.isEmpty() && coldRows().delays(steps.element()))
                        || store.mustWriteBefore(
                                steps.peek() instanceof Step.Apply next ? next.command() : null);
        return waits || coldRows().runsAhead(steps.peek(), resumeSteps) ? null : steps.poll();
    }

    private void commandApplied(Step.Apply apply, NodeOutcome outcome, OutcomeReceiver outcomes) {
        RequestId id = apply.command().tag().id();
        WaitingRequests.WaitingRequest entry = waiting.get(id);
        if (entry == null || !isAnsweredHere(apply.command())) return;
        if (outcome instanceof Outcome.Done done
                && done.result() instanceof TransactionResult.Blocked blocked)
            participant().blocked(entry.request, blocked.by());
        else answer(id, outcome, apply.holders(), outcomes);
    }

    /// A merge is one replica's part of a write; the coordinator answers once enough replicas have
    /// applied theirs.
    private static boolean isAnsweredHere(Command command) {
        return !(command instanceof Command.Merge);
    }

    private @Nullable NodeOutcome apply(Step step, ApplyListener listener) {
        switch (step) {
            case Step.Apply a -> {
                return store.apply(a.index(), a.term(), a.stamp(), a.command(), programs);
            }
            case Step.ChangeShard change -> applyShardChange(change, listener);
            case Step.Skip s -> store.skip(s.index(), s.term(), s.stamp());
            case Step.ApplyConfiguration a ->
                    store.applyConfiguration(a.index(), a.term(), a.stamp(), a.descriptor());
        }
        return null;
    }

    private void applyShardChange(Step.ChangeShard step, ApplyListener listener) {
        ShardDescriptor next = step.change().next(store.descriptor());
        // Replicas before and after new bounds would have different digests of an earlier time.
        if (!next.range().equals(store.descriptor().range())) digestsSince = step.stamp();
        store.splitsAndMerges()
                .apply(
                        step.index(),
                        step.term(),
                        step.stamp(),
                        step.change(),
                        half -> listener.takeRightHalf(this, half));
        if (step.change() instanceof ShardChange.Merge merge) adoptHorizon(merge);
    }

    /// A shard that has recorded no horizon yet still has what its policy keeps.
    private void adoptHorizon(ShardChange.Merge merge) {
        HybridTime own = versionsSince;
        Optional<HybridTime> recorded = FrozenState.decode(merge.state()).gcHorizon();
        versionsRemovedUntil(recorded.orElse(merge.frozenAt()));
        if (recorded.isEmpty())
            versionsKeptSince(HybridTime.max(own, participant().oldestReadableTime()));
    }

    /// The state was replaced by a snapshot: entries that it covers are dropped.
    void replaceState(ShardStore installed) {
        Invariant.check(
                installed.appliedIndex() >= store.appliedIndex(),
                "a snapshot to %s over a state at %s",
                installed.appliedIndex(),
                store.appliedIndex());
        store = installed;
        versionsRemovedUntil(installed.appliedStamp());
        replacingState = false;
        steps.removeIf(step -> step.index() <= installed.appliedIndex());
        changed = true;
        actor.offer(
                new ActorInput.EntriesApplied<>(new Position.LogIndex(installed.appliedIndex())));
    }

    /// Of the versions up to this time only the newest may be left.
    void versionsRemovedUntil(HybridTime horizon) {
        versionsSince = HybridTime.max(versionsSince, horizon);
        digestsSince = HybridTime.max(digestsSince, horizon);
    }

    /// All versions from this time on are known to be there.
    public void versionsKeptSince(HybridTime time) {
        versionsSince = HybridTime.min(versionsSince, time);
    }

    /// Answers a plain query from the current state.
    public NodeOutcome read(Query query) {
        if (query instanceof Query.Scan scan && protocol.has(Trait.BYZANTINE))
            return store.readAlike(scan);
        if (!(query instanceof Query.Digest digest)) return store.read(query);
        if (digest.at().compareTo(digestsSince) < 0)
            return new Refusal(
                    ErrorCode.LEVEL_UNAVAILABLE,
                    actor.address
                            + " keeps old versions only since "
                            + digestsSince
                            + "; ask for a later time than "
                            + digest.at());
        if (store.hasPending())
            return new Refusal(
                    ErrorCode.DISK_STALLED,
                    "the store at " + actor.address + " is behind; try again");
        return store.read(digest);
    }

    private void answer(
            RequestId id, NodeOutcome outcome, ReplicaEvidence evidence, OutcomeReceiver outcomes) {

        answer(
                id,
                outcome instanceof Outcome.Done done ? done.withEvidence(evidence) : outcome,
                outcomes);
    }

    /// Sends every origin of the request its outcome, now or [later][DelayedAnswers]; there may be
    /// none.
    public void answer(RequestId id, NodeOutcome unmarked, OutcomeReceiver outcomes) {
        readBytes += DueReads.bytesOf(unmarked);
        NodeOutcome outcome = marked(unmarked);
        if (outcome instanceof Outcome.Done done && delayedAnswers().concerns(done)) {
            WaitingRequests.WaitingRequest entry = waiting.get(id);
            if (entry != null) delayedAnswers().answer(entry, done, outcomes);
        } else {
            send(id, outcome, outcomes);
        }
    }

    private NodeOutcome marked(NodeOutcome outcome) {
        return protocol.has(Trait.LOSSY_FAILOVER)
                ? EpochPositions.mark(outcome, store.appliedTerm(), store.appliedIndex())
                : participant().withBoundsVersion(outcome);
    }

    /// Answers a linearizable query between two steps. Null, without any effect, if it cannot.
    public Outcome.@Nullable Done call(Request request, Query query, CurrentTime now) {
        if (replacingState || store.hasPending() || policy.commitWait()) return null;
        // Their reads cannot stop short of the disk.
        if (store.rows().hasStagedCommits()) return null;
        boolean locks = query instanceof TransactionQuery.Read read && read.lock().isPresent();
        // A write among the inputs has passed the locks, and the log does not show it yet.
        if (locks && (actor.hasRequests() || Objects.requireNonNull(gate).isDraining()))
            return null;
        if (!actor.actor.allowsCall(query, store.appliedIndex(), now)) return null;
        Outcome.Done done = participant().call(request, query);
        return done == null || delayedAnswers().concerns(done) ? null : (Outcome.Done) marked(done);
    }

    /// Queues the read of a lock that an applied commit has just released, if the protocol would
    /// answer it at once. The replica has had its step, so the next holder would wait another turn.
    public boolean readsInThisTurn(Request request, NodeId self, CurrentTime now) {
        // A write among the inputs has had the lock first, and the log does not show it yet.
        if (!isPassingLocks
                || actor.hasRequests()
                || !request.trace().isNone()
                || !(request.operation() instanceof TransactionQuery.Read read)
                || !actor.actor.allowsCall(read, store.appliedIndex(), now)) return false;
        return queries.add(
                new ActorOutbox.AnswerQuery(
                        request.id(),
                        new Position.LogIndex(store.appliedIndex()),
                        ReplicaEvidence.of(self, Optional.empty())));
    }

    void send(RequestId id, NodeOutcome outcome, OutcomeReceiver outcomes) {
        WaitingRequests.WaitingRequest entry = waiting.remove(id);
        if (entry == null) return;
        for (NodeId origin : entry.origins)
            stripe().onHost(() -> outcomes.replicaAnswered(this, origin, entry.request, outcome));
    }

    public void queueQueries() {
        queries.addAll(actor.out.queryAnswers);
    }

    public void queueRowRead(long ticket, FetchRequest rows) {
        rowReads.add(new PendingRowRead(ticket, rows.notBefore(), rows, false));
    }

    /// Answers the queries whose position is applied, until it has read `maxBytes`. Returns the
    /// bytes that it has read. The host runs `dueAgain` when the rows of a read have come from the
    /// disk.
    long answerDueReads(long maxBytes, OutcomeReceiver outcomes, Runnable dueAgain) {
        long before = readBytes;
        if (!rowReads.isEmpty()) answerRowReads(before + maxBytes, dueAgain);
        try {
            participant().stateChanged();
        } catch (Invariant.Violation | MalformedDataException e) {
            failure = e;
        }
        delayedAnswers().repeatDueReads(outcomes);
        if (!queries.isEmpty()) answerDueQueries(before + maxBytes, outcomes);
        return readBytes - before;
    }

    boolean hasDueReads() {
        long applied = store.appliedIndex();
        return rowReads.stream().anyMatch(read -> read.notBefore() <= applied)
                || queries.stream().anyMatch(query -> query.notBefore().index() <= applied);
    }

    private void answerDueQueries(long untilBytes, OutcomeReceiver outcomes) {
        long applied = store.appliedIndex();
        queries.removeIf(serve -> {
            if (serve.notBefore().index() > applied || readBytes >= untilBytes) return false;
            answerQuery(serve.id(), serve.evidence(), outcomes);
            return true;
        });
    }

    private void answerRowReads(long untilBytes, Runnable dueAgain) {
        long applied = store.appliedIndex();
        rowReads.removeIf(wanted -> {
            if (wanted.notBefore() > applied || readBytes >= untilBytes) return false;
            try {
                FetchResult found = rows(wanted, dueAgain).orElse(null);
                if (found == null) return true;
                readBytes += DueReads.bytesOf(found);
                actor.offer(new ActorInput.FetchCompleted<>(wanted.ticket(), found));
            } catch (MalformedDataException e) {
                failure = e;
            }
            return true;
        });
    }

    private Optional<FetchResult> rows(PendingRowRead read, Runnable dueAgain) {
        if (read.isFetched) return Optional.of(store.rows().read(read.rows));
        return coldRows()
                .read(
                        read.rows,
                        () -> {
                            if (!runs()) return;
                            rowReads.add(
                                    new PendingRowRead(
                                            read.ticket, read.notBefore, read.rows, true));
                            dueAgain.run();
                        });
    }

    /// `then` gets the rows now, or when they have come from the disk.
    public void readMutations(FetchRequest.Mutations wanted, Consumer<FetchResult> then) {
        coldRows()
                .read(
                        wanted,
                        () -> {
                            if (runs()) then.accept(store.rows().read(wanted));
                        })
                .ifPresent(then);
    }

    void answerQuery(RequestId id, ReplicaEvidence evidence, OutcomeReceiver outcomes) {
        // The answers of replicas that may lie must come from one state.
        answerQuery(id, evidence, outcomes, !protocol.has(Trait.BYZANTINE));
    }

    private void answerQuery(
            RequestId id, ReplicaEvidence evidence, OutcomeReceiver outcomes, boolean mayFetch) {
        WaitingRequests.WaitingRequest entry = waiting.get(id);
        // The client may have abandoned the query and reused its number for a command.
        if (entry == null || !(entry.request.operation() instanceof Query query)) return;
        NodeOutcome outcome;
        try {
            if (participant().takesQuery(entry.request, query, evidence)) return;
            outcome =
                    mayFetch && query instanceof Query.Scan scan
                            ? coldRows()
                                    .read(scan, () -> answerQuery(id, evidence, outcomes, false))
                                    .orElse(null)
                            : read(query);
            if (outcome == null) return;
        } catch (Invariant.Violation | MalformedDataException e) {
            failure = e;
            return;
        }
        answer(id, outcome, evidence, outcomes);
    }

    /// Removes expired requests; returns whether any still wait.
    public boolean sweepWaiting(long nowNanos) {
        waiting.forgetExpired(nowNanos);
        queries.removeIf(serve -> waiting.get(serve.id()) == null);
        return !waiting.isEmpty();
    }

    /// Answers all waiting requests with one outcome, because the replica has stopped.
    public void answerAll(NodeOutcome outcome, OutcomeReceiver outcomes) {
        steps.clear();
        queries.clear();
        rowReads.clear();
        for (WaitingRequests.WaitingRequest entry : waiting.removeAll())
            for (NodeId origin : entry.origins)
                outcomes.replicaAnswered(this, origin, entry.request, outcome);
    }

    public TablePolicy policy() {
        return policy;
    }

    public TableProtocol tableProtocol() {
        return protocol;
    }
}
