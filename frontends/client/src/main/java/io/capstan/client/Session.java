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
import org.jspecify.annotations.Nullable;

/// What a session has seen so far, as the token that its next requests carry. It only grows, unless
/// it is told to [forget][#forget].
public final class Session {
    /// How far one node's time can be ahead of another's last answer: a wall clock is off by at
    /// most ten seconds (`clock.max_error`), so two clocks differ by at most twenty; the rest is
    /// the time since the answer.
    static final Duration MAX_AHEAD = Duration.ofSeconds(30);

    /// One thread at a time changes it, and all loops of a node read it.
    private volatile SessionToken token = SessionToken.NONE;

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

    /// Adds what another session has seen, so that this one never reads anything older.
    public void merge(SessionToken other) {
        token = token.merge(other);
    }

    /// Gives up the positions in these shards, after their writes have been reported as lost. Their
    /// time stays, so reads still include whatever has survived.
    @Internal
    public void forget(Collection<ShardId> shards, boolean withCausalPast) {
        SortedMap<ShardId, ReadPosition> kept = new TreeMap<>();
        HybridTime gone = HybridTime.ZERO;
        for (Map.Entry<ShardId, ReadPosition> each : token.positions().entrySet()) {
            ReadPosition at = each.getValue();
            if (at.position() instanceof Position.CausalPast)
                kept.put(each.getKey(), withCausalPast ? at.asTimeOnly() : at);
            else if (shards.contains(each.getKey())) gone = HybridTime.max(gone, at.time());
            else kept.put(each.getKey(), at);
        }
        token = new SessionToken(token.seen(), token.dropped(), kept).coveringAll(gone);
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

    /// `told`: the time of the node that brought the answer. Where a scan has named as many shards
    /// as an answer has room for, it may have read more, and that time stands in for their
    /// positions.
    void observe(Outcome.Done done, HybridTime told) {
        if (done.result() instanceof Result.Rows rows) {
            rows.earlierPositions()
                    .forEach((shard, reached) ->
                            token = token.advance(shard, reached, HybridTime.ZERO));
            if (rows.earlierPositions().size() >= SessionToken.MAX_POSITIONS)
                token = token.coveringAll(told);
        }
        for (TransactionResult.ShardPosition other : otherPositions(done.result()))
            if (!other.shard().equals(done.shard()) || !other.position().equals(done.position()))
                token = token.advance(other.shard(), other.position(), HybridTime.ZERO);
        token = token.advance(done.shard(), done.position(), done.stamp());
    }

    private static List<TransactionResult.ShardPosition> otherPositions(Result result) {
        if (result instanceof TransactionResult.Committed committed) return committed.positions();
        if (result instanceof TransactionResult.Prepared prepared) return prepared.positions();
        return result instanceof TransactionResult.RowsRead read ? read.positions() : List.of();
    }
}
