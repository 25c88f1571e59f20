package io.capstan.cli.status;

import io.capstan.cli.common.ServerOptions;
import io.capstan.client.net.Address;
import io.capstan.client.net.security.Credentials;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.NodeId;
import io.capstan.server.admin.NodeReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;

/// Queries the status of every node: first of any contact that answers, then of all nodes that it
/// knows.
public final class StatusQuery {
    private static final String PAGE = "/status";

    private final AdminClient pages;

    public StatusQuery() {
        this(new AdminClient());
    }

    public StatusQuery(AdminClient pages) {
        this.pages = pages;
    }

    /// `timeout`: for each round of requests. A round asks all its nodes at once.
    public StatusQuery(Duration timeout) {
        this(new AdminClient(timeout, Optional.empty()));
    }

    /// Queries the cluster that a command names, within that command's deadline.
    public static Optional<ClusterReport> of(ServerOptions server) {
        // A prompt for the password must not use up the deadline.
        Optional<Credentials> credentials = server.credentials();
        Optional<ClusterReport> report =
                new StatusQuery(new AdminClient(server.adminTimeout(), credentials))
                        .of(server.addresses());
        server.skipContacts(
                report.stream()
                        .flatMap(cluster -> cluster.nodes().stream())
                        .filter(node -> node.report().isEmpty())
                        .map(ClusterReport.Node::address)
                        .toList());
        return report;
    }

    /// Empty if no contact answers.
    public Optional<ClusterReport> of(List<Address> contacts) {
        return firstAnswer(
                        contacts.stream()
                                .map(contact -> new NodeEntry(NodeId.NONE, "", contact.toString()))
                                .toList())
                .or(() -> firstAnswer(pages.nodes(contacts)))
                .map(this::queryPeers);
    }

    /// The answer of the first node in the list that has one, so that the report does not depend on
    /// timing.
    private Optional<ClusterReport.Node> firstAnswer(List<NodeEntry> nodes) {
        return allAtOnce(
                        nodes,
                        node -> query(node.name(), node.address(), AdminClient.addressOf(node), ""))
                .filter(node -> node.report().isPresent())
                .findFirst();
    }

    private static <T> Stream<ClusterReport.Node> allAtOnce(
            List<T> nodes, Function<T, ClusterReport.Node> query) {
        List<CompletableFuture<ClusterReport.Node>> started =
                nodes.stream()
                        .map(node ->
                                CompletableFuture.supplyAsync(
                                        () -> query.apply(node), Thread::startVirtualThread))
                        .toList();
        return started.stream().map(CompletableFuture::join);
    }

    private ClusterReport queryPeers(ClusterReport.Node first) {
        NodeReport said = first.report().orElseThrow();
        TreeMap<String, ClusterReport.Node> nodes = new TreeMap<>();
        nodes.put(
                said.name(),
                new ClusterReport.Node(
                        said.name(), first.address(), first.admin(), first.report(), "", ""));
        allAtOnce(said.peers(), this::queryPeer).forEach(peer -> nodes.put(peer.name(), peer));
        return new ClusterReport(said.cluster(), nodes.values().stream().toList());
    }

    private ClusterReport.Node queryPeer(NodeReport.PeerReport peer) {
        Address admin = AdminClient.addressOf(peer.admin(), Address.parse(peer.address()));
        return query(peer.name(), peer.address(), admin, peer.liveness());
    }

    private ClusterReport.Node query(String name, String address, Address admin, String liveness) {
        Optional<AdminClient.AdminResponse> answer = pages.get(admin, PAGE);
        Optional<NodeReport> says =
                answer.filter(AdminClient.AdminResponse::isOk).flatMap(good -> report(good.body()));
        String reason =
                answer.filter(bad -> !bad.isOk())
                        .map(AdminClient.AdminResponse::errorText)
                        .orElse("");
        return new ClusterReport.Node(name, address, admin, says, reason, liveness);
    }

    private static Optional<NodeReport> report(String body) {
        try {
            return Optional.of(NodeReport.parse(body));
        } catch (JacksonException e) {
            return Optional.empty();
        }
    }
}
