package io.capstan.storage.shard;

import io.capstan.core.format.ClusterVersion;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.kernel.port.KvBatch;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;

/// Applies the steps of commits to one shard. Everything that makes a transaction serializable is
/// checked here, against replicated state, so no leader's memory can break it.
///
/// Invariants
/// 1. Reads are checked by comparing versions, never times.
/// 2. The first decision about an attempt stands.
/// 3. An attempt that may have prepared parts waits only for younger transactions, so prepared
///    transactions never wait in a cycle.
public final class TransactionStateMachine {
    /// The most bytes that are prepared in a shard at once; a further part is aborted with
    /// `CAP-1103`.
    static final long MAX_PREPARED_BYTES = 2 * TransactionLimits.MAX_BYTES;

    private static final TransactionResult PREPARED = new TransactionResult.Prepared(List.of());
    private static final TransactionResult ABORTED_ELSEWHERE =
            new TransactionResult.Aborted(
                    ErrorCode.COMMIT_INTERRUPTED, "the deciding shard aborted the attempt");
    private static final TransactionResult DIVIDED_DIFFERENTLY =
            new TransactionResult.Aborted(
                    ErrorCode.COMMIT_INTERRUPTED,
                    "shards were split or merged while the attempt was prepared; retry");

    private static final TransactionResult BEING_DROPPED =
            new TransactionResult.Aborted(
                    ErrorCode.COMMIT_INTERRUPTED,
                    "a table of the transaction is being dropped; retry");

    private final ShardRows rows;
    private final PreparedParts prepared;
    private final StagedParts staged;
    private final StagedSteps stagedSteps;
    private final TransactionOutcomes outcomes;
    private final CommitVotes votes;
    private final ThreePhaseVoter voter;

    TransactionStateMachine(ShardRows rows, Partitioning partitioning) {
        this.rows = rows;
        staged = new StagedParts(rows, partitioning);
        prepared = new PreparedParts(rows.records(StoreKeys.PREPARED), partitioning, staged);
        outcomes = new TransactionOutcomes(rows);
        stagedSteps = new StagedSteps(staged, prepared, outcomes);
        votes = new CommitVotes(rows.records(StoreKeys.VOTES));
        voter = new ThreePhaseVoter(rows.layout().shard(), votes, outcomes);
    }

    void load(HybridTime applied) {
        prepared.load();
        staged.load();
        votes.load();
        outcomes.load(applied);
    }

    public PreparedParts prepared() {
        return prepared;
    }

    public StagedParts staged() {
        return staged;
    }

    public TransactionOutcomes outcomes() {
        return outcomes;
    }

    public CommitVotes votes() {
        return votes;
    }

    /// Committed or aborted, as of the log's time `now`; empty if the attempt is undecided here.
    public Optional<TransactionResult> outcome(Attempt attempt, HybridTime now) {
        return voter.outcome(attempt, now);
    }

    /// Why the step is not applied; empty if it is. What is decided is always finished.
    Optional<NodeOutcome> refusal(TransactionCommand step, HybridTime stamp) {
        return switch (step) {
            case TransactionCommand.Prepare prepare ->
                    refusal(step.tag(), prepare.attempt(), stamp);
            case TransactionCommand.Stage stage -> refusal(step.tag(), stage.attempt(), stamp);
            case TransactionCommand.Commit commit -> refusal(step.tag(), commit.attempt(), stamp);
            case TransactionCommand.Abort abort -> refusal(step.tag(), abort.attempt(), stamp);
            case TransactionCommand.Elect elect ->
                    refusal(step.tag(), elect.voter().attempt(), stamp);
            case TransactionCommand.PreDecide preDecide ->
                    refusal(step.tag(), preDecide.voter().attempt(), stamp);
            case TransactionCommand.Finish _, TransactionCommand.Complete _ -> Optional.empty();
        };
    }

    private static Optional<NodeOutcome> refusal(
            RequestTag tag, Attempt attempt, HybridTime stamp) {
        if (stamp.isAfter(tag.expiry())) return Optional.of(DedupRecords.expired(tag, stamp));
        if (!startsInFuture(attempt, stamp)) return Optional.empty();
        return Optional.of(
                new Refusal(
                        ErrorCode.CLOCK_AHEAD,
                        "transaction "
                                + attempt.transaction()
                                + " begins in the future; check its id and the clocks"));
    }

    private static boolean startsInFuture(Attempt attempt, HybridTime stamp) {
        return attempt.transaction().startMillis()
                > stamp.millis() + TransactionOutcomes.MAX_START_AHEAD_MILLIS;
    }

