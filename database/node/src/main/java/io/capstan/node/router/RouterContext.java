package io.capstan.node.router;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Request;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.Liveness;
import java.time.Duration;
import java.util.List;

/// What the router needs from its node. Every call only buffers.
public interface RouterContext {
    NodeId self();

    /// Whether a replica of the shard runs here.
    boolean hasReplica(ShardId shard);

    Liveness liveness(NodeId node);

    /// Zero unless the node is dead.
    default Duration deadFor(NodeId node) {
        return Duration.ZERO;
    }

    /// Sends the request to the replica of its shard on `node`, which can be this node. The answer
    /// comes back through [Router#answered].
    void ask(NodeId node, Request request);

    default void askAll(List<NodeId> nodes, Request request) {
        for (NodeId node : nodes) ask(node, request);
    }

    /// Has the node's transaction coordinator carry out and answer a client's request.
    void coordinate(Request request);

    /// The replica on `node` has carried out the request, which came with this tag of a hint.
    void served(Request request, long hintTag, ShardDescriptor shard, NodeId node);

    /// The outcome, or a refusal if the request's user may no longer see it.
    default NodeOutcome permitted(Request request, NodeOutcome outcome) {
        return outcome;
    }

    /// Delivers a request's outcome to one of its origins.
    void deliver(NodeId origin, RequestId id, NodeOutcome outcome);

    /// A request that was accepted at `begunNanos` of the monotonic clock has this outcome. Called
    /// once, before [#deliver] is called for each origin.
    void finished(Request request, long begunNanos, NodeOutcome outcome);

    /// The catalog seems to be old: a newer one is needed.
    void catalogIsStale();
}
