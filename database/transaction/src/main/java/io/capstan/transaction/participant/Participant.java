package io.capstan.transaction.participant;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitVote;
import io.capstan.core.transaction.LockRequest;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionActivity;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.kernel.actor.CommandResult;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.storage.shard.CommitVotes;
import io.capstan.storage.shard.TransactionStateMachine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One replica's part in transactions. The node shows it each request before the protocol gets it,
/// each query before it is answered, and the result of each command.
///
/// While nothing is locked or prepared, plain requests pass with one test.
public final class Participant {
    /// The most activities in one answer.
    private static final int MAX_ACTIVITIES = 1_000;

    private final ParticipantContext context;
    private final PreparedWaiters waiters;
    private final PlainReads plainReads;
    private final ProgramQueries programQueries;
    private final SnapshotReads snapshotReads;
    private final StagingHeartbeats heartbeats;
    private final StagedLocks stagedLocks;
    private final LockHandover handover;
    private final FinishingParts finishing;
    private LockRequests locks;
    private boolean isLeader;

    public Participant(ParticipantContext context) {
        this.context = context;
        handover = new LockHandover(context);
        heartbeats = new StagingHeartbeats(context);
        stagedLocks = new StagedLocks(context, heartbeats);
        waiters = new PreparedWaiters(context, heartbeats);
        programQueries = new ProgramQueries(context);
        plainReads = new PlainReads(context, waiters, programQueries);
        finishing = new FinishingParts(context);
        snapshotReads = new SnapshotReads(context, waiters, finishing);
        locks = new LockRequests(context);
    }

    /// The latest timestamp that any node with a correct clock can have given by now.
    public static long latestStampMillis(TimeInterval wall) {
        return 2 * wall.latestMillis() - wall.earliestMillis() + 1;
    }

    public void leadershipChanged(boolean leads) {
        if (leads == isLeader) return;
        isLeader = leads;
        locks.submitWaiting();
        if (!leads) handover.steppedDown(locks);
        heartbeats.forgetAll();
        finishing.forgetAll();
        if (!leads) programQueries.leaderLost();
        locks = new LockRequests(context);
        if (needsTicks()) context.requestTicks();
    }

    /// This replica has asked another to succeed it as the leader of this term, or was asked.
    public void leadershipOffered(long term) {
        handover.offered(term, isLeader);
    }

    /// Whether a new request must wait for the locks of the previous leader. It then comes again.
    public boolean holdsBack(Request request) {
        return handover.holdsBack(request);
    }

    /// The transactions that hold or await a lock on one of these keys, or have locked the whole
    /// shard against writers.
    public SortedSet<TransactionId> lockOwners(Predicate<Bytes> keys) {
        return locks.ownersOf(keys);
    }

    /// Whether the transaction has a lease here: it holds or awaits locks, or prepares parts.
    public boolean hasLocks(TransactionId id) {
        return locks.isOwner(id);
    }

    /// A new request has arrived.
    public void requested(Request request) {
        if (holdsBack(request)) return;
        NodeOperation operation = request.operation();
        if (!isLeader) context.submit(request);
        else if (operation instanceof TransactionQuery query) transactionQuery(request, query);
        else if (operation instanceof TransactionCommand.Finish finish) finish(request, finish);
        else if (operation instanceof TransactionCommand step) commitStep(request, step);
        else if (operation instanceof Command write) plainWrite(request, write);
        else context.submit(request);
    }

    private void plainWrite(Request request, Command write) {
        if (stagedLocks.takesPlainWrite(request, write)) return;
        if (locks.isEmpty()) context.submit(request);
        else locks.plainWrite(request, write);
    }

    private void transactionQuery(Request request, TransactionQuery query) {
        switch (query) {
            case TransactionQuery.Read read -> {
                Optional<NodeOutcome> refusal =
                        futureRefusal(read.time().time()).or(() -> lockRefusal(read));
                if (refusal.isPresent()) context.answer(request, refusal.get());
                else if (read.lock().isEmpty()) context.submit(request);
                else if (!stagedLocks.takesLock(request, read.target(), read.lock().get()))
                    locks.lock(request, read.target(), read.lock().get());
            }
            case TransactionQuery.RenewLocks _,
                    TransactionQuery.ReleaseLocks _,
                    TransactionQuery.UnlockKeys _,
                    TransactionQuery.WeakenLocks _,
                    TransactionQuery.PassQueue _,
                    TransactionQuery.HandOverLocks _ ->
                    answer(request, query);
            case TransactionQuery.FindOutcome _,
                    TransactionQuery.FindFreshTime _,
                    TransactionQuery.ListActivity _ ->
                    context.submit(request);
        }
    }

    /// A lock on a row of another shard would protect nothing.
    private Optional<NodeOutcome> lockRefusal(TransactionQuery.Read read) {
        return read.lock().flatMap(_ -> context.store().refusal(read.target()));
    }

    private void finish(Request request, TransactionCommand.Finish finish) {
        context.submit(request);
        List<Bytes> written = finishing.proposed(request, finish);
        if (!written.isEmpty()) locks.unlock(finish.attempt(), written);
    }

