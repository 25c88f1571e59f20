package io.capstan.kernel.cell;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.members.MembershipTransition;
import java.util.List;

/// The rows of the system table that name the lost replicas of tables of cells. Any other replica
/// that has left a shard has handed over all its writes.
@Internal
public final class LostReplicaRows {
    public static final Bytes PREFIX = Bytes.utf8("lost_replica/");

    private LostReplicaRows() {}

    /// The rows that go with a requested change of members, which takes a replica from those that
    /// count only if its data are lost.
    public static List<Mutation> ofChange(ShardDescriptor now, ShardDescriptor requested) {
        return MembershipTransition.caughtUpReplicas(now).stream()
                .filter(replica -> requested.nodeOf(replica).isEmpty())
                .<Mutation>map(replica ->
                        new Mutation.Put(
                                key(now.shard(), replica), Bytes.ofLong(requested.epoch())))
                .toList();
    }

    public static Bytes key(ShardId shard, ReplicaId replica) {
        return PREFIX.concat(Bytes.ofLong(shard.value())).concat(Bytes.ofLong(replica.value()));
    }
}
