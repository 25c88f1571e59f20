package io.capstan.cli.node;

import io.capstan.cli.common.TextTable;
import io.capstan.cli.status.LocalityColumn;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.NodeId;
import io.capstan.json.JsonObject;
import io.capstan.server.health.ClusterReport;
import io.capstan.server.health.NodeState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Formats the nodes in the catalog, with address, state, replicas and current job.
public final class NodeFormatter {
    private static final NodeState UNKNOWN = new NodeState("unknown", 0, 0);

    private final List<NodeEntry> nodes;
    private final Optional<ClusterReport> report;
    private final List<JobEntry> jobs;
    private final List<NodeId> drained;
    private final LocalityColumn localities;

    /// `report`: the nodes' own status; empty if none could be asked.
    public NodeFormatter(
            List<NodeEntry> nodes,
            Optional<ClusterReport> report,
            List<JobEntry> jobs,
            List<NodeId> drained,
            LocalityColumn localities) {
        this.localities = localities;
        this.drained = drained;
        this.nodes = nodes.stream().sorted(Comparator.comparing(NodeEntry::name)).toList();
        this.report = report;
        this.jobs = jobs;
    }

    /// For people.
    public List<String> lines() {
        TextTable rows =
                new TextTable(
                        localities.titles(
                                "NODE", "ID", "ADDRESS", "REPLICAS", "LEADS", "JOB", "STATE"));
        for (NodeEntry node : nodes) {
            NodeState standing = nodeState(node);
            rows.row(
                    localities.row(
                            node.name(),
                            node.id().toString(),
                            node.address(),
                            Integer.toString(standing.replicas()),
                            Long.toString(standing.leads()),
                            job(node).map(job -> Long.toString(job.id())).orElse("-"),
                            standing.state() + (drained.contains(node.id()) ? ", drained" : "")));
        }
        return rows.lines();
    }

    /// For programs, one object per line.
    public List<String> json() {
        return nodes.stream().map(this::json).toList();
    }

    private String json(NodeEntry node) {
        NodeState standing = nodeState(node);
        JsonObject json =
                new JsonObject()
                        .put("node", node.name())
                        .put("id", node.id())
                        .put("address", node.address())
                        .put("replicas", standing.replicas())
                        .put("leads", standing.leads());
        job(node).ifPresent(job -> json.put("job", job.id()));
        if (drained.contains(node.id())) json.put("drained", true);
        return json.putAll(localities.fields(node.name()))
                .put("state", standing.state())
                .toString();
    }

    private NodeState nodeState(NodeEntry node) {
        return report.flatMap(all -> all.nodeState(node.name())).orElse(UNKNOWN);
    }

    /// The job that moves replicas off this node, or onto it.
    private Optional<JobEntry> job(NodeEntry node) {
        return jobs.stream()
                .filter(JobEntry::isRunning)
                .filter(job ->
                        job.work().node().equals(node.id())
                                || job.work().target().equals(Optional.of(node.id())))
                .findFirst();
    }
}