    /// Only steps before the decision can be refused.
    private void commitStep(Request request, TransactionCommand step) {
        Optional<NodeOutcome> refusal =
                attemptOf(step)
                        .flatMap(attempt ->
                                futureRefusal(step.after())
                                        .or(() ->
                                                locks.commitRefusal(attempt.transaction(), step)));
        if (refusal.isPresent()) context.answer(request, refusal.get());
        else
            heartbeats
                    .endedWriterOfReads(step)
                    .or(() -> finishing.awaitedBy(step))
                    .ifPresentOrElse(
                            writer -> blocked(request, writer),
                            () -> context.submit(withinRangeLimit(request)));
    }

    private Request withinRangeLimit(Request request) {
        return request.operation() instanceof TransactionCommand.Commit commit
                        && commit.clearsUntil().isPresent()
                        && !context.store().rows().hasRoomForClearedRange()
                ? request.withOperation(commit.withoutClearing())
                : request;
    }

    public HybridTime oldestReadableTime() {
        return context.oldestReadableTime();
    }

    /// Whether the replica can still read as of this time, and has all later versions.
    public boolean hasVersionsSince(HybridTime time) {
        return snapshotReads.isReadable(time);
    }

    /// Refuses a time that no correct clock can have given yet.
    public Optional<NodeOutcome> futureRefusal(HybridTime time) {
        TimeInterval wall = context.now().wall();
        if (time.millis() <= latestStampMillis(wall)
                || !time.isAfter(context.store().appliedStamp())) return Optional.empty();
        return Optional.of(
                new Refusal(
                        ErrorCode.CLOCK_AHEAD,
                        "the transaction's time is "
                                + (time.millis() - wall.millis())
                                + " ms ahead of the leader of "
                                + context.store().shard()
                                + ", more than clock.max_error allows; check the clocks with `capstan doctor`"));
    }

    /// The attempt on whose behalf an operation can wait.
    static Optional<Attempt> attemptOf(NodeOperation operation) {
        if (operation instanceof TransactionCommand.Prepare prepare)
            return Optional.of(prepare.attempt());
        if (operation instanceof TransactionCommand.Stage stage)
            return Optional.of(stage.attempt());
        if (operation instanceof TransactionCommand.Commit commit)
            return Optional.of(commit.attempt());
        return operation instanceof TransactionQuery.Read read
                ? read.lock().map(LockRequest::attempt)
                : Optional.empty();
    }

    /// The protocol allows the query to be answered now. Returns false if the caller should do
    /// that.
    public boolean takesQuery(Request request, Query query, ReplicaEvidence evidence) {
        if (query instanceof TransactionQuery own) answer(request, own);
        else if (state().prepared().isEmpty() && !(query instanceof Query.Program)) return false;
        else plainReads.read(request, query, evidence);
        return true;
    }

    private void answer(Request request, TransactionQuery query) {
        switch (query) {
            case TransactionQuery.Read read ->
                    snapshotReads
                            .refusal(read.target())
                            .ifPresentOrElse(
                                    why -> context.answer(request, why), () -> read(request, read));
            case TransactionQuery.RenewLocks renewal -> {
                locks.renew(renewal);
                heartbeats.heard(renewal);
                reply(request, Result.WRITTEN);
            }
            case TransactionQuery.ReleaseLocks release -> {
                locks.release(release.attempt());
                heartbeats.ended(release.attempt());
                reply(request, Result.WRITTEN);
            }
            case TransactionQuery.UnlockKeys unlock -> {
                locks.unlock(unlock.attempt(), unlock.keys());
                reply(request, Result.WRITTEN);
            }
            case TransactionQuery.WeakenLocks weaken -> {
                locks.weaken(weaken.remaining());
                reply(request, Result.WRITTEN);
            }
            case TransactionQuery.PassQueue(Attempt attempt) -> {
                locks.passQueue(attempt);
                reply(request, Result.WRITTEN);
            }
            case TransactionQuery.HandOverLocks part -> {
                handover.received(part, locks);
                reply(request, Result.WRITTEN);
            }
            case TransactionQuery.FindFreshTime _ ->
                    context.answer(request, snapshotReads.freshTime());
            case TransactionQuery.FindOutcome(Attempt attempt) -> findOutcome(request, attempt);
            case TransactionQuery.ListActivity(boolean showsVotes) ->
                    reply(request, new TransactionResult.Activities(activities(showsVotes)));
        }
    }

    private void read(Request request, TransactionQuery.Read read) {
        if (read.staged().isEmpty()) snapshotReads.read(request, read, skippedKeys(read));
        else
            context.answer(
                    request, new StagedReads(context).read(read.target(), read.staged().get()));
    }

    public boolean isLeader() {
        return isLeader;
    }

