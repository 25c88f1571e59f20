package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.field.Field;
import io.capstan.core.field.Fields;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.trace.TraceContext;
import java.util.Locale;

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
        NodeOperation operation,
        Fields fields) {
    /// See `UpdateRetries`.
    public static final Field<Long> LAST_RETRIED_UPDATE = Field.ofNumber(1);

    /// See `ReleasedServiceCalls`.
    public static final Field<Boolean> WANTS_REFUSAL_AS_ROW = Field.ofFlag(2);

    /// With a change of roles: the name of an `UndecidedChange` that it creates, and its undo.
    public static final Field<String> UNDECIDED_CHANGE = Field.ofText(3);

    public static final Field<Bytes> UNDO_OF_CHANGE = Field.ofBytes(4);

    /// With a change of roles: the name of an `UndecidedChange` that it removes. It is refused
    /// unless that exists.
    public static final Field<String> SETTLED_CHANGE = Field.ofText(5);

    /// A request without fields.
    public Request(
            RequestTag tag,
            NodeId origin,
            TableId table,
            ShardId shard,
            long epoch,
            Consistency level,
            ReplicaCount replicaCount,
            SessionToken token,
            TraceContext trace,
            NodeOperation operation) {
        this(
                tag,
                origin,
                table,
                shard,
                epoch,
                level,
                replicaCount,
                token,
                trace,
                operation,
                Fields.NONE);
    }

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
            NodeOperation ask) {
        this(tag, origin, table, shard, epoch, level, ReplicaCount.AS_TABLE, token, trace, ask);
    }

    public RequestId id() {
        return tag.id();
    }

    /// The same request, sent to a shard that the router found.
    public Request withShard(ShardId found, long itsEpoch) {
        return new Request(
                tag,
                origin,
                table,
                found,
                itsEpoch,
                level,
                replicaCount,
                token,
                trace,
                operation,
                fields);
    }

    /// The same request, with `relay` as the receiver of the answer.
    public Request withOrigin(NodeId relay) {
        return new Request(
                tag,
                relay,
                table,
                shard,
                epoch,
                level,
                replicaCount,
                token,
                trace,
                operation,
                fields);
    }

    public Request withLevel(Consistency other) {
        return new Request(
                tag,
                origin,
                table,
                shard,
                epoch,
                other,
                replicaCount,
                token,
                trace,
                operation,
                fields);
    }

    public Request withReplicaCount(ReplicaCount count) {
        return new Request(
                tag, origin, table, shard, epoch, level, count, token, trace, operation, fields);
    }

    /// The same request, recorded in this trace.
    public Request withTrace(TraceContext context) {
        return new Request(
                tag,
                origin,
                table,
                shard,
                epoch,
                level,
                replicaCount,
                token,
                context,
                operation,
                fields);
    }

    public Request withToken(SessionToken other) {
        return new Request(
                tag,
                origin,
                table,
                shard,
                epoch,
                level,
                replicaCount,
                other,
                trace,
                operation,
                fields);
    }

    /// The same request with another operation, usually a part of the original one.
    public Request withOperation(NodeOperation other) {
        return new Request(
                tag, origin, table, shard, epoch, level, replicaCount, token, trace, other, fields);
    }

    public Request withFields(Fields other) {
        return new Request(
                tag,
                origin,
                table,
                shard,
                epoch,
                level,
                replicaCount,
                token,
                trace,
                operation,
                other);
    }

    public <T> Request with(Field<T> field, T value) {
        return withFields(fields.with(field, value));
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "Request[tag=%s, origin=%s, table=%s, shard=%s, epoch=%s, level=%s, replicaCount=%s, token=%s, trace=%s, operation=%s%s]",
                tag,
                origin,
                table,
                shard,
                epoch,
                level,
                replicaCount,
                token,
                trace,
                operation,
                fields.asLastComponent());
    }
}
