package io.capstan.client.net;

import io.capstan.client.Audit;
import io.capstan.core.id.NodeId;
import io.capstan.core.shard.ShardDescriptor;
import java.util.function.Function;

/// The name that [ReplicaComparison] had at first; programs that use it go on working.
///
/// @deprecated use [ReplicaComparison]
@Deprecated
public final class Comparison {
    private Comparison() {}

    public static Audit.Verdict of(
            CapstanClient client, ShardDescriptor shard, Function<NodeId, String> names) {
        return Audit.of(ReplicaComparison.compare(client, shard, names));
    }
}
