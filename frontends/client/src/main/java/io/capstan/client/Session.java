package io.capstan.client;

import io.capstan.core.Internal;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// What a session has seen so far, as the token that its next requests carry. It only grows, unless
/// it is told to [forget][#forget].
public final class Session {
    /// How far one node's time can be ahead of another's last answer: a wall clock is off by at
    /// most ten seconds (`clock.max_error`), so two clocks differ by at most twenty; the rest is
    /// the time since the answer.
    static final Duration MAX_AHEAD = Duration.ofSeconds(30);

    /// With more tables, a time stands in for the positions in all of them.
    private static final int MAX_TABLES = 1_024;

    /// Its position tells a replica that the session may know other shards.
    private static final SessionToken UNUSED_TABLE =
            SessionToken.NONE.advance(
                    ShardId.SYSTEM, ReadPosition.atIndex(0, HybridTime.ZERO), HybridTime.ZERO);

    /// No real token has a position in this shard.
    private static final SessionToken OF_ITS_TABLE =
            SessionToken.NONE.advance(
                    new ShardId(Long.MAX_VALUE),
                    ReadPosition.atIndex(0, HybridTime.ZERO),
                    HybridTime.ZERO);

    /// One thread at a time changes it, and all loops of a node read it.
    private volatile SessionToken token = SessionToken.NONE;

    /// A session soon has more shards than a token. So it also keeps the positions that name events
    /// by table: all that are later than `untracked`.
    private final SortedMap<TableId, SessionToken> byTable = new TreeMap<>();

    private HybridTime untracked = HybridTime.ZERO;

    @Nullable SessionToken substitute;
    boolean waitsForAbsentNodes = true;

    Session() {}

    @Internal
    public void stopWaitingForAbsentNodes() {
        waitsForAbsentNodes = false;
    }

    /// Lets the request that `submit` starts carry `other` instead. The session learns only from
    /// its answer.
    @Internal
    public long submitWith(SessionToken other, LongSupplier submit) {
        substitute = other;
        try {
            return submit.getAsLong();
        } finally {
            substitute = null;
        }
    }

    public SessionToken token() {
        return token;
    }

    /// The token for a table whose positions name events. The time of dropped positions would need
    /// all replicas for its proof, and would not show a loss.
    @Internal
    public SessionToken tokenFor(TableId table) {
        if (!token.dropped().isAfter(untracked)) return token;
        SessionToken own = byTable.getOrDefault(table, UNUSED_TABLE).coveringAll(untracked);
        return new SessionToken(
                HybridTime.max(token.seen(), own.seen()), own.dropped(), own.positions());
    }

    /// As the token of a request, it stands for [#tokenFor] its table when it is sent.
    @Internal
    public static SessionToken ofItsTable() {
        return OF_ITS_TABLE;
    }

    SessionToken tokenOf(PendingRequest pending) {
        SessionToken own = pending.token;
        if (own == null) return token;
        return own.equals(OF_ITS_TABLE) ? tokenFor(pending.request.table()) : own;
    }

    /// Adds what another session has seen, so that this one never reads anything older.
    public void merge(SessionToken other) {
        token = token.merge(other);
        untracked = HybridTime.max(untracked, other.latestTime());
    }

    @Internal
    public void forget(UnaryOperator<SessionToken> forgetting) {
        token = forgetting.apply(token);
        byTable.replaceAll((table, own) -> forgetting.apply(own));
    }

    /// Gives up the positions in these shards, after their writes have been reported as lost. Their
    /// time stays, so reads still include whatever has survived.
    @Internal
    public static SessionToken without(
            SessionToken token, Collection<ShardId> shards, boolean withCausalPast) {
        SortedMap<ShardId, ReadPosition> kept = new TreeMap<>();
        HybridTime gone = HybridTime.ZERO;
        for (Map.Entry<ShardId, ReadPosition> each : token.positions().entrySet()) {
            ReadPosition at = each.getValue();
            if (at.position() instanceof Position.CausalPast)
                kept.put(each.getKey(), withCausalPast ? at.asTimeOnly() : at);
            else if (shards.contains(each.getKey())) gone = HybridTime.max(gone, at.time());
            else kept.put(each.getKey(), at);
        }
        return new SessionToken(token.seen(), token.dropped(), kept).coveringAll(gone);
    }

