package io.capstan.transaction.coordinator;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.KeyRead;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Carries out a plain write whose keys a split has put into several shards, as a transaction.
///
/// It reads the rows of the conditions, evaluates them, and commits the writes if the rows are
/// still the same. A condition that fails is committed too, without writes: otherwise another copy
/// of the request could still succeed after the client has heard of the failure.
///
/// The client gets only answers and errors that it knows from plain writes. If the attempt is
/// aborted, it sends the request again.
///
/// Invariant: every attempt for a request has the same [DecidingKey], whose shard keeps the dedup
/// record.
final class DividedBatch {
    /// Commits rows of the request's table for the batch.
    interface Committer {
        void commit(ReadWriteSet rows, TransactionCommand.Batch batch, Consumer<NodeOutcome> then);
    }

    private final ShardCalls calls;
    private final ShardDirectory directory;
    private final Committer committer;
    private final Request request;
    private final Command command;
    private final List<Condition> conditions;
    private final List<Bytes> keysToRead;
    private final Map<Bytes, Row> rows = new TreeMap<>();

    DividedBatch(
            ShardCalls calls,
            ShardDirectory directory,
            Committer committer,
            Request request,
            Command command) {
        this.calls = calls;
        this.directory = directory;
        this.committer = committer;
        this.request = request;
        this.command = command;
        conditions =
                command instanceof Command.ConditionalWrite write ? write.conditions() : List.of();
        // The key of the first write decides, also if a condition fails and nothing is written.
        Stream<Bytes> deciding = command.writes().stream().limit(1).map(Mutation::key);
        keysToRead =
                conditions.isEmpty()
                        ? List.of()
                        : Stream.concat(deciding, conditions.stream().map(Condition::key))
                                .distinct()
                                .toList();
    }

    void start() {
        readFrom(0);
    }

    private void readFrom(int first) {
        if (!directory.hasAllShards(request.table()))
            calls.reply(
                    request,
                    new Refusal(
                            ErrorCode.SHARD_MOVED, "the shards of the table have changed; retry"));
        else if (first == keysToRead.size()) commit();
        else
            new DividedGet(
                            calls,
                            new TableShards(directory, request.table()),
                            request,
                            keysToRead.subList(first, keysToRead.size()),
                            this::read)
                    .start();
    }

    private void read(NodeOutcome outcome) {
        if (!(ShardCalls.resultOf(outcome) instanceof Result.Rows found)) {
            calls.reply(request, plainFailure(outcome));
            return;
        }
        found.rows().forEach(row -> rows.put(row.key(), row));
        readFrom(
                found.continuation().isEmpty()
                        ? keysToRead.size()
                        : keysToRead.indexOf(found.continuation()));
    }

    private void commit() {
        Optional<Bytes> failedKey =
                conditions.stream()
                        .filter(each -> !each.holds(row(each.key())))
                        .findFirst()
                        .map(Condition::key);
        List<KeyRead> reads =
                keysToRead.stream()
                        .map(key ->
                                new KeyRead(
                                        key, row(key).map(Row::version).orElse(HybridTime.ZERO)))
                        .toList();
        TransactionCommand.Batch batch = new TransactionCommand.Batch(command.tag(), failedKey);
        committer.commit(
                new ReadWriteSet(
                        reads, List.of(), failedKey.isEmpty() ? command.writes() : List.of()),
                batch,
                outcome -> ended(outcome, batch));
    }

    private Optional<Row> row(Bytes key) {
        return Optional.ofNullable(rows.get(key));
    }

    private void ended(NodeOutcome outcome, TransactionCommand.Batch batch) {
        if (!(outcome instanceof Outcome.Done done)) calls.reply(request, plainFailure(outcome));
        else if (done.result() instanceof TransactionResult.Aborted aborted)
            calls.reply(request, plainFailure(aborted.asRefusal()));
        else if (done.result() instanceof TransactionResult.Committed) answer(batch.result(), done);
        else answer(done.result(), done);
    }

    /// The answer to a write has room for one position. That of "no shard", with a version that no
    /// catalog has, makes routers ignore the session's earlier positions.
    private void answer(Result result, Outcome.Done done) {
        Result shown =
                result instanceof Result.ConditionFailed failed
                        ? new Result.ConditionFailed(
                                failed.key(), row(failed.key()).stream().toList())
                        : result;
        ReadPosition position =
                BoundsVersion.mark(ReadPosition.atIndex(0, done.position().time()), 1);
        NodeOutcome answer =
                new Outcome.Done(shown, ShardId.NONE, position, done.stamp(), done.evidence());
        if (directory.hasCommitWait(request.table()))
            calls.replyWhenPast(request, done.stamp(), answer);
        else calls.reply(request, answer);
    }

    /// `CAP-1103` is what a plain write gets that meets a lock; all clients retry it.
    private static NodeOutcome plainFailure(NodeOutcome failure) {
        if (!(failure instanceof Refusal refused)) return failure;
        boolean isOfTransactions =
                refused.code() == ErrorCode.TRANSACTION_CONFLICT
                        || refused.code() == ErrorCode.ROW_LOCKED
                        || refused.code() == ErrorCode.TRANSACTION_ENDED
                        || refused.code() == ErrorCode.COMMIT_INTERRUPTED;
        return isOfTransactions
                ? new Refusal(
                        ErrorCode.OVERLOADED,
                        "the write uses several shards, and could not reserve its rows: "
                                + refused.message())
                : refused;
    }
}
