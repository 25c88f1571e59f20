package io.capstan.server.admin;

import io.capstan.client.net.Address;
import io.capstan.client.net.security.Certificates;
import io.capstan.core.id.NodeId;
import io.capstan.json.MalformedJson;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.host.NodeStatus;
import io.capstan.server.health.NodeReport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/// Fetches the status of the nodes that share a shard with this one, from their admin ports. A node
/// that does not answer in time has no report.
///
/// For a while after its end, a node still counts as alive. So one whose native port takes no
/// connections either is reported as stopped.
final class PeerReports {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /// For the native port, after the admin port has had its time.
    private static final int CONNECT_MILLIS = 700;

    /// `hasExpired`: whether the node has shown a certificate that is not valid now.
    record Answer(String node, Optional<NodeReport> report, boolean hasExpired) {}

    private final PeerHttp http;

    PeerReports(PeerHttp http) {
        this.http = http;
    }

    /// The returned future never fails.
    CompletableFuture<List<Answer>> fetch(NodeStatus status) {
        SortedSet<NodeId> partners = new TreeSet<>();
        for (NodeStatus.ReplicaStatus replica : status.replicas())
            replica.descriptor().members().forEach(member -> partners.add(member.node()));
        List<CompletableFuture<Answer>> answers = new ArrayList<>();
        for (NodeStatus.PeerStatus peer : status.peers())
            if (partners.contains(peer.id()) && peer.liveness() == Liveness.ALIVE)
                answers.add(fetch(peer));
        return CompletableFuture.allOf(answers.toArray(new CompletableFuture<?>[0]))
                .thenApply(_ -> answers.stream().map(CompletableFuture::join).toList());
    }

    CompletableFuture<Answer> fetch(NodeStatus.PeerStatus peer) {
        return askAdminPort(peer.name(), peer.admin())
                .thenApplyAsync(
                        answer ->
                                answer.report().isPresent()
                                        ? answer
                                        : new Answer(
                                                peer.name(),
                                                reportIfGone(peer),
                                                answer.hasExpired()),
                        Thread::startVirtualThread);
    }

    private static Optional<NodeReport> reportIfGone(NodeStatus.PeerStatus peer) {
        try (var socket = new Socket()) {
            Address at = Address.parse(peer.address());
            socket.connect(new InetSocketAddress(at.host(), at.port()), CONNECT_MILLIS);
            return Optional.empty();
        } catch (IOException | IllegalArgumentException _) {
            String why = peer.address() + " takes no connections";
            return Optional.of(
                    NodeReport.of(
                            Map.of(
                                    "id",
                                    peer.id().toString(),
                                    "name",
                                    peer.name(),
                                    "stopped",
                                    why)));
        }
    }

    private CompletableFuture<Answer> askAdminPort(String node, String admin) {
        var unanswered =
                CompletableFuture.completedFuture(new Answer(node, Optional.empty(), false));
        if (admin.isEmpty()) return unanswered;
        HttpRequest request;
        try {
            request = HttpRequest.newBuilder(http.uri(admin, "/status")).timeout(TIMEOUT).build();
        } catch (IllegalArgumentException noAddress) {
            return unanswered;
        }
        return http.client()
                .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .handle((answer, failure) ->
                        failure == null
                                ? new Answer(
                                        node,
                                        report(answer),
                                        answer.sslSession().filter(this::hasExpired).isPresent())
                                : new Answer(node, Optional.empty(), isExpiry(failure)));
    }

    /// Open connections and resumed sessions outlast their certificates. Only a new connection
    /// shows a renewed one.
    private boolean hasExpired(SSLSession session) {
        try {
            boolean hasExpired =
                    Stream.of(session.getPeerCertificates())
                            .anyMatch(each ->
                                    Certificates.validityProblem((X509Certificate) each)
                                            .isPresent());
            if (hasExpired) http.forgetConnections();
            return hasExpired;
        } catch (SSLPeerUnverifiedException _) {
            return false;
        }
    }

    private static boolean isExpiry(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CertificateExpiredException || (cause != null && isExpiry(cause));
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
