package io.capstan.replication.multiprimary;

import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.LatestWrites;
import java.util.Map;

/// What a session token means for a multi-primary table.
///
/// - `seen`: the writes that the session has made or read in such tables.
/// - `causal`: these, and all that they or anything else that it has read may depend on.
///
/// Other protocols do not record what a value depends on. Any write before its time may be a cause.
/// Older clients keep only times for these tables too, and may have dropped them.
record SessionPast(LatestWrites seen, LatestWrites causal) {
    static SessionPast of(SessionToken token) {
        LatestWrites seen = LatestWrites.NONE;
        LatestWrites inherited = LatestWrites.NONE;
        // A token that has only a time may stand for anything before it.
        HybridTime elsewhere = token.positions().isEmpty() ? token.seen() : token.dropped();
        boolean hasCausalPast = false;
        for (Map.Entry<ShardId, ReadPosition> each : token.positions().entrySet()) {
            if (each.getValue().position() instanceof Position.CausalPast past) {
                seen = seen.merge(past.seen());
                inherited = inherited.merge(past.inherited());
                hasCausalPast = true;
            } else if (each.getValue().position().equals(Position.CausalPast.STAND_IN)) {
                seen = seen.merge(LatestWrites.allUntil(each.getValue().time()));
            } else if (!each.getKey().equals(ShardId.SYSTEM)) {
                // Every client reads the catalog, and no program passes values through it.
                elsewhere = HybridTime.max(elsewhere, each.getValue().time());
            }
        }
        if (!hasCausalPast) seen = seen.merge(LatestWrites.allUntil(token.dropped()));
        return new SessionPast(seen, seen.merge(inherited).merge(LatestWrites.allUntil(elsewhere)));
    }
}
