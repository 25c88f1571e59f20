package io.capstan.etcd.call;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.etcd.keyspace.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds out whether the keyspace has a leader. A node forgets the leader after any refusal, and
/// may never have heard of it. So it asks a linearizable query before it says that there is none.
final class LeaderCheck {
    /// Without an answer for so long, there is no leader.
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final Keyspace keyspace;
    private List<Promise<Boolean>> waiting = new ArrayList<>();
    private Runnable cancelTimer = () -> {};
    private List<NodeId> lastReplicas = List.of();

    LeaderCheck(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    Promise<Boolean> run() {
        if (keyspace.routedLeader().isPresent()) return Promise.of(true);
        Promise<Boolean> result = new Promise<>();
        waiting.add(result);
        if (waiting.size() > 1) return result;
        cancelTimer = keyspace.node().loop().schedule(PATIENCE, () -> end(false));
        keyspace.run(keyspace.node().cluster(), Step.SUMMARY, Bytes.EMPTY).whenDone(_ -> {});
        return result;
    }

    /// Any linearizable answer counts, since a busy node may shed the check's own query.
    void leaderHasAnswered(List<NodeId> replicas) {
        lastReplicas = replicas;
        if (!waiting.isEmpty()) end(true);
    }

    /// A leader on this node answers short reads without the router, which thus does not learn of
    /// it.
    Optional<NodeId> lastToAnswer() {
        return lastReplicas.size() == 1 ? Optional.of(lastReplicas.getFirst()) : Optional.empty();
    }

    private void end(boolean hasLeader) {
        if (!hasLeader) lastReplicas = List.of();
        List<Promise<Boolean>> all = waiting;
        waiting = new ArrayList<>();
        cancelTimer.run();
        for (Promise<Boolean> each : all)
            keyspace.node().loop().execute(() -> each.complete(hasLeader));
    }
}
