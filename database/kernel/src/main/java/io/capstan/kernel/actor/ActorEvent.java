package io.capstan.kernel.actor;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.keys.Lie;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.kernel.trace.TraceEvent;

/// Events that an actor publishes. The host routes them to the router, the catalog, other actors,
/// telemetry and tests.
public sealed interface ActorEvent {
    /// The leader of the publisher's shard, as far as the publisher knows. `leader` is
    /// [ReplicaId#NONE] if it knows none.
    record LeaderKnown(ReplicaId leader, NodeId node, long term) implements ActorEvent {}

    /// The leader of this term has asked another replica to succeed it. Both publish this.
    record LeadershipOffered(long term) implements ActorEvent {}

    /// The publisher now uses this descriptor. A descriptor takes effect when it is appended;
    /// `committed` tells whether the group has agreed on it.
    record DescriptorInForce(ShardDescriptor descriptor, boolean committed) implements ActorEvent {}

    /// The liveness layer changed its opinion of a node, for this reason.
    record LivenessChanged(NodeId node, Liveness liveness, String why) implements ActorEvent {}

    /// The publisher held certain writes but lacked their rows, and copied `rows` of them from
    /// another replica. The cause is a bug or a disk that loses data.
    record RowsRepaired(int rows, ReplicaId from) implements ActorEvent {}

    /// For this step of a policy change, the publisher has durably copied what it lacked from all
    /// other members.
    record RowsCompared(long step) implements ActorEvent {}

    /// An authenticated message has shown the publisher what no honest replica on that node can do,
    /// however slow it is or however often it restarts.
    record LieDetected(NodeId liar, Lie lie) implements ActorEvent {}

    /// Asks the system group to set the shard's epoch row to `next` if it is `expected` (empty: if
    /// there is none). The request may be lost; [ActorInput.EpochChanged] shows what has happened.
    record EpochProposed(Bytes expected, Bytes next) implements ActorEvent {}

    record TraceRecorded(TraceEvent event) implements ActorEvent {}

    record MarkReached(CoverageMark mark) implements ActorEvent {}
}
