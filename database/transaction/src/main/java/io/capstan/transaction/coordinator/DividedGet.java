package io.capstan.transaction.coordinator;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// A plain read of keys that a split has put into several shards. It returns them as of one time.
///
/// The first round reads the newest rows of each shard, and so finds a time that is after every
/// acknowledged write of the keys. The second round reads all shards as of that time.
final class DividedGet {
    private final ShardCalls calls;
    private final Request request;
    private final List<Bytes> keys;
    private final NavigableMap<ShardId, RowsToRead> byShard;
    private final Consumer<NodeOutcome> then;

    /// `then` gets what one shard would answer, or a refusal.
    DividedGet(
            ShardCalls calls,
            TableShards shards,
            Request request,
            List<Bytes> keys,
            Consumer<NodeOutcome> then) {
        this.calls = calls;
        this.request = request;
        this.keys = keys;
        this.then = then;
        byShard = shards.divide(new RowsToRead.Keys(keys.stream().distinct().toList()));
    }

    void start() {
        readAll(
                ReadTime.atLeast(HybridTime.max(calls.now().hybrid(), request.token().seen())),
                newest -> {
                    if (newest.size() == 1) answer(newest);
                    else readAll(ReadTime.exactly(latestStamp(newest)), this::answer);
                });
    }

    private static HybridTime latestStamp(List<Outcome.Done> answers) {
        return answers.stream().map(Outcome.Done::stamp).reduce(HybridTime.ZERO, HybridTime::max);
    }

    private void readAll(ReadTime time, Consumer<List<Outcome.Done>> whenAll) {
        List<NodeOutcome> outcomes = new ArrayList<>();
        Consumer<NodeOutcome> collect =
                outcome -> {
                    outcomes.add(outcome);
                    if (outcomes.size() < byShard.size()) return;
                    outcomes.stream()
                            .filter(each -> !(each instanceof Outcome.Done))
                            .findFirst()
                            .ifPresentOrElse(
                                    then,
                                    () ->
                                            whenAll.accept(
                                                    outcomes.stream()
                                                            .map(Outcome.Done.class::cast)
                                                            .toList()));
                };
        byShard.forEach((shard, its) -> calls.readFor(request, shard, its, time, collect));
    }

    /// The stamp of the outcome is the time of the read.
    private void answer(List<Outcome.Done> answers) {
        Map<Bytes, Row> found = new TreeMap<>();
        Set<Bytes> unread = new TreeSet<>();
        TreeMap<ShardId, ReadPosition> positions = new TreeMap<>();
        for (Outcome.Done each : answers) {
            TransactionResult.RowsRead read = (TransactionResult.RowsRead) each.result();
            read.rows().forEach(row -> found.put(row.key(), row));
            unread.addAll(read.unread());
            positions.put(each.shard(), each.position());
            if (positions.size() > SessionToken.MAX_POSITIONS) positions.pollFirstEntry();
        }
        Outcome.Done last = answers.getLast();
        then.accept(
                new Outcome.Done(
                        inOrder(found, unread, positions),
                        last.shard(),
                        last.position(),
                        latestStamp(answers)));
    }

    private Result.Rows inOrder(
            Map<Bytes, Row> found, Set<Bytes> unread, SortedMap<ShardId, ReadPosition> positions) {
        List<Row> rows = new ArrayList<>();
        long bytes = 0;
        for (Bytes key : keys) {
            Row row = found.get(key);
            if (bytes >= Query.MAX_BYTES || unread.contains(key))
                return new Result.Rows(rows, key, positions);
            if (row == null) continue;
            rows.add(row);
            bytes += row.key().length() + row.value().length();
        }
        return new Result.Rows(rows, Bytes.EMPTY, positions);
    }
}
