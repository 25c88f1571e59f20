package io.capstan.server.postgres;

import io.capstan.core.Bytes;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.host.NodeStatus.PeerStatus;
import io.capstan.sql.store.WaitLimit;
import io.capstan.sql.table.write.BuildNodes;
import io.capstan.sql.table.write.BuildTask;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Sends the tasks of index builds to the [SessionPages] of other nodes.
record PeerBuilds(PeerSessions peers, WaitLimit limit) implements BuildNodes {
    private record PendingCall(CompletableFuture<Optional<Bytes>> result) implements Call {
        @Override
        public boolean hasEnded() {
            return result.isDone();
        }

        @Override
        public Optional<Bytes> answer() {
            return result.resultNow();
        }
    }

    @Override
    public List<String> alive() {
        return peers.peers(limit, _ -> {}).stream()
                .filter(peer -> peer.liveness() == Liveness.ALIVE && !peer.admin().isEmpty())
                .map(PeerStatus::name)
                .toList();
    }

    @Override
    public Call start(String node, Bytes task) {
        return new PendingCall(
                peers.askOne(
                        node,
                        SessionPages.BUILD,
                        encode(task),
                        PeerBuilds::decode,
                        BuildTask.LIFETIME,
                        limit));
    }

    static String encode(Bytes message) {
        return Base64.getEncoder().encodeToString(message.toArray());
    }

    static Bytes decode(String body) {
        return Bytes.wrap(Base64.getDecoder().decode(body));
    }
}
