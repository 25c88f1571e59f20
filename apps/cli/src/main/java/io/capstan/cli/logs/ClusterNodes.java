package io.capstan.cli.logs;

import io.capstan.cli.status.AdminClient;
import io.capstan.cli.status.StatusQuery;
import io.capstan.client.net.Address;
import io.capstan.client.net.security.CredentialsException;
import io.capstan.server.health.ClusterReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/// The nodes whose logs are read, as they join, move and leave.
final class ClusterNodes {
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);

    private final StatusQuery query;
    private final List<Address> contacts;
    private volatile ClusterReport cluster;

    private ClusterNodes(StatusQuery query, List<Address> contacts, ClusterReport cluster) {
        this.query = query;
        this.contacts = contacts;
        this.cluster = cluster;
    }

    /// Empty if no contact answers.
    static Optional<ClusterNodes> find(AdminClient pages, List<Address> contacts) {
        StatusQuery query = new StatusQuery(pages);
        return query.of(contacts).map(cluster -> new ClusterNodes(query, contacts, cluster));
    }

    /// The admin address for each name in `wanted`, or for all nodes if that is empty.
    Map<String, Address> adminAddresses(List<String> wanted) {
        Map<String, Address> addresses = new TreeMap<>();
        for (ClusterReport.Node node : cluster.nodes())
            if (wanted.isEmpty() || wanted.contains(node.name()))
                addresses.put(node.name(), node.admin());
        return addresses;
    }

    /// Runs until its thread is interrupted.
    void keepCurrent() {
        try {
            while (true) {
                Thread.sleep(REFRESH_INTERVAL);
                refresh();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Asks the known nodes too, since the user's contacts may have left the cluster.
    private void refresh() {
        Stream<Address> known = cluster.nodes().stream().map(node -> Address.parse(node.address()));
        try {
            query.of(Stream.concat(contacts.stream(), known).distinct().toList())
                    .filter(found -> found.cluster().equals(cluster.cluster()))
                    .ifPresent(found -> cluster = found);
        } catch (CredentialsException | CompletionException _) {
            // The requests for the logs are refused too, and end the command with the reason.
        }
    }
}
