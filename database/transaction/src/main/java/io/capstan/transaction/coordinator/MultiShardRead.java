package io.capstan.transaction.coordinator;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.Stream;

/// One read of a transaction: chooses its time, asks the shards, and merges their answers.
///
/// Without locks it asks all shards at once, for the same time. With locks it asks one after the
/// other, and stops at the first that makes it wait.
///
/// Only the answer of a single shard keeps its extra, which belongs to that shard's time.
///
/// Invariants
/// 1. The client is answered once.
/// 2. A locking read has at most one request open, so it takes its locks in the order of the
///    shards.
final class MultiShardRead {
    private final ShardCalls calls;
    private final TableShards shards;
    private final Request request;
    private final TransactionQuery.Read read;
    private final NavigableMap<ShardId, RowsToRead> unasked;
    private final ReadTime time;
    private final List<Row> rows = new ArrayList<>();
    private final List<Bytes> unread = new ArrayList<>();
    private final List<Bytes> skipped = new ArrayList<>();
    private final List<TransactionResult.ShardPosition> positions = new ArrayList<>();
    private HybridTime newest = HybridTime.ZERO;

    private long bytes;
    private int unanswered;
    private boolean changed;
    private boolean isTableFresh;
    private boolean replied;

    MultiShardRead(
            ShardCalls calls,
            TableShards shards,
            Request request,
            TransactionQuery.Read read,
            boolean hasFreshSnapshots) {
        this.calls = calls;
        this.shards = shards;
        this.request = request;
        this.read = read;
        unasked = shards.divide(read.target());
        unanswered = unasked.size();
        time =
                ReadTimes.choose(
                        read, request.token(), calls.now(), unasked.size(), hasFreshSnapshots);
        // The shards of an earlier release cannot tell, so the client need not ask again.
        isTableFresh = !hasFreshSnapshots && read.time().checksFreshness();
    }

    void start() {
        if (unasked.isEmpty())
            reply(new Refusal(ErrorCode.MALFORMED, "the read has no key; name at least one"));
        else if (read.lock().isPresent()) askNext();
        else while (!unasked.isEmpty()) askNext();
    }

    private void askNext() {
        Invariant.check(
                read.lock().isEmpty() || unanswered == unasked.size(),
                "locking read %s asks two shards at once",
                request.id());
        Map.Entry<ShardId, RowsToRead> next = unasked.pollFirstEntry();
        calls.read(
                request,
                next.getKey(),
                new TransactionQuery.Read(
                        next.getValue(), time, read.lock(), read.staged(), read.extra()),
                this::answered);
    }

    private void answered(NodeOutcome outcome) {
        if (replied) return;
        if (!(outcome instanceof Outcome.Done done)) reply(outcome);
        else if (done.result() instanceof TransactionResult.RowsRead part) add(done, part);
        else if (done.result() instanceof TransactionResult.PartRead found
                && read.target() instanceof RowsToRead.Part asked)
            reply(done.withResult(found.withShardStarts(shards.boundsIn(asked))));
        else if (done.result() instanceof TransactionResult.LockPending pending) {
            List<ShardId> locked =
                    Stream.concat(
                                    positions.stream().map(TransactionResult.ShardPosition::shard),
                                    Stream.of(done.shard()))
                            .toList();
            reply(
                    done,
                    new TransactionResult.LockPending(pending.key(), pending.blockers(), locked));
        }
    }

    private void add(Outcome.Done done, TransactionResult.RowsRead part) {
        for (Row row : part.rows()) {
            if (bytes < Query.MAX_BYTES) rows.add(row);
            else unread.add(row.key());
            bytes += row.key().length() + row.value().length();
        }
        unread.addAll(part.unread());
        skipped.addAll(part.skipped());
        positions.addAll(part.positions());
        changed |= part.changed();
        isTableFresh |= part.isTableFresh();
        newest = HybridTime.max(newest, done.stamp());
        if (--unanswered == 0)
            reply(
                    done,
                    new TransactionResult.RowsRead(
                            rows,
                            part.page(),
                            unread,
                            skipped,
                            changed,
                            positions,
                            isTableFresh,
                            positions.size() == 1 ? part.extra() : Optional.empty()));
        else if (!unasked.isEmpty()) askNext();
    }

    private void reply(Outcome.Done last, Result result) {
        reply(new Outcome.Done(result, last.shard(), last.position(), newest));
    }

    private void reply(NodeOutcome outcome) {
        Invariant.check(!replied, "read %s is answered twice", request.id());
        replied = true;
        calls.reply(request, outcome);
    }
}
