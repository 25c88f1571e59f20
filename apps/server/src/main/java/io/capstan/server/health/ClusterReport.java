package io.capstan.server.health;

import io.capstan.client.net.Address;
import io.capstan.core.id.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The state of a cluster: its nodes, and the status that each reports.
public record ClusterReport(String cluster, List<Node> nodes) {
    /// A node with its address and its report, or else the error it returned (empty: it was not
    /// reached), and the state in which another node sees it (empty: none was asked).
    public record Node(
            String name,
            String address,
            Address admin,
            Optional<NodeReport> report,
            String error,
            String liveness) {
        String state() {
            if (report.isEmpty() && !error.isEmpty()) return error;
            if (report.isEmpty())
                return liveness.isEmpty()
                        ? "silent"
                        : "silent, and its peer reports it as " + liveness;
            return report.get().stopped().isEmpty()
                    ? "alive"
                    : "stopped: " + report.get().stopped();
        }

        public long leads() {
            return replicaReports().stream().filter(NodeReport.ReplicaReport::leads).count();
        }

        public boolean isAlive() {
            return state().equals("alive");
        }

        List<NodeReport.LostReport> lostReplicas() {
            return report.map(NodeReport::lost).orElse(List.of());
        }

        List<NodeReport.ReplicaReport> replicaReports() {
            return report.map(NodeReport::replicas).orElse(List.of());
        }

        public int replicas() {
            return replicaReports().size();
        }
    }

    /// What the nodes' reports say about the replicas of each shard.
    public ClusterHealth health() {
        return ClusterHealth.of(reports());
    }

    /// The reports of the nodes that answered.
    public List<NodeReport> reports() {
        return nodes.stream().flatMap(node -> node.report().stream()).toList();
    }

    public boolean isCutOff(Node node) {
        return node.isAlive() && node.report().orElseThrow().isCutOffFrom(reports());
    }

    /// `alive`, or what is wrong with the node.
    public String state(Node node) {
        return isCutOff(node) ? "cut off" : node.state();
    }

    /// Whether every node answers, every replica works and no shard lacks a leader.
    public boolean isHealthy() {
        return ClusterProblems.of(this).problems().isEmpty();
    }

    /// The nodes whose frames other nodes refuse, with the reason; one sentence each.
    public List<String> refusals() {
        return RejectedNode.findIn(this).stream().map(RejectedNode::line).toList();
    }

    /// The name of the shard's leader; `none` if no node reports one, `-` if the shard has no
    /// leaders by design.
    public String leaderName(long shard) {
        return shards().stream()
                .filter(each -> each.id() == shard)
                .map(ShardReport::leaderText)
                .findFirst()
                .orElse("none");
    }

    public boolean lacksSystemLeader() {
        return leaderName(ShardId.SYSTEM.value()).equals("none");
    }

    /// The state of the node with this name; empty if the cluster does not know it yet.
    public Optional<NodeState> nodeState(String name) {
        return nodes.stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .map(node -> new NodeState(state(node), node.replicas(), node.leads()));
    }

    /// Which version the cluster is at, and what it could be raised to.
    public VersionReport version() {
        return VersionReport.of(this);
    }

    public List<ShardReport> shards() {
        TreeMap<Long, ShardReport> shards = new TreeMap<>();
        for (Node node : nodes)
            for (NodeReport.ReplicaReport replica : node.replicaReports())
                shards.computeIfAbsent(
                                replica.shard(),
                                id -> new ShardReport(id, replica.table(), new TreeMap<>()))
                        .replicas()
                        .put(node.name(), replica);
        return List.copyOf(shards.values());
    }
}
