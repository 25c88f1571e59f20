package io.capstan.core.protocol;

import io.capstan.core.actor.Message;
import io.capstan.core.actor.Replica;
import io.capstan.core.log.RecoveredState;
import io.capstan.core.trace.CoverageMark;
import io.capstan.core.wire.Codec;
import java.util.List;

/// A protocol by which the replicas of a shard agree. Each has its own package and is listed in
/// `node.Protocols`.
public interface ReplicationProtocol<M extends Message> {
    /// The name in the table policy, such as `raft`.
    String name();

    Codec<M> codec();

    Replica<M> open(ReplicaContext context, RecoveredState recovered);

    GroupInvariants<M> groupInvariants();

    /// All coverage marks that a test campaign must reach.
    List<CoverageMark> marks();
}
