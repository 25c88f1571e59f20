package io.capstan.cli.status;

import io.capstan.cli.common.JsonText;
import io.capstan.cli.common.TextTable;
import io.capstan.client.net.Address;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.server.admin.ClusterHealth;
import io.capstan.server.admin.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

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

        long leads() {
            return replicaReports().stream().filter(NodeReport.ReplicaReport::leads).count();
        }

        boolean isAlive() {
            return state().equals("alive");
        }

        List<NodeReport.LostReport> lostReplicas() {
            return report.map(NodeReport::lost).orElse(List.of());
        }

        List<NodeReport.ReplicaReport> replicaReports() {
            return report.map(NodeReport::replicas).orElse(List.of());
        }

        int replicas() {
            return replicaReports().size();
        }
    }

    /// What the nodes' reports say about the replicas of each shard.
    ClusterHealth health() {
        return ClusterHealth.of(reports());
    }

    private List<NodeReport> reports() {
        return nodes.stream().flatMap(node -> node.report().stream()).toList();
    }

    boolean isCutOff(Node node) {
        return node.isAlive() && node.report().orElseThrow().isCutOffFrom(reports());
    }

    private String state(Node node) {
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

    boolean lacksSystemLeader() {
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

    List<ShardReport> shards() {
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

    /// For people: problems with advice, tables of nodes, tables and shards, and the running jobs.
    public List<String> lines(
            List<TableEntry> tables, List<ShardDescriptor> shards, JobFormatter jobs) {
        List<String> lines = new ArrayList<>();
        lines.add("cluster " + cluster);
        lines.add(version().line());
        lines.addAll(ClusterProblems.of(this).problems());
        lines.add(FaultTolerance.describe(this, tables, shards));
        lines.add("");
        TextTable nodeRows = new TextTable("NODE", "ADDRESS", "REPLICAS", "LEADS", "STATE");
        for (Node node : nodes)
            nodeRows.row(
                    node.name(),
                    node.address(),
                    Integer.toString(node.replicas()),
                    Long.toString(node.leads()),
                    state(node));
        lines.addAll(nodeRows.lines());
        lines.add("");
        SuspicionReport suspicions = new SuspicionReport(this);
        if (!suspicions.isEmpty()) {
            lines.addAll(suspicions.lines());
            lines.add("");
        }
        if (!jobs.running().isEmpty()) {
            lines.addAll(jobs.running());
            lines.add("");
        }
        TextTable tableRows = new TextTable("TABLE", "REPLICATION", "REPLICAS", "SHARDS", "READS");
        for (TableEntry table : tables)
            tableRows.row(
                    table.name(),
                    table.policy().replication(),
                    Integer.toString(table.policy().replicas()),
                    Integer.toString(table.policy().shards()),
                    table.policy().consistency().toString());
        lines.addAll(tableRows.lines());
        lines.add("");
        lines.addAll(shardLines(tables));
        return lines;
    }

    private List<String> shardLines(List<TableEntry> tables) {
        TextTable rows = new TextTable("SHARD", "TABLE", "LEADER", "TERM", "APPLIED");
        for (ShardReport shard : shards())
            rows.row(
                    "s" + shard.id(),
                    nameOf(shard.table(), tables),
                    shard.leaderText(),
                    Long.toString(shard.term()),
                    shard.applied());
        return rows.lines();
    }

    private static String nameOf(long table, List<TableEntry> tables) {
        return tables.stream()
                .filter(t -> t.id().value() == table)
                .map(TableEntry::name)
                .findFirst()
                .orElse(table == 1 ? "system" : "t" + table);
    }

    /// For programs: one object per node, then per shard, then per job.
    public List<String> json(List<TableEntry> tables, JobFormatter jobs) {
        List<String> lines = new ArrayList<>();
        for (Node node : nodes)
            lines.add(
                    String.format(
                            Locale.ROOT,
                            "{\"node\":%s,\"address\":%s,\"replicas\":%d,\"leads\":%d,\"state\":%s}",
                            JsonText.quoted(node.name()),
                            JsonText.quoted(node.address()),
                            node.replicas(),
                            node.leads(),
                            JsonText.quoted(state(node))));
        for (ShardReport shard : shards())
            lines.add(
                    String.format(
                            Locale.ROOT,
                            "{\"shard\":%d,\"table\":%s,\"leader\":%s,\"term\":%d,\"applied\":%s}",
                            shard.id(),
                            JsonText.quoted(nameOf(shard.table(), tables)),
                            JsonText.quoted(shard.leaderText()),
                            shard.term(),
                            applied(shard)));
        lines.addAll(new SuspicionReport(this).json());
        lines.addAll(jobs.json());
        return lines;
    }

    private static String applied(ShardReport shard) {
        return shard.replicas().entrySet().stream()
                .map(r -> JsonText.quoted(r.getKey()) + ":" + r.getValue().applied())
                .collect(Collectors.joining(",", "{", "}"));
    }
}