    /// Answers a linearizable query that the protocol has allowed. Null, without any effect, if a
    /// request would wait or be refused.
    public Outcome.@Nullable Done call(Request request, Query query) {
        if (!(query instanceof TransactionQuery.Read read)) return plainReads.call(query);
        if (futureRefusal(read.time().time()).isPresent()) return null;
        LockRequest lock = read.lock().orElse(null);
        if (lock == null) return snapshotReads.call(request, read);
        if (handover.isReceiving() || !state().staged().isEmpty()) return null;
        return locks.lockIfFree(read.target(), lock, () -> snapshotReads.call(request, read));
    }

    /// The answer waits for an attempt that may be acknowledged already.
    private void findOutcome(Request request, Attempt attempt) {
        CommitVotes votes = state().votes();
        Optional<Attempt> voted = votes.votedAttempt(attempt);
        if (voted.flatMap(votes::of).filter(CommitVote::mayBeAcknowledged).isPresent())
            waiters.add(voted.orElseThrow(), request, () -> findOutcome(request, attempt));
        else
            context.answer(
                    request,
                    context.store()
                            .refusalOfAll()
                            .orElseGet(() -> context.done(outcomeOf(attempt), HybridTime.ZERO)));
    }

    private TransactionResult outcomeOf(Attempt attempt) {
        return state().outcome(attempt, context.store().appliedStamp())
                .orElseGet(() ->
                        new TransactionResult.Undecided(
                                locks.preparesParts(attempt) || heartbeats.isAlive(attempt)));
    }

    private void reply(Request request, Result result) {
        context.answer(request, context.done(result, HybridTime.ZERO));
    }

    private List<Bytes> skippedKeys(TransactionQuery.Read read) {
        LockRequest lock = read.lock().orElse(null);
        if (lock == null
                || lock.policy() != WaitPolicy.SKIP_LOCKED
                || !(read.target() instanceof RowsToRead.Keys(List<Bytes> keys))) return List.of();
        return keys.stream()
                .filter(key -> !locks.holds(lock, key) || stagedLocks.isReserved(key, lock))
                .toList();
    }

    private List<TransactionActivity> activities(boolean showsVotes) {
        List<TransactionActivity> all = new ArrayList<>();
        locks.addActivities(all);
        stagedLocks.addActivities(all);
        waiters.addActivities(all, showsVotes);
        return all.stream()
                .sorted(Comparator.comparing(TransactionActivity::transaction))
                .limit(MAX_ACTIVITIES)
                .toList();
    }

    /// The outcome as it leaves the replica. After a split or merge it names the present position
    /// with the version of its bounds, also if it repeats what an earlier shard has answered.
    public NodeOutcome withBoundsVersion(NodeOutcome outcome) {
        if (context.boundsVersion() == 0
                || !(outcome instanceof Outcome.Done done)
                || done.result() instanceof Result.AdminCompleted) return outcome;
        return context.done(done.result(), done.stamp()).withEvidence(done.evidence());
    }

    /// The request's command met a prepared transaction; it is proposed again afterwards.
    public void blocked(Request request, Attempt blocker) {
        waiters.add(blocker, request, () -> requested(request));
    }

    /// These commands were applied.
    public void applied(List<CommandResult> results) {
        if (!isLeader || !needsTicks()) return;
        context.requestTicks();
        for (CommandResult each : results)
            if (each.command() instanceof TransactionCommand step
                    && each.outcome() instanceof Outcome.Done done) applied(step, done.result());
    }

    /// An aborted attempt keeps its locks for the next one.
    private void applied(TransactionCommand step, Result result) {
        if (handover.isReceiving()) handover.postpone(() -> applied(step, result));
        else if (step instanceof TransactionCommand.Commit commit
                && result instanceof TransactionResult.Committed) locks.release(commit.attempt());
        else if (step instanceof TransactionCommand.Finish finish
                && finish.commitTime().isPresent()) locks.release(finish.attempt());
        else if (step instanceof TransactionCommand.Stage stage
                && result instanceof TransactionResult.Prepared) locks.staged(stage);
        else if (result instanceof TransactionResult.Aborted aborted
                && aborted.code() == ErrorCode.ROW_LOCKED)
            state().prepared().conflictsWith(step).forEach(waiters::gaveWayTo);
    }

    /// The applied state has been written to the store, or replaced.
    public void stateChanged() {
        finishing.forgetAnswered();
        waiters.retryUnblocked();
        programQueries.repeatDue();
    }

    /// Time has passed. Returns whether further ticks are needed.
    public boolean tick() {
        handover.tick();
        // Renewals are held back too, so no lease may end.
        if (!handover.isReceiving()) locks.tick();
        heartbeats.tick();
        stagedLocks.tick();
        waiters.tick(isLeader);
        programQueries.repeatDue();
        return needsTicks();
    }

    private boolean needsTicks() {
        return !locks.isEmpty()
                || handover.isReceiving()
                || !waiters.isEmpty()
                || !stagedLocks.isEmpty()
                || !programQueries.isEmpty()
                || (isLeader
                        && (!state().prepared().isEmpty() || state().outcomes().hasUnfinished()));
    }

    private TransactionStateMachine state() {
        return context.store().transactions();
    }
}
