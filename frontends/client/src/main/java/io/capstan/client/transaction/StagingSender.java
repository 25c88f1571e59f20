package io.capstan.client.transaction;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.Staging;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Moves a transaction's buffer to its shards when it has grown large, and commits such a
/// transaction. The shards check the reads as they do for a prepared part, and then reserve all the
/// rows. So the commit has nothing left to check.
///
/// Invariants
/// 1. There is only one attempt, because nothing here can be sent again later. After any failure
///    the transaction must end.
/// 2. The commit is sent only after every shard with a staged part has sealed it.
final class StagingSender {
    /// The most writes in one step. With their reads they take a replica some milliseconds.
    private static final int MAX_STEP_ROWS = 4_096;

    private final TransactionRequests requests;
    private final TransactionBuffer buffer;
    private final TransactionLocks locks;
    private final TransactionReads reads;
    private final int stepRows;

    /// Those with staged parts, the deciding one first.
    private final List<ShardId> shards = new ArrayList<>();

    private int steps;

    StagingSender(
            TransactionRequests requests,
            TransactionBuffer buffer,
            TransactionLocks locks,
            TransactionReads reads,
            int stepRows) {
        this.requests = requests;
        this.buffer = buffer;
        this.locks = locks;
        this.reads = reads;
        this.stepRows = Math.clamp(stepRows, 1, MAX_STEP_ROWS);
    }

    boolean hasStaged() {
        return !shards.isEmpty();
    }

    /// Stages the buffer, and after it the `hidden` writes to this table.
    Promise<Nothing> stage(TableBuffer table, List<Mutation> hidden) {
        StagingParts parts = emptyBuffer();
        if (!hidden.isEmpty()) parts.addHidden(table, hidden);
        return Promise.forEach(parts.take(false), this::send);
    }

    private StagingParts emptyBuffer() {
        buffer.requireAllReads();
        return new StagingParts(buffer, requests, stepRows, !hasStaged());
    }

    Promise<HybridTime> commit(CommitProtocol protocol) {
        if (protocol != CommitProtocol.TWO_PHASE)
            throw new TransactionFailure(
                    ErrorCode.MALFORMED,
                    "the transaction has staged its writes at the shards, which only commit=2pc can commit; it was rolled back. Choose the protocol before the first write");
        return Promise.forEach(emptyBuffer().take(true), this::send)
                .then(unused ->
                        step(List.of(), new Staging.Seal(buffer.numbers.undone(), stepRows)))
                .map(this::requireStaged)
                .then(unused -> requests.commit(request(List.of(), Optional.empty())))
                .map(this::committed);
    }

    private Promise<Nothing> send(StagingParts.Part part) {
        return readBlindlyWrittenRows(part)
                .then(unused -> {
                    ReadWriteSet rows = part.rows.build();
                    List<CommitRequest.TablePart> tables =
                            List.of(new CommitRequest.TablePart(part.table.table.id(), rows));
                    Staging add = new Staging.Add(part.numbers);
                    return Promise.repeat(() ->
                            step(tables, add)
                                    .then(result ->
                                            isLocked(result)
                                                    ? awaitLocks(part.table, rows)
                                                            .map(locked -> Optional.empty())
                                                    : Promise.of(
                                                            Optional.of(requireStaged(result)))));
                });
    }

    /// Of two concurrent writers only the first may commit, even if neither has read the row.
    private Promise<Nothing> readBlindlyWrittenRows(StagingParts.Part part) {
        if (requests.options.isolation() != Isolation.SNAPSHOT || !reads.hasSnapshot())
            return Promise.done();
        return reads.fetch(part.table, part.unread, Optional.empty())
                .map(unused -> {
                    for (Bytes key : part.unread)
                        part.rows.add(
                                new KeyRead(
                                        key,
                                        Objects.requireNonNull(part.table.versions.remove(key))));
                    buffer.emptied();
                    return Nothing.NOTHING;
                });
    }

    private static boolean isLocked(Result result) {
        return result instanceof TransactionResult.Aborted aborted
                && aborted.code() == ErrorCode.ROW_LOCKED;
    }

    private Promise<Nothing> awaitLocks(TableBuffer table, ReadWriteSet rows) {
        return requests.backOff(1)
                .then(unused ->
                        reads.reserve(
                                table.table, rows.writes().stream().map(Mutation::key).toList()));
    }

    private Promise<Result> step(List<CommitRequest.TablePart> tables, Staging staging) {
        if (locks.isReleased())
            throw new TransactionFailure(
                    ErrorCode.TRANSACTION_ENDED,
                    "the transaction was rolled back; begin a new one");
        return requests.commit(request(tables, Optional.of(staging)))
                .map(outcome -> {
                    if (outcome instanceof Outcome.Unknown unknown)
                        throw new TransactionFailure(
                                ErrorCode.COMMIT_INTERRUPTED,
                                "the writes of the transaction could not be staged: "
                                        + unknown.reason());
                    return reads.done(outcome).result();
                });
    }

    private CommitRequest request(List<CommitRequest.TablePart> tables, Optional<Staging> staging) {
        boolean onlyNamesDecider = !tables.isEmpty() && hasStaged();
        return new CommitRequest(
                requests.attempt(),
                steps++,
                staging.isEmpty(),
                tables,
                onlyNamesDecider ? shards.subList(0, 1) : shards,
                reads.latestRead(),
                reads.usesCommitWait(),
                CommitProtocol.TWO_PHASE,
                staging);
    }

    private Nothing requireStaged(Result result) {
        if (result instanceof TransactionResult.Aborted aborted)
            throw new TransactionFailure(aborted.asRefusal());
        for (TransactionResult.ShardPosition each :
                ((TransactionResult.Prepared) result).positions()) {
            if (!shards.contains(each.shard())) shards.add(each.shard());
            locks.renewIn(each.shard());
        }
        return Nothing.NOTHING;
    }

    private HybridTime committed(NodeOutcome outcome) {
        if (outcome instanceof Outcome.Unknown unknown)
            throw CommitSender.unknownCommit(requests.attempt().transaction(), unknown);
        if (!(outcome instanceof Outcome.Done done)) throw new TransactionFailure(outcome);
        if (done.result() instanceof TransactionResult.Aborted aborted)
            throw new TransactionFailure(aborted.asRefusal());
        locks.release(shards);
        return ((TransactionResult.Committed) done.result()).time();
    }
}
