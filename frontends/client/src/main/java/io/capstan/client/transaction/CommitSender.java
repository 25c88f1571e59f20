package io.capstan.client.transaction;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Sends the commit of one run of a transaction, part by part.
///
/// If an attempt is aborted although its reads may still be current, the next attempt sends the
/// same rows again; the program does not run again. Before that it queues for rows that others
/// hold.
///
/// Invariant: a new attempt starts only after a recorded abort.
final class CommitSender {
    /// A commit with more writes, keys and pages takes two phases. This limits its voters, each of
    /// which stores the list of all, and asks them all after a failure.
    private static final int MAX_VOTED_ROWS = 256;

    /// If the commit can be sent later than this after the start, its outcome is kept for hours.
    private static final Duration MAX_BRIEF_AGE = TransactionLimits.BRIEF_RETENTION.dividedBy(5);

    private final TransactionRequests requests;
    private final TransactionBuffer buffer;
    private final TransactionLocks locks;
    private final TransactionReads reads;
    private final CommitProtocol protocol;
    private final List<ShardId> shards = new ArrayList<>(1);
    private List<List<CommitRequest.TablePart>> parts = List.of();
    private HybridTime after = HybridTime.ZERO;
    private int nextPart;
    private int failures;
    private long giveUpNanos = Long.MAX_VALUE;

    CommitSender(
            TransactionRequests requests,
            TransactionBuffer buffer,
            TransactionLocks locks,
            TransactionReads reads,
            CommitProtocol protocol) {
        this.protocol = protocol;
        this.requests = requests;
        this.buffer = buffer;
        this.locks = locks;
        this.reads = reads;
    }

    /// Gives the commit timestamp; that of its snapshot for a transaction that needs no check.
    Promise<HybridTime> commit() {
        TransactionOptions options = requests.options;
        if (!buffer.writesOrLocks() && !(options.linearizable() && buffer.hasReads()))
            return endWithoutCheck();
        if (options.isolation() != Isolation.SNAPSHOT || !reads.hasSnapshot()) return send();
        return Promise.forEach(buffer.tables(), this::readBlindlyWrittenRows)
                .then(unused -> send());
    }

    private Promise<HybridTime> endWithoutCheck() {
        locks.release(List.of());
        if (!reads.usesCommitWait() || reads.latestRead().equals(HybridTime.ZERO))
            return Promise.of(reads.snapshot());
        // It may have read a commit that is still waiting, which a later reader must see too.
        parts = List.of(List.of());
        return Promise.repeat(this::sendPart);
    }

    /// Of two concurrent writers only the first may commit, even if neither has read the row.
    private Promise<LockedRows> readBlindlyWrittenRows(TableBuffer table) {
        return reads.fetch(
                table,
                table.writtenKeys().stream()
                        .filter(key ->
                                !table.versions.containsKey(key)
                                        && !table.uncheckedKeys.contains(key))
                        .toList(),
                Optional.empty());
    }

    private Promise<HybridTime> send() {
        buffer.requireAllReads();
        boolean checksAllReads = requests.checksAllReads();
        List<CommitRequest.TablePart> tables = new ArrayList<>();
        for (TableBuffer table : buffer.tables())
            tables.add(
                    new CommitRequest.TablePart(table.table.id(), table.toCommit(checksAllReads)));
        parts = PartSplitter.split(tables, requests.partRows);
        return Promise.repeat(this::sendPart);
    }

    private boolean isLastPart() {
        return nextPart == parts.size() - 1;
    }

    private Promise<Optional<HybridTime>> sendPart() {
        after = HybridTime.max(after, reads.latestRead());
        var commit =
                new CommitRequest(
                        requests.attempt(),
                        nextPart,
                        isLastPart(),
                        parts.get(nextPart),
                        shards,
                        after,
                        reads.usesCommitWait(),
                        protocol,
                        Optional.empty(),
                        buffer.clearsUntil,
                        CommitShortcuts.NONE,
                        requests.latestStep);
        return requests.commit(commit.with(shortcutsOf(commit))).then(this::answered);
    }

