package io.capstan.cli.status;

import io.capstan.cli.job.JobView;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ClusterJobs;
import io.capstan.core.catalog.ClusterSetting;
import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.Standstills;
import io.capstan.core.id.NodeId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.server.health.ClusterReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What `capstan status` says about jobs, drained nodes and the cluster's settings.
record JobNotices(
        List<Job> unfinished,
        List<String> drained,
        ClusterSettings settings,
        Standstills standstills) {
    static JobNotices of(ClusterCatalog catalog) {
        List<NodeId> drained = ClusterJobs.drainedNodes(catalog);
        List<NodeEntry> nodes = drained.isEmpty() ? List.of() : catalog.nodes();
        return new JobNotices(
                ClusterJobs.all(catalog).stream().filter(job -> !job.hasEnded()).toList(),
                nodes.stream()
                        .filter(node -> drained.contains(node.id()))
                        .map(NodeEntry::name)
                        .sorted()
                        .toList(),
                ClusterJobs.settings(catalog),
                ClusterJobs.standstills(catalog));
    }

    /// What an operator has to decide, or may want to do.
    List<String> advice(ClusterReport report, List<ShardDescriptor> shards, List<NodeEntry> nodes) {
        List<String> lines = new ArrayList<>();
        for (Job job : unfinished)
            if (job.needsDecision())
                lines.add("job " + job.id() + " (" + job.description() + ") " + job.detail());
        for (NodeEntry node : nodes)
            if (isDown(report, node)
                    && shards.stream().noneMatch(shard -> shard.replicaOn(node.id()).isPresent()))
                lines.add(
                        node.name()
                                + " holds no replicas; if it will not return: capstan node remove "
                                + node.name());
        for (String name : drained)
            lines.add(
                    name
                            + " is drained and gets no replicas; to undo that: capstan node undrain "
                            + name);
        suggestion().ifPresent(lines::add);
        return lines;
    }

    private static boolean isDown(ClusterReport report, NodeEntry node) {
        return report.nodes().stream()
                .anyMatch(each -> each.name().equals(node.name()) && !each.isAlive());
    }

    /// A switch that somebody has set, also to `off`, is not suggested again.
    private Optional<String> suggestion() {
        List<String> unset =
                ClusterSettings.AUTOMATION.stream()
                        .filter(setting -> !settings.isSet(setting))
                        .map(ClusterSetting::settingName)
                        .toList();
        if (unset.isEmpty() || !settings.areAvailable()) return Optional.empty();
        return Optional.of(
                "off since the upgrade: "
                        + String.join(", ", unset)
                        + "; to switch on: capstan cluster set "
                        + String.join("=on ", unset)
                        + "=on");
    }

    List<String> lines() {
        return unfinished.stream()
                .filter(job -> !job.needsDecision())
                .map(job -> JobView.of(job, standstills).line())
                .toList();
    }

    List<String> json() {
        return unfinished.stream()
                .map(job -> JobView.of(job, standstills).json().toString())
                .toList();
    }
}
