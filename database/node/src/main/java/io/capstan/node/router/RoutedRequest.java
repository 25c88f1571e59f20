package io.capstan.node.router;

import io.capstan.core.id.NodeId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.PackedPuts;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.scan.MultiShardScan;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.keys.Tally;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request that the router has accepted and not yet answered.
///
/// Invariant: `mayHaveWritten` is set as soon as an attempt may have taken effect unnoticed: its
/// answer never came, or was `Unknown`, or a second attempt was sent to the same node (then an
/// answer cannot be told from a late copy of the first attempt's). It is never cleared. While it is
/// not set, every attempt except the open one certainly had no effect.
final class RoutedRequest {
    /// The most origins that wait for one request; more paths to one node make no sense.
    static final int MAX_ORIGINS = 8;

    final Request request;

    /// The size of the request's values.
    final long bytes;

    final List<NodeId> origins = new ArrayList<>(1);
    final long startNanos;
    final long deadlineNanos;
    final List<NodeId> askedNodes = new ArrayList<>(2);

    @Nullable ShardDescriptor shard;
    @Nullable NodeId currentNode;

    /// The shard's presumed leader when the last attempt was sent.
    NodeId leaderAtAttempt = NodeId.NONE;

    @Nullable Refusal lastRefusal;
    @Nullable MultiShardScan scan;
    boolean mayHaveWritten;

    /// The votes so far, if the shard's replicas may lie.
    @Nullable Tally tally;

    /// Whether a weak read is asked as a linearizable one, because the votes on it differed.
    boolean isOrdered;

    /// Whether this node did not know the table, so that the [RequestValidator] could not judge.
    boolean isUnchecked;

    int attempts;
    int redirects;
    long hintTag;

    /// When to look at the request again: to repeat it, or to give it up.
    long nextCheckNanos;

    RoutedRequest(Request request, long startNanos, long deadlineNanos) {
        this.request = request;
        this.bytes = bytes(request.operation());
        this.startNanos = startNanos;
        this.deadlineNanos = deadlineNanos;
        this.nextCheckNanos = deadlineNanos;
        origins.add(request.origin());
    }

    private static long bytes(NodeOperation operation) {
        if (operation instanceof TransactionCommand step) return step.rows().bytes();
        if (operation instanceof Command block && block.writes() instanceof PackedPuts packed)
            return packed.valueBytes();
        long bytes = 0;
        if (operation instanceof Command.ConditionalWrite write)
            for (Condition each : write.conditions())
                if (each instanceof Condition.ValueIs is) bytes += is.value().length();
        if (operation instanceof Command command)
            for (Mutation each : command.writes())
                if (each instanceof Mutation.Put put) bytes += put.value().length();
        return bytes + ProgramCall.bytesOf(operation);
    }

    boolean changesState() {
        return !(request.operation() instanceof Query);
    }

    /// The next attempt goes to this shard. In another shard, a read may ask every node again.
    void moveTo(ShardDescriptor next) {
        if (shard != null && !shard.shard().equals(next.shard()) && !changesState())
            askedNodes.clear();
        shard = next;
    }

    /// A scan over several shards begins again. Until then, late answers are ignored.
    void forgetScan() {
        scan = null;
        shard = null;
        currentNode = null;
        askedNodes.clear();
    }

    /// An attempt is sent to `node`.
    void attemptStarted(NodeId node) {
        if (changesState() && (currentNode != null || askedNodes.contains(node)))
            mayHaveWritten = true;
        if (!askedNodes.contains(node)) askedNodes.add(node);
        currentNode = node;
        attempts++;
    }

    /// The open attempt certainly had no effect.
    void failedCleanly() {
        currentNode = null;
    }

    /// The outcome of the open attempt is unknown.
    void outcomeUnknown() {
        if (changesState() && currentNode != null) mayHaveWritten = true;
        currentNode = null;
    }

    boolean mayHaveTakenEffect() {
        return changesState() && (mayHaveWritten || currentNode != null);
    }

    void checkAt(long nanos) {
        nextCheckNanos = Math.min(nanos, deadlineNanos);
    }
}
