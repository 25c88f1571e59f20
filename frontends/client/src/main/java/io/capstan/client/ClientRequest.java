package io.capstan.client;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.Operation;
import io.capstan.core.trace.TraceContext;
import java.time.Duration;
import java.util.List;

/// A request as the client program states it, before the session assigns a number.
///
/// - `shard`: [ShardId#NONE] asks the shard that owns the first key.
/// - `levels`: the requested level, then its fallbacks, from strong to weak; a command has one,
///   which has no meaning.
/// - `replicaCount`: how many replicas must answer, or hold a write, on tables that leave that to
///   the request.
/// - `deadline`: counted from submission; 1 ms to [io.capstan.core.request.RequestLimits#MAX_LIFE].
///
/// The values may be invalid; the session then refuses the request before it sends anything.
public record ClientRequest(
        TableId table,
        ShardId shard,
        List<Consistency> levels,
        ReplicaCount replicaCount,
        Operation ask,
        TraceContext trace,
        Duration deadline) {
    public ClientRequest {
        levels = List.copyOf(levels);
    }

    /// The same, with no more time than this.
    public ClientRequest within(Duration most) {
        return deadline.compareTo(most) <= 0
                ? this
                : new ClientRequest(table, shard, levels, replicaCount, ask, trace, most);
    }

    /// With the table's own number of replicas.
    public ClientRequest(
            TableId table,
            ShardId shard,
            List<Consistency> levels,
            Operation ask,
            TraceContext trace,
            Duration deadline) {
        this(table, shard, levels, ReplicaCount.AS_TABLE, ask, trace, deadline);
    }
}
