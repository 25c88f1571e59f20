package io.capstan.server.admin;

import io.capstan.core.id.NodeId;
import io.capstan.json.MalformedJson;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.host.NodeStatus;
import io.capstan.server.health.NodeReport;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// Fetches the status of the nodes that share a shard with this one, from their admin ports. A node
/// that does not answer in time is left out.
final class PeerReports {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final PeerHttp http;

    PeerReports(PeerHttp http) {
        this.http = http;
    }

    /// The returned future never fails.
    CompletableFuture<List<NodeReport>> fetch(NodeStatus status) {
        SortedSet<NodeId> partners = new TreeSet<>();
        for (NodeStatus.ReplicaStatus replica : status.replicas())
            replica.descriptor().members().forEach(member -> partners.add(member.node()));
        List<CompletableFuture<Optional<NodeReport>>> answers = new ArrayList<>();
        for (NodeStatus.PeerStatus peer : status.peers())
            if (partners.contains(peer.id())
                    && peer.liveness() == Liveness.ALIVE
                    && !peer.admin().isEmpty()) answers.add(fetch(peer.admin()));
        return CompletableFuture.allOf(answers.toArray(new CompletableFuture<?>[0]))
                .thenApply(_ -> answers.stream().flatMap(each -> each.join().stream()).toList());
    }

    private CompletableFuture<Optional<NodeReport>> fetch(String admin) {
        HttpRequest request;
        try {
            request = HttpRequest.newBuilder(http.uri(admin, "/status")).timeout(TIMEOUT).build();
        } catch (IllegalArgumentException noAddress) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return http.client()
                .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .handle((answer, failure) -> failure == null ? report(answer) : Optional.empty());
    }

    private static Optional<NodeReport> report(HttpResponse<String> answer) {
        if (answer.statusCode() != AdminResponse.OK) return Optional.empty();
        try {
            return Optional.of(NodeReport.parse(answer.body()));
        } catch (MalformedJson notJson) {
            return Optional.empty();
        }
    }
}
