package io.capstan.sqlstore;

import io.capstan.client.FinishedRequest;
import io.capstan.client.ReadOptions;
import io.capstan.client.Requests;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvReplicaReads;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.ReadLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the newest rows of replicas, and compares the positions of their answers.
final class ClusterReplicaReads implements KvReplicaReads {
    /// The most reads of one call that are in progress at once; the others follow.
    private static final int MAX_CONCURRENT_READS = 256;

    private final Keyspaces keyspaces;
    private final LevelReads reads;
    private final Duration deadline;
    private final Map<ShardId, Position> ofRows = new TreeMap<>();
    private final Map<ShardId, Position> latest = new TreeMap<>();

    /// Where the pages of [#scanAsOfWrite] came from. A later deletion leaves no row that would
    /// reveal it, so only pages from one position of one shard are sure to fit together.
    private final Set<Map.Entry<ShardId, Position>> scanned = new LinkedHashSet<>();

    ClusterReplicaReads(Keyspaces keyspaces, LevelReads reads, Duration deadline) {
        this.keyspaces = keyspaces;
        this.reads = reads;
        this.deadline = deadline;
    }

    @Override
    public List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys, ReadLevel level) {
        return get(
                keys,
                key -> start(keyspace, Requests.get(key), level),
                read -> finishUnchanged(read, level));
    }

    @Override
    public List<@Nullable Bytes> getEach(String keyspace, List<Bytes> keys, long unixMillis) {
        ReadLevel level = boundedSince(unixMillis);
        return get(
                keys,
                key ->
                        startAfter(
                                keyspace,
                                Requests.get(key),
                                level,
                                HybridTime.ofMillis(unixMillis)),
                read -> finish(read, level));
    }

    @Override
    public KvPage scanAsOfWrite(KvScan scan, Bytes key) {
        ReadLevel any = ReadLevel.of(Consistency.EVENTUAL);
        HybridTime written =
                newestWrite(finishUnchanged(start(scan.keyspace(), Requests.get(key), any), any));
        ReadLevel level = boundedSince(written.millis() + 1);
        Outcome.Done answer =
                finish(startAfter(scan.keyspace(), LevelReads.query(scan), level, written), level);
        positionsOf(answer).forEach((shard, at) -> scanned.add(Map.entry(shard, at.position())));
        if (scanned.size() > 1 || newestWrite(answer).isAfter(written)) throw changed();
        return LevelReads.page(scan, answer);
    }

    private static HybridTime newestWrite(Outcome.Done answer) {
        return ((Result.Rows) answer.result())
                .rows().stream().map(Row::version).reduce(HybridTime.ZERO, HybridTime::max);
    }

    private ReadLevel boundedSince(long unixMillis) {
        long ageMillis = reads.client().runtime().wallMillis() - unixMillis;
        long bound = Math.clamp(ageMillis, 0, Consistency.Bounded.MAX_STALENESS.toMillis() - 1);
        return ReadLevel.of(new Consistency.Bounded(Duration.ofMillis(bound)));
    }

    /// Reads at replicas that have all commits until `time`, as those at `level` do.
    private CompletionStage<FinishedRequest> startAfter(
            String keyspace, Query query, ReadLevel level, HybridTime time) {
        Table table = keyspaces.call(() -> keyspaces.table(keyspace));
        Supplier<CompletionStage<FinishedRequest>> bounded =
                () -> reads.start(table, query, level, deadline);
        // Without a leader, a bounded read may fail only at its deadline.
        if (keyspaces.watches.isSilent(Keyspaces.mainOf(keyspace)))
            return proveByLog(table, query, time, bounded);
        return bounded.get()
                .exceptionallyCompose(failure ->
                        proveByLog(
                                table, query, time, () -> CompletableFuture.failedFuture(failure)));
    }

    /// A replica that has restarted without a leader has no closed timestamp, but its last entry
    /// may be late enough. The second read waits for the writes that were prepared by then.
    private CompletionStage<FinishedRequest> proveByLog(
            Table table,
            Query query,
            HybridTime time,
            Supplier<CompletionStage<FinishedRequest>> otherwise) {
        return reads.start(table, query, ReadLevel.of(Consistency.EVENTUAL), deadline)
                .thenCompose(first -> {
                    SessionToken token = SessionToken.NONE;
                    for (var each : positionsOf((Outcome.Done) first.outcome()).entrySet()) {
                        ReadPosition reached = each.getValue();
                        if (time.isAfter(reached.time())) return otherwise.get();
                        token = token.advance(each.getKey(), reached, reached.time());
                    }
                    return table.sendWithToken(
                            query,
                            ReadOptions.at(Consistency.MONOTONIC_READS).withDeadline(deadline),
                            token);
                });
    }

    /// One page of a scan can come from several shards.
    private static Map<ShardId, ReadPosition> positionsOf(Outcome.Done answer) {
        Map<ShardId, ReadPosition> positions = new TreeMap<>();
        if (answer.result() instanceof Result.Rows rows) positions.putAll(rows.earlierPositions());
        positions.put(answer.shard(), answer.position());
        return positions;
    }

    private Outcome.Done finish(CompletionStage<FinishedRequest> read, ReadLevel level) {
        return keyspaces.call(() -> LevelReads.finish(StepWaiter.join(read), level));
    }

    /// One request for each key, because one for several shards would need a snapshot.
    private List<@Nullable Bytes> get(
            List<Bytes> keys,
            Function<Bytes, CompletionStage<FinishedRequest>> start,
            Function<CompletionStage<FinishedRequest>, Outcome.Done> finish) {
        List<@Nullable Bytes> values = new ArrayList<>();
        while (values.size() < keys.size()) {
            List<CompletionStage<FinishedRequest>> started =
                    keys.subList(values.size(), keys.size()).stream()
                            .limit(MAX_CONCURRENT_READS)
                            .map(start)
                            .toList();
            for (var read : started) values.add(LevelReads.value(finish.apply(read)));
        }
        return values;
    }

    @Override
    public KvPage scan(KvScan scan, ReadLevel level) {
        return LevelReads.page(
                scan,
                finishUnchanged(start(scan.keyspace(), LevelReads.query(scan), level), level));
    }

    @Override
    public @Nullable Bytes getInOrder(String keyspace, Bytes key, ReadLevel level) {
        return LevelReads.value(finishInOrder(start(keyspace, Requests.get(key), level), level));
    }

    @Override
    public int shards() {
        return latest.size();
    }

    private CompletionStage<FinishedRequest> start(String keyspace, Query query, ReadLevel level) {
        return keyspaces.call(() -> reads.start(keyspaces.table(keyspace), query, level, deadline));
    }

    private Outcome.Done finishUnchanged(CompletionStage<FinishedRequest> read, ReadLevel level) {
        Outcome.Done answer = finishInOrder(read, level);
        requireUnchanged(answer.shard(), answer.position());
        if (answer.result() instanceof Result.Rows rows)
            rows.earlierPositions().forEach(this::requireUnchanged);
        return answer;
    }

    private void requireUnchanged(ShardId shard, ReadPosition reached) {
        latest.putIfAbsent(shard, reached.position());
        if (!ofRows.computeIfAbsent(shard, _ -> reached.position()).equals(reached.position()))
            throw changed();
    }

    private Outcome.Done finishInOrder(CompletionStage<FinishedRequest> read, ReadLevel level) {
        Outcome.Done answer = finish(read, level);
        Position reached = answer.position().position();
        if (!reached.equals(latest.merge(answer.shard(), reached, Position::max))) throw changed();
        return answer;
    }

    private static KvException changed() {
        return new KvException(
                KvException.Kind.SERIALIZATION,
                "rows changed while they were read without a majority; run the transaction again");
    }
}
