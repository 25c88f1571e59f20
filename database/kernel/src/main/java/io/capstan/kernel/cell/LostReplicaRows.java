package io.capstan.kernel.cell;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;

/// The rows of the system table that name the lost replicas of tables of cells. Any other replica
/// that has left a shard has handed over all its writes.
@Internal
public final class LostReplicaRows {
    public static final Bytes PREFIX = Bytes.utf8("lost_replica/");

    private LostReplicaRows() {}

    public static Bytes key(ShardId shard, ReplicaId replica) {
        return PREFIX.concat(Bytes.ofLong(shard.value())).concat(Bytes.ofLong(replica.value()));
    }
}
