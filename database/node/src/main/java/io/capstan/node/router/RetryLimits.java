package io.capstan.node.router;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.overload.RetryBudget;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.kernel.actor.Liveness;
import io.capstan.overload.CircuitBreaker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Keeps the router from adding to the work of a peer that is alive and does not answer: a budget
/// for the retries after timeouts, and a circuit breaker for each peer.
///
/// Whether a peer is alive is for the failure detector alone to say. Once that doubts the peer, or
/// another replica leads, a retry is a failover: it needs no token, and the breaker is reset. The
/// breaker covers what heartbeats cannot show, because they have a thread of their own.
///
/// Any answer of a peer closes its breaker. While it is open, it holds back only the requests for
/// shards that have been silent, so one stuck shard does not cut off the others of its node.
final class RetryLimits {

    /// A broken connection loses all attempts that were on their way, and each needs a retry.
    private static final int MAX_TOKENS = 4_096;

    private static final int TOKENS_PER_SECOND = 100;

    /// A node without a replica learns of a new leader from its probes, so the pauses stay short.
    static final CircuitBreaker.Settings BREAKER =
            new CircuitBreaker.Settings(
                    64,
                    Duration.ofMillis(500),
                    Duration.ofSeconds(2),
                    Duration.ofNanos(Router.ATTEMPT_TIMEOUT_NANOS));

    private static final class Peer {
        final CircuitBreaker breaker = new CircuitBreaker(BREAKER);
        final Set<ShardId> silentShards = new TreeSet<>();

        void reset() {
            breaker.succeeded();
            silentShards.clear();
        }
    }

    private final RouterContext context;
    private final RetryBudget budget = new RetryBudget(MAX_TOKENS, MAX_TOKENS, TOKENS_PER_SECOND);
    private final SortedMap<NodeId, Peer> peers = new TreeMap<>();

    RetryLimits(RouterContext context) {
        this.context = context;
    }

    /// Also an answer that comes too late for its request shows that the peer works.
    void answered(NodeId from, NodeOutcome outcome) {
        if (outcome instanceof Outcome.Done) budget.succeeded();
        Peer peer = peers.isEmpty() ? null : peers.get(from);
        if (peer != null) peer.reset();
    }

    /// The open attempt has timed out. Returns whether another one may follow now; if not, the open
    /// one gets more time. `leader`: the shard's presumed leader, or none.
    boolean allowsRetry(RoutedRequest each, NodeId leader, long nowNanos) {
        NodeId node = each.currentNode;
        if (node == null || each.shard == null || takesLong(each)) return true;
        if (each.tally != null) return budget.allowsRetryAfterSilence(nowNanos);
        if (node.equals(context.self()) || !isAlive(node)) return true;
        if (!leader.isNone() && !leader.equals(node) && !leader.equals(each.leaderAtAttempt))
            return true;
        Peer peer = peers.computeIfAbsent(node, _ -> new Peer());
        peer.silentShards.add(each.shard.shard());
        peer.breaker.failed(nowNanos);
        return budget.allowsRetryAfterSilence(nowNanos);
    }

    /// Whether the request may go to this node now. It may thereby become the breaker's probe.
    boolean tryAttempt(RoutedRequest each, NodeId node, long nowNanos) {
        CircuitBreaker breaker = breakerFor(each, node);
        return breaker == null || breaker.tryCall(nowNanos);
    }

    /// Whether [#tryAttempt] would refuse.
    boolean holdsBack(RoutedRequest each, NodeId node, long nowNanos) {
        CircuitBreaker breaker = breakerFor(each, node);
        return breaker != null && breaker.waitNanos(nowNanos) > 0;
    }

    /// Whether the node has been silent for longer than an election takes.
    boolean hasProbeFailed(NodeId node) {
        Peer peer = peers.get(node);
        return peer != null && peer.breaker.hasProbeFailed();
    }

    private @Nullable CircuitBreaker breakerFor(RoutedRequest each, NodeId node) {
        Peer peer = peers.isEmpty() ? null : peers.get(node);
        if (peer == null || each.shard == null || takesLong(each)) return null;
        return peer.silentShards.contains(each.shard.shard()) && isAlive(node)
                ? peer.breaker
                : null;
    }

    /// The silence of such a request says nothing about the peer.
    private static boolean takesLong(RoutedRequest each) {
        return each.request.operation() instanceof AdminOperation
                || each.request.operation().isLongPoll();
    }

    private boolean isAlive(NodeId node) {
        if (context.liveness(node) == Liveness.ALIVE) return true;
        Peer peer = peers.get(node);
        if (peer != null) peer.reset();
        return false;
    }

    RetryStatus status(long nowNanos) {
        List<RetryStatus.Breaker> breakers = new ArrayList<>();
        peers.forEach((node, peer) ->
                breakers.add(
                        new RetryStatus.Breaker(
                                node,
                                context.liveness(node) == Liveness.ALIVE
                                        ? peer.breaker.state(nowNanos)
                                        : CircuitBreaker.State.CLOSED,
                                peer.breaker.timesOpened())));
        return new RetryStatus(
                budget.tokens(nowNanos), budget.granted(), budget.denied(), breakers);
    }
}
