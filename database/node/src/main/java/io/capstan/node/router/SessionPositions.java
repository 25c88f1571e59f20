package io.capstan.node.router;

import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.node.catalog.Catalog;
import java.util.Map;
import java.util.TreeMap;

/// Decides whether the position that a session has in a shard still proves its level there.
///
/// A position proves only what the session did in that shard. Example: shard L splits, and the
/// session writes `k` in the new shard R. A node with an old catalog sends the read of `k` to a
/// replica of L that has not applied the split. That replica has passed the session's position in
/// L, and has an old `k`. The same happens the other way round, to a former replica of a shard that
/// was merged.
///
/// So the position is left out if the session was later in a shard whose bounds this catalog does
/// not have ([BoundsVersion]). Then the replica must prove the token's time, which holds for all
/// shards.
public final class SessionPositions {
    private SessionPositions() {}

    /// The request with the token that a replica of `shard` may rely on.
    static Request forShard(Request request, ShardId shard, Catalog catalog) {
        SessionToken token = request.token();
        ReadPosition own = isSessionRead(request) ? token.positions().get(shard) : null;
        if (own == null || !(own.position() instanceof Position.LogIndex)) return request;
        if (!mayHaveMoved(token, shard, own.time(), catalog)) return request;

        TreeMap<ShardId, ReadPosition> positions = new TreeMap<>(token.positions());
        positions.remove(shard);
        return request.withToken(new SessionToken(token.latestTime(), token.dropped(), positions));
    }

    public static boolean isSessionRead(Request request) {
        return request.operation() instanceof Query
                && switch (request.level()) {
                    case Consistency.Causal _,
                            Consistency.ReadYourWrites _,
                            Consistency.MonotonicReads _ ->
                            true;
                    case Consistency.Linearizable _,
                            Consistency.Bounded _,
                            Consistency.Eventual _ ->
                            false;
                };
    }

    /// Whether the session may have used rows of `shard` elsewhere since this time. Of a position
    /// that the token had no room for, nothing is known.
    private static boolean mayHaveMoved(
            SessionToken token, ShardId shard, HybridTime since, Catalog catalog) {
        if (shard.equals(ShardId.SYSTEM)) return false;
        if (token.dropped().isAfter(HybridTime.ZERO) && !since.isAfter(token.dropped()))
            return true;
        for (Map.Entry<ShardId, ReadPosition> other : token.positions().entrySet()) {
            long version = BoundsVersion.of(other.getValue());
            if (version > 0
                    && !other.getKey().equals(shard)
                    && !since.isAfter(other.getValue().time())
                    && !isKnown(other.getKey(), version, catalog)) return true;
        }
        return false;
    }

    /// [ShardId#NONE] stands for the shards of a batch that was written in several.
    private static boolean isKnown(ShardId shard, long version, Catalog catalog) {
        return !shard.isNone()
                && catalog.shard(shard)
                        .map(live -> BoundsVersion.of(live) >= version)
                        .orElseGet(() -> catalog.isDropped(catalog.successor(shard)));
    }
}