    /// @deprecated use [#merge]
    @Deprecated
    public void join(SessionToken other) {
        merge(other);
    }

    /// Adds what another session has seen, or returns why that is impossible.
    ///
    /// `ours`, `now`: this session's cluster, and the newest time that its nodes have reported. A
    /// token that is further ahead than they can be is forged: if the session sent that time on,
    /// the nodes would refuse all its requests.
    Optional<Refusal> merge(SessionTokenText.ClusterToken token, ClusterId ours, HybridTime now) {
        SessionToken theirs = token.token();
        if (theirs.isNone()) return Optional.empty();
        if (!token.cluster().equals(ours))
            return refusal(
                    "the session token belongs to cluster "
                            + token.cluster()
                            + ", but this session is connected to "
                            + ours
                            + "; use a token from this cluster");
        if (theirs.latestTime().millis() > now.millis() + MAX_AHEAD.toMillis())
            return refusal(
                    "the session token is "
                            + (theirs.latestTime().millis() - now.millis())
                            + " ms ahead of the cluster's clocks; it does not come from this"
                            + " cluster");
        merge(theirs);
        return Optional.empty();
    }

    private static Optional<Refusal> refusal(String message) {
        return Optional.of(new Refusal(ErrorCode.MALFORMED, message));
    }

    /// The client reads policy changes by itself. The program has not seen them, and its causal
    /// reads must not wait for their time.
    static boolean ignores(ClientRequest request) {
        return request.ask() instanceof Query.Scan scan
                && request.table().equals(TableId.SYSTEM)
                && scan.from().equals(CatalogKeys.POLICY_CHANGES);
    }

    void observe(Outcome.Done done, HybridTime told) {
        token = after(token, done, told);
        if (namesEvents(done)) untracked = HybridTime.max(untracked, token.seen());
    }

    void observe(TableId table, Outcome.Done done, HybridTime told) {
        if (!namesEvents(done)) {
            observe(done, told);
            return;
        }
        if (byTable.size() >= MAX_TABLES) {
            byTable.clear();
            untracked = token.latestTime();
        }
        token = after(token, done, told);
        byTable.put(table, after(byTable.getOrDefault(table, UNUSED_TABLE), done, told));
    }

    private static boolean namesEvents(Outcome.Done done) {
        return done.position().position() instanceof Position.SeenEvents;
    }

    /// `told`: the time of the node that brought the answer. Where a scan has named as many shards
    /// as an answer has room for, it may have read more, and that time stands in for their
    /// positions.
    private static SessionToken after(SessionToken before, Outcome.Done done, HybridTime told) {
        SessionToken token = before;
        if (done.result() instanceof Result.Rows rows) {
            for (var each : rows.earlierPositions().entrySet())
                token = token.advance(each.getKey(), each.getValue(), HybridTime.ZERO);
            if (rows.earlierPositions().size() >= SessionToken.MAX_POSITIONS)
                token = token.coveringAll(told);
        }
        for (TransactionResult.ShardPosition other : otherPositions(done.result()))
            if (!other.shard().equals(done.shard()) || !other.position().equals(done.position()))
                token = token.advance(other.shard(), other.position(), HybridTime.ZERO);
        return token.advance(done.shard(), done.position(), done.stamp());
    }

    /// The latest time that a session would learn from the answer.
    static HybridTime latestTimeIn(Outcome.Done done) {
        HybridTime latest = HybridTime.max(done.stamp(), done.position().time());
        if (done.result() instanceof Result.Rows rows)
            for (ReadPosition earlier : rows.earlierPositions().values())
                latest = HybridTime.max(latest, earlier.time());
        for (TransactionResult.ShardPosition other : otherPositions(done.result()))
            latest = HybridTime.max(latest, other.position().time());
        return latest;
    }

    private static List<TransactionResult.ShardPosition> otherPositions(Result result) {
        if (result instanceof TransactionResult.Committed committed) return committed.positions();
        if (result instanceof TransactionResult.Prepared prepared) return prepared.positions();
        return result instanceof TransactionResult.RowsRead read ? read.positions() : List.of();
    }
}
