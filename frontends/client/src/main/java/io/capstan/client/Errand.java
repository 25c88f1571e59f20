package io.capstan.client;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.quorum.Replies;
import io.capstan.core.request.Ask;
import io.capstan.core.trace.TraceContext;
import java.time.Duration;
import java.util.List;

/// The name that [ClientRequest] had at first; programs that use it go on working.
///
/// @deprecated use [ClientRequest]
@Deprecated
public record Errand(
        TableId table,
        ShardId shard,
        List<Consistency> levels,
        Replies replies,
        Ask ask,
        TraceContext trace,
        Duration deadline) {
    public Errand {
        levels = List.copyOf(levels);
    }

    public Errand(
            TableId table,
            ShardId shard,
            List<Consistency> levels,
            Ask ask,
            TraceContext trace,
            Duration deadline) {
        this(table, shard, levels, ReplicaCount.AS_TABLE, ask, trace, deadline);
    }

    /// The same under its present name.
    public ClientRequest toClientRequest() {
        return new ClientRequest(
                table, shard, levels, replies.toReplicaCount(), ask.toOperation(), trace, deadline);
    }
}
