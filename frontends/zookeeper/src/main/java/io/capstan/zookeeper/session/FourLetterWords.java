package io.capstan.zookeeper.session;

import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.access.Grant;
import io.capstan.core.id.NodeId;
import io.capstan.serving.cluster.ClusterNode;
import io.capstan.serving.cluster.ClusterView;
import io.capstan.zookeeper.call.Step;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Function;
import java.util.stream.Stream;

/// The commands of health checks and monitors. Programs parse their answers, so the fixed words are
/// ZooKeeper's.
record FourLetterWords(ZooKeeperNode shared, Login login) {
    /// Clients choose their features by it.
    private static final String VERSION = "3.9.6-capstan";

    private static final String NOT_SERVING =
            "This ZooKeeper instance is not currently serving requests\n";

    private record Counts(long zxid, long nodes, long ephemerals) {}

    Promise<String> answer(String word) {
        return switch (word) {
            case "ruok" -> Promise.of("imok");
            case "envi" -> Promise.of("Environment:\nzookeeper.version=" + VERSION + "\n");
            case "isro" ->
                    counts().map(_ -> "rw").recover(RequestFailure.class, _ -> Promise.of("null"));
            case "srvr" -> report(word, tree -> summary(tree, ""));
            // Monitors look for the list of clients, although they need none.
            case "stat" -> report(word, tree -> summary(tree, "\nClients:\n"));
            case "mntr" -> report(word, this::metrics);
            case "conf" ->
                    report(
                            word,
                            _ ->
                                    "minSessionTimeout="
                                            + shared.limits.minSessionTimeout().toMillis()
                                            + "\nmaxSessionTimeout="
                                            + shared.limits.maxSessionTimeout().toMillis()
                                            + "\nserverId="
                                            + shared.node.view().self().value()
                                            + "\n");
            default ->
                    Promise.of(
                            word
                                    + " is not executed because Capstan has only conf, envi, isro, mntr, ruok, srvr and stat.\n");
        };
    }

    private Promise<String> report(String word, Function<Counts, String> text) {
        if (!login.has(Grant.MONITORING))
            return Promise.of(
                    word
                            + " is not executed because it needs the certificate of a user with "
                            + Grant.MONITORING
                            + ".\n");
        return counts().map(text).recover(RequestFailure.class, _ -> Promise.of(NOT_SERVING));
    }

    private Promise<Counts> counts() {
        return shared.table
                .query(
                        new Step.Read(Step.Part.NODE_COUNT, ""),
                        new Step.Read(Step.Part.EPHEMERAL_COUNT, ""))
                .map(found ->
                        found.map(answer ->
                                        new Counts(
                                                answer.zxid(),
                                                answer.results().getFirst().number(),
                                                answer.results().getLast().number()))
                                .orElse(new Counts(0, 0, 0)));
    }

    private String mode() {
        ClusterView view = shared.node.view();
        if (view.nodes().size() == 1) return "standalone";
        return shared.table.entry().stream()
                        .flatMap(table -> view.shards(table.id()).stream())
                        .flatMap(shard -> view.leader(shard.shard()).stream())
                        .anyMatch(view.self()::equals)
                ? "leader"
                : "follower";
    }

    /// The least, mean and greatest.
    private List<String> latencyMillis() {
        LongSummaryStatistics nanos = shared.latencyNanos;
        return Stream.of(nanos.getMin(), (long) nanos.getAverage(), nanos.getMax())
                .map(each -> Long.toString(nanos.getCount() == 0 ? 0 : each / 1_000_000))
                .toList();
    }

    private String summary(Counts tree, String clients) {
        return String.join(
                "\n",
                "Zookeeper version: " + VERSION + clients,
                "Latency min/avg/max: " + String.join("/", latencyMillis()),
                "Received: " + shared.latencyNanos.getCount(),
                "Sent: " + shared.latencyNanos.getCount(),
                "Connections: " + shared.sessions.size(),
                "Outstanding: " + outstanding(),
                "Zxid: 0x" + Long.toHexString(tree.zxid),
                "Mode: " + mode(),
                "Node count: " + tree.nodes,
                "");
    }

    private String metrics(Counts tree) {
        List<String> latency = latencyMillis();
        return String.join(
                "\n",
                "zk_version\t" + VERSION,
                "zk_server_state\t" + mode(),
                "zk_min_latency\t" + latency.get(0),
                "zk_avg_latency\t" + latency.get(1),
                "zk_max_latency\t" + latency.get(2),
                "zk_packets_received\t" + shared.latencyNanos.getCount(),
                "zk_num_alive_connections\t" + shared.sessions.size(),
                "zk_znode_count\t" + tree.nodes,
                "zk_ephemerals_count\t" + tree.ephemerals,
                "zk_watch_count\t" + shared.watches.size(),
                "zk_outstanding_requests\t" + outstanding(),
                followers());
    }

    private long outstanding() {
        return shared.sessions.values().stream().mapToLong(ZooKeeperSession::pendingCalls).sum();
    }

    /// Every other node with this port calls itself a follower, but only those with a replica of
    /// the tree count towards a majority.
    private String followers() {
        if (!mode().equals("leader")) return "";
        ClusterView view = shared.node.view();
        List<NodeId> others =
                view.nodes().stream()
                        .filter(node ->
                                node.isAlive() && node.address(GatewayKind.ZOOKEEPER).isPresent())
                        .map(ClusterNode::id)
                        .filter(node -> !node.equals(view.self()))
                        .toList();
        long withReplica =
                shared.table.entry().stream()
                        .flatMap(table -> view.shards(table.id()).stream())
                        .flatMap(shard -> others.stream().filter(shard::holdsRowsOn))
                        .distinct()
                        .count();
        return "zk_followers\t" + others.size() + "\nzk_synced_followers\t" + withReplica + "\n";
    }
}
