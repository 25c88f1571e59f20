package io.capstan.core.request;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.trace.TraceContext;

/// A request of a gateway, a client or an actor.
///
/// `origin` is the node or client endpoint that waits for the answer. `shard` may be
/// [ShardId#NONE]; then the router derives it from the table and the keys. `epoch` is the shard's
/// epoch that the sender knew, 0 for none; if an outdated epoch matters, the answer is a redirect.
/// `replicaCount` is the number of replicas that must answer or hold a write, for tables that let
/// requests choose it.
public record Request(
        RequestTag tag,
        NodeId origin,
        TableId table,
        ShardId shard,
        long epoch,
        Consistency level,
        ReplicaCount replicaCount,
        SessionToken token,
        TraceContext trace,
        Operation operation) {
    /// A request that uses the table's number of replicas.
    public Request(
            RequestTag tag,
            NodeId origin,
            TableId table,
            ShardId shard,
            long epoch,
            Consistency level,
            SessionToken token,
            TraceContext trace,
            Operation ask) {
        this(tag, origin, table, shard, epoch, level, ReplicaCount.AS_TABLE, token, trace, ask);
    }

    public RequestId id() {
        return tag.id();
    }

    /// The same request, sent to a shard that the router found.
    public Request withShard(ShardId found, long itsEpoch) {
        return new Request(
                tag, origin, table, found, itsEpoch, level, replicaCount, token, trace, operation);
    }

    /// The same request, with `relay` as the receiver of the answer.
    public Request withOrigin(NodeId relay) {
        return new Request(
                tag, relay, table, shard, epoch, level, replicaCount, token, trace, operation);
    }

    public Request withLevel(Consistency other) {
        return new Request(
                tag, origin, table, shard, epoch, other, replicaCount, token, trace, operation);
    }

    public Request withReplicaCount(ReplicaCount count) {
        return new Request(tag, origin, table, shard, epoch, level, count, token, trace, operation);
    }

    /// The same request, recorded in this trace.
    public Request withTrace(TraceContext context) {
        return new Request(
                tag, origin, table, shard, epoch, level, replicaCount, token, context, operation);
    }

    public Request withToken(SessionToken other) {
        return new Request(
                tag, origin, table, shard, epoch, level, replicaCount, other, trace, operation);
    }

    /// The same request with another operation, usually a part of the original one.
    public Request withOperation(Operation other) {
        return new Request(
                tag, origin, table, shard, epoch, level, replicaCount, token, trace, other);
    }
}
