package io.capstan.sqlstore;

import io.capstan.client.FinishedRequest;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.store.KvDatabase.RowAtHand;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.ReadLevel;
import io.capstan.sql.store.ReadSession;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends reads outside snapshots with the level, the fallbacks and the token of their connection,
/// and gives it their receipts.
record LevelReads(CapstanClient client) {
    /// Half of it goes to the level before the fallback.
    private static final Duration TIME_PER_FALLBACK = Duration.ofSeconds(3);

    /// No replica's clock is so far ahead.
    private static final long BEYOND_ALL_CLOCKS_MILLIS = 30_000;

    /// An empty token would stand for that of the node's session.
    private static final SessionToken NOTHING_SEEN =
            SessionToken.NONE.advance(
                    ShardId.SYSTEM, ReadPosition.atIndex(0, HybridTime.ZERO), HybridTime.ZERO);

    /// The level for the rows that a write depends on. Where a failover can lose writes, a session
    /// level reports that, and [#token] sends it to the primary.
    static ReadLevel newest(TablePolicy policy, ReadLevel level) {
        if (policy.has(Trait.LINEARIZABLE))
            return level.at(LevelChoice.of(Consistency.LINEARIZABLE));
        if (!policy.has(Trait.LOSSY_FAILOVER)) return level;
        return level.at(
                LevelChoice.of(
                        LostWrites.areReportedAt(policy.consistency())
                                ? Consistency.CAUSAL
                                : new Consistency.Bounded(Duration.ZERO)));
    }

    CompletionStage<Outcome.Done> read(Table table, Query query, ReadLevel level) {
        int fallbacks = level.choice() == null ? 0 : level.choice().fallbacks().size();
        Consumer<ReadSession.Receipt> receiver = level.session().receiver();
        return start(
                        table,
                        query,
                        level,
                        fallbacks == 0
                                ? CapstanClient.DEFAULT_DEADLINE
                                : TIME_PER_FALLBACK.multipliedBy(fallbacks))
                .thenApply(result -> finish(result, receiver));
    }

    /// At a table's own `read_your_writes`, the writes of the node's other connections are only
    /// preferred. If absent nodes have them, the read includes the connection's own writes and its
    /// token, and its receipt says `eventual`.
    CompletionStage<Outcome.Done> readCells(
            Table table, Query query, ReadLevel level, NodeCells node) {
        if (level.choice() != null || !table.defaultLevel().equals(Consistency.READ_YOUR_WRITES))
            return read(table, query, level);
        Consumer<ReadSession.Receipt> receiver = level.session().receiver();
        SessionToken written = level.session().written();
        SessionToken carried = level.session().carried();
        Supplier<CompletionStage<Outcome.Done>> asConnection =
                () ->
                        table.sendWithToken(
                                        query,
                                        ReadOptions.DEFAULT,
                                        NOTHING_SEEN.merge(written).merge(carried))
                                .thenApply(result -> finishAsEventual(result, receiver));
        if (node.isSessionOutOfReach(table.id())) return asConnection.get();
        return read(table, query, level)
                .exceptionallyCompose(failure -> {
                    if (!needsAbsentNodes(failure)) return CompletableFuture.failedFuture(failure);
                    node.noteSessionOutOfReach(table.id());
                    return asConnection.get();
                });
    }

    private static boolean needsAbsentNodes(Throwable failure) {
        return failure.getCause() instanceof CapstanException known
                && known.is(ErrorCode.LEVEL_UNPROVEN)
                && known.refusal().map(Refusal::reason).orElse(null) == Refusal.Reason.NODES_ABSENT;
    }

    private static Outcome.Done finishAsEventual(
            FinishedRequest result, Consumer<ReadSession.Receipt> receiver) {
        return finish(
                result,
                receipt ->
                        receiver.accept(
                                new ReadSession.Receipt(
                                        Consistency.EVENTUAL, receipt.staleness())));
    }

    CompletionStage<FinishedRequest> start(
            Table table, Query query, ReadLevel level, Duration deadline) {
        LevelChoice choice = level.choice();
        return table.sendWithToken(
                query,
                (choice == null ? ReadOptions.DEFAULT : ReadOptions.at(choice))
                        .withDeadline(deadline),
                token(table, level));
    }

    /// No backup can prove a time in the future.
    private SessionToken token(Table table, ReadLevel level) {
        SessionToken carried = level.session().carried();
        boolean isLossy = table.policy().has(Trait.LOSSY_FAILOVER);
        boolean namesEvents =
                isLossy
                        || (!table.policy().has(Trait.ONE_ORDER)
                                && !LostWrites.hasCausalPast(table));
        if (!namesEvents) return carried.isNone() ? carried : carried.merge(client.sessionToken());
        SessionToken own = client.sessionTokenFor(table.id());
        SessionToken both = carried.isNone() ? own : carried.merge(own);
        return isLossy && level.isForWrite()
                ? both.coveringAll(
                        HybridTime.ofMillis(
                                client.runtime().wallMillis() + BEYOND_ALL_CLOCKS_MILLIS))
                : both;
    }

    static Outcome.Done finish(FinishedRequest result, ReadLevel level) {
        return finish(result, level.session()::answered);
    }

    private static Outcome.Done finish(
            FinishedRequest result, Consumer<ReadSession.Receipt> receiver) {
        var done = (Outcome.Done) result.outcome();
        receiver.accept(new ReadSession.Receipt(result.level(), done.evidence().staleness()));
        return done;
    }

    static Query query(KvScan scan) {
        return new Query.Scan(
                scan.from(), scan.to(), ScanConversions.limit(scan), ScanConversions.start(scan));
    }

    static @Nullable Bytes value(Outcome.Done answer) {
        List<Row> rows = rows(answer).rows();
        return rows.isEmpty() ? null : rows.getFirst().value();
    }

    static RowAtHand atHand(Outcome.Done answer, boolean isStale) {
        List<Row> rows = rows(answer).rows();
        return new RowAtHand(
                value(answer), rows.isEmpty() ? 0 : rows.getFirst().version().value(), isStale);
    }

    static KvPage page(KvScan scan, Outcome.Done answer) {
        return ScanConversions.of(scan, rows(answer).rows(), rows(answer).continuation());
    }

    private static Result.Rows rows(Outcome.Done answer) {
        if (answer.result() instanceof Result.Rows rows) return rows;
        throw new KvException(
                KvException.Kind.UNAVAILABLE, "a replica has answered " + answer.result());
    }
}