    private CommitShortcuts shortcutsOf(CommitRequest commit) {
        if (!commit.isWhole()) return CommitShortcuts.NONE;
        return new CommitShortcuts(
                requests.shortcuts.byVotes()
                        && commit.latestStep().isEmpty()
                        && commit.canCommitByVotes()
                        && isSmall(commit.tables().getFirst().rows()),
                requests.shortcuts.briefOutcome()
                        && requests.ageAfterRequest().compareTo(MAX_BRIEF_AGE) <= 0);
    }

    private static boolean isSmall(ReadWriteSet rows) {
        return rows.writes().size() + rows.keyReads().size() + rows.pageReads().size()
                <= MAX_VOTED_ROWS;
    }

    private Promise<Optional<HybridTime>> answered(NodeOutcome outcome) {
        if (!(outcome instanceof Outcome.Done done)) throw failure(outcome);
        if (done.result() instanceof TransactionResult.Aborted aborted)
            return prepareNextAttempt(aborted).map(unused -> Optional.empty());
        if (done.result() instanceof TransactionResult.Committed committed) {
            addShards(committed.positions());
            shards.add(done.shard());
            locks.release(shards);
            return Promise.of(Optional.of(committed.time()));
        }
        addShards(((TransactionResult.Prepared) done.result()).positions());
        after = HybridTime.max(after, done.stamp());
        nextPart++;
        // Until they vote, all shards of a three-phase commit decide for themselves.
        boolean allDecide = protocol == CommitProtocol.THREE_PHASE;
        if (nextPart == 1 || allDecide)
            locks.announceParts(allDecide ? shards : shards.subList(0, 1));
        return Promise.of(Optional.empty());
    }

    private void addShards(List<TransactionResult.ShardPosition> positions) {
        for (TransactionResult.ShardPosition each : positions)
            if (!shards.contains(each.shard())) shards.add(each.shard());
    }

    private TransactionFailure failure(NodeOutcome outcome) {
        if (!(outcome instanceof Outcome.Unknown unknown)) return new TransactionFailure(outcome);
        if (!isLastPart() || !buffer.writesOrLocks())
            return new TransactionFailure(
                    ErrorCode.COMMIT_INTERRUPTED,
                    "the transaction did not commit: " + unknown.reason());
        return unknownCommit(requests.attempt().transaction(), unknown);
    }

    static TransactionFailure unknownCommit(TransactionId id, Outcome.Unknown unknown) {
        return new TransactionFailure(
                new Outcome.Unknown(
                        unknown.reason()
                                + ". Find out whether it committed: capstan txn show "
                                + id));
    }

    /// Waits for locks until the transaction's deadline, for anything else as long as one request
    /// may.
    private Promise<Nothing> prepareNextAttempt(TransactionResult.Aborted aborted) {
        if (aborted.code() == ErrorCode.COMMIT_INTERRUPTED && requests.latestStep.isPresent())
            throw new TransactionFailure(
                    ErrorCode.TRANSACTION_CONFLICT,
                    "a row that the transaction read may have expired during its commit; run the transaction again");
        boolean isLocked = aborted.code() == ErrorCode.ROW_LOCKED;
        long now = requests.port.monotonicNanos();
        if (!isLocked)
            giveUpNanos = Math.min(giveUpNanos, now + requests.port.requestDeadline().toNanos());
        if (!isLocked && (aborted.code().retry() != ErrorCode.Retry.SAFE || now >= giveUpNanos))
            throw new TransactionFailure(aborted.asRefusal());
        // Overload is for the program to wait out: the session's budget does not cover attempts.
        if (aborted.asRefusal().retryAfter().isPresent())
            throw new TransactionFailure(aborted.asRefusal());
        requests.startNextAttempt();
        shards.clear();
        nextPart = 0;
        Promise<Nothing> pause = requests.backOff(failures++);
        return isLocked
                ? pause.then(unused ->
                        Promise.forEach(
                                buffer.tables(),
                                table ->
                                        reads.reserve(
                                                table.table,
                                                table.toCommit(false).writes().stream()
                                                        .map(Mutation::key)
                                                        .filter(key -> !table.needsLock(key))
                                                        .toList())))
                : pause;
    }
}