    /// The prepared attempt that keeps a plain write from taking effect now.
    Optional<Attempt> blockerOf(Command write) {
        return prepared.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(prepared.conflictsWith(write).pollFirst())
                        .or(() ->
                                staged.lookups().blockerOf(write).map(StagedLookups.Reserved::by));
    }

    Result apply(TransactionCommand step, HybridTime stamp, RunningDigest history) {
        return switch (step) {
            case TransactionCommand.Prepare prepare ->
                    outcome(prepare.attempt(), stamp)
                            .orElseGet(() -> prepareOrVote(prepare, stamp));
            case TransactionCommand.Stage stage ->
                    outcome(stage.attempt(), stamp).orElseGet(() -> stage(stage, stamp, history));
            case TransactionCommand.Commit commit ->
                    outcome(commit.attempt(), stamp)
                            .or(() -> awaitedVote(commit.attempt()))
                            .orElseGet(() -> commit(commit, stamp, history));
            case TransactionCommand.Abort abort ->
                    outcome(abort.attempt(), stamp)
                            .or(() -> awaitedVote(abort.attempt()))
                            .orElseGet(() -> abort(abort.attempt(), abort.reason(), stamp));
            case TransactionCommand.Elect elect -> voter.elect(elect, stamp);
            case TransactionCommand.PreDecide preDecide -> voter.preDecide(preDecide, stamp);
            case TransactionCommand.Finish finish -> finish(finish, stamp, history);
            case TransactionCommand.Complete complete -> {
                complete.transactions().forEach(outcomes::complete);
                yield Result.WRITTEN;
            }
        };
    }

    private TransactionResult stage(
            TransactionCommand.Stage step, HybridTime stamp, RunningDigest history) {
        return stagedSteps.stage(
                step,
                stamp,
                history,
                () -> changedRead(step).or(() -> conflict(step, step.attempt(), false)));
    }

    /// A shard that has voted cannot decide alone any more.
    private Optional<TransactionResult> awaitedVote(Attempt attempt) {
        return votes.votedAttempt(attempt).map(TransactionResult.Blocked::new);
    }

    private TransactionResult prepareOrVote(TransactionCommand.Prepare prepare, HybridTime stamp) {
        Attempt attempt = prepare.attempt();
        return prepare.voteRequest()
                .map(asked -> voter.vote(attempt, asked, stamp, () -> prepare(prepare, stamp)))
                .or(() -> awaitedVote(attempt))
                .orElseGet(() -> prepare(prepare, stamp));
    }

    private TransactionResult prepare(TransactionCommand.Prepare prepare, HybridTime stamp) {
        if (isDividedDifferently(prepare)) return DIVIDED_DIFFERENTLY;
        Attempt attempt = prepare.attempt();
        for (PreparedPart part : prepared.of(attempt))
            if (part.number() == prepare.part()) return answerFor(part);
        if (prepared.hasDrop() && prepare.voteRequest().isPresent()) return BEING_DROPPED;
        if (prepared.bytes() > MAX_PREPARED_BYTES)
            return new TransactionResult.Aborted(
                    ErrorCode.OVERLOADED,
                    "a shard holds "
                            + prepared.bytes()
                            + " bytes of prepared transactions; retry later");
        Optional<TransactionResult> obstacle =
                changedRead(prepare).or(() -> conflict(prepare, attempt, true));
        if (obstacle.isPresent()) return obstacle.get();
        var part =
                new PreparedPart(attempt, prepare.part(), prepare.decider(), stamp, prepare.rows());
        prepared.add(part);
        return answerFor(part);
    }

    /// A drop waits until no other shard can need this one's votes and decisions.
    private TransactionResult answerFor(PreparedPart part) {
        return part.isOfDrop() && (outcomes.hasUnfinished() || !votes.isEmpty())
                ? new TransactionResult.Undecided(false)
                : PREPARED;
    }

    /// Two coordinators of one attempt may know different shard maps. A part that one of them has
    /// prepared says nothing about the rows of the other, and must not get a second decider.
    private boolean isDividedDifferently(TransactionCommand.Prepare prepare) {
        if (staged.of(prepare.attempt()).isPresent()) return true;
        for (PreparedPart part : prepared.of(prepare.attempt())) {
            if (!part.decider().equals(prepare.decider())) return true;
            if (part.number() == prepare.part() && !part.rows().equals(prepare.rows())) return true;
        }
        return false;
    }

