package io.capstan.cli.status;

import io.capstan.cli.common.ServerOptions;
import io.capstan.client.net.Address;
import io.capstan.client.net.security.Credentials;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.NodeId;
import io.capstan.json.MalformedJson;
import io.capstan.server.health.ClusterReport;
import io.capstan.server.health.NodeReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/// Queries the status of every node: at the admin addresses that the catalog has, and then of
/// further nodes that the first one to answer knows. Contacts come first.
public final class StatusQuery {
    private static final String PAGE = "/status";

    private final AdminClient pages;

    public StatusQuery() {
        this(new AdminClient());
    }

    public StatusQuery(AdminClient pages) {
        this.pages = pages;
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
        if (report.filter(ClusterReport::lacksSystemLeader).isPresent())
            server.expectCatalogWithoutLeader();
        return report;
    }

    /// Empty if no node answers.
    public Optional<ClusterReport> of(List<Address> contacts) {
        List<String> named = contacts.stream().map(Address::toString).toList();
        List<NodeEntry> nodes = new ArrayList<>(pages.nodes(contacts));
        // Without a catalog, only the default distance between the ports is left.
        if (nodes.isEmpty())
            named.forEach(contact -> nodes.add(new NodeEntry(NodeId.NONE, "", contact)));
        nodes.sort(Comparator.comparing(node -> !named.contains(node.address())));
        List<ClusterReport.Node> asked =
                allAtOnce(
                                nodes,
                                node ->
                                        query(
                                                node.name(),
                                                node.address(),
                                                AdminClient.addressOf(node),
                                                ""))
                        .toList();
        return asked.stream()
                .filter(node -> node.report().isPresent())
                .findFirst()
                .map(first -> withPeers(first, asked));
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

    private ClusterReport withPeers(ClusterReport.Node first, List<ClusterReport.Node> asked) {
        NodeReport said = first.report().orElseThrow();
        TreeMap<String, ClusterReport.Node> nodes = new TreeMap<>();
        nodes.put(
                said.name(),
                new ClusterReport.Node(
                        said.name(), first.address(), first.admin(), first.report(), "", ""));
        allAtOnce(said.peers(), peer -> queryPeer(peer, asked))
                .forEach(peer -> nodes.put(peer.name(), peer));
        return new ClusterReport(said.cluster(), nodes.values().stream().toList());
    }

    private ClusterReport.Node queryPeer(
            NodeReport.PeerReport peer, List<ClusterReport.Node> asked) {
        Address admin = AdminClient.addressOf(peer.admin(), Address.parse(peer.address()));
        for (ClusterReport.Node node : asked)
            if (node.admin().equals(admin))
                return new ClusterReport.Node(
                        peer.name(),
                        peer.address(),
                        admin,
                        node.report(),
                        node.error(),
                        peer.liveness());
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
        } catch (MalformedJson e) {
            return Optional.empty();
        }
    }
}