    private TransactionResult commit(
            TransactionCommand.Commit commit, HybridTime stamp, RunningDigest history) {
        Attempt attempt = commit.attempt();
        boolean hasParticipants = !commit.participants().isEmpty();
        TransactionResult result =
                hasParticipants && prepared.hasDrop()
                        ? BEING_DROPPED
                        : changedRead(commit)
                                .or(() -> conflict(commit, attempt, hasParticipants))
                                .orElseGet(() -> new TransactionResult.Committed(stamp, List.of()));
        if (result instanceof TransactionResult.Aborted) outcomes.record(attempt, result, stamp);
        if (!(result instanceof TransactionResult.Committed committed)) return result;
        if (!commit.briefOutcome() || !outcomes.recordBriefly(attempt, stamp, stamp))
            outcomes.recordDecidedCommit(attempt, committed);
        Optional<KeyRange> cleared = rangeToClear(commit);
        if (cleared.isPresent()) rows.clear(cleared.get(), stamp, history);
        else KvStateMachine.write(commit.writes(), rows.writes(stamp, history));
        if (hasParticipants)
            outcomes.addUnfinished(new UnfinishedCommit(attempt, stamp, commit.participants()));
        return result;
    }

    /// A prepared part may commit at an earlier time, and so below the range's deletions.
    private Optional<KeyRange> rangeToClear(TransactionCommand.Commit commit) {
        if (commit.clearsUntil().isEmpty()
                || commit.writes().size() != 1
                || !(commit.writes().getFirst() instanceof Mutation.Delete first))
            return Optional.empty();
        return rows.clearable(first.key(), commit.clearsUntil().get())
                .filter(range -> !prepared.mayReserveIn(range));
    }

    private TransactionResult abort(Attempt attempt, TransactionResult reason, HybridTime stamp) {
        Optional<TransactionResult> decided = outcomes.of(attempt, stamp);
        if (decided.isPresent()) return decided.get();
        outcomes.record(attempt, reason, stamp);
        return reason;
    }

    /// Participants record the outcome too, so that a late copy of a `Prepare` finds it.
    private Result finish(
            TransactionCommand.Finish finish, HybridTime stamp, RunningDigest history) {
        Attempt attempt = finish.attempt();
        Optional<StagedPart> large = staged.of(attempt);
        if (large.isPresent() && StagedSteps.commits(large.get(), finish))
            return stagedSteps.finish(large.get(), finish, stamp, history);
        large.ifPresent(stagedSteps::drop);
        voter.finish(attempt, finish.commitTime());
        List<PreparedPart> parts = prepared.of(attempt);
        if (finish.commitTime().isEmpty()) {
            parts.forEach(prepared::remove);
            if (!startsInFuture(attempt, stamp)) abort(attempt, ABORTED_ELSEWHERE, stamp);
            return Result.WRITTEN;
        }
        if (parts.isEmpty()) return Result.WRITTEN;
        HybridTime time = finish.commitTime().get();
        if (!finish.briefOutcome() || !outcomes.recordBriefly(attempt, time, stamp))
            outcomes.record(attempt, new TransactionResult.Committed(time, List.of()), stamp);
        KvStateMachine.write(parts.getFirst().rows().writes(), rows.writes(time, history));
        prepared.remove(parts.getFirst());
        return parts.size() > 1 ? PREPARED : Result.WRITTEN;
    }

    private Optional<TransactionResult> changedRead(TransactionCommand step) {
        ReadWriteSet set = step.rows();
        if (set.keyReads().isEmpty() && set.pageReads().isEmpty()) return Optional.empty();
        return rows.readerAt(HybridTime.MAX)
                .firstChange(set.keyReads(), set.pageReads())
                .map(what ->
                        new TransactionResult.Aborted(
                                ErrorCode.TRANSACTION_CONFLICT,
                                what
                                        + " changed after the transaction read it; run the transaction again"));
    }

    private Optional<TransactionResult> conflict(
            TransactionCommand step, Attempt attempt, boolean mayHoldParts) {
        if (prepared.isEmpty()) return Optional.empty();
        Optional<TransactionResult> reserved =
                staged.isEmpty() ? Optional.empty() : staged.lookups().conflict(step, attempt);
        if (reserved.isPresent()) return reserved;
        NavigableSet<Attempt> others = prepared.conflictsWith(step);
        others.remove(attempt);
        if (others.isEmpty()) return Optional.empty();
        TransactionId oldest = others.first().transaction();
        if (mayHoldParts && oldest.isOlderThan(attempt.transaction()))
            return Optional.of(
                    new TransactionResult.Aborted(
                            ErrorCode.ROW_LOCKED,
                            "the older transaction "
                                    + oldest
                                    + " is committing the same rows; retry"));
        return Optional.of(new TransactionResult.Blocked(others.first()));
    }

    void drainTo(KvBatch batch, ClusterVersion version) {
        prepared.drainTo(batch);
        staged.drainTo(batch);
        votes.drainTo(batch);
        outcomes.drainTo(batch, version);
    }

    void written() {
        outcomes.written();
        staged.written();
    }
}
