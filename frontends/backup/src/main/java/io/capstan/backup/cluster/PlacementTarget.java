package io.capstan.backup.cluster;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.ClusterPlacements;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.PlacementCheck;
import io.capstan.core.request.Refusal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The nodes of the cluster into which placements are restored.
public final class PlacementTarget {
    private final Map<String, NodeId> byName = new TreeMap<>();
    private final PlacementCheck check;
    private final boolean hasPlacements;

    public PlacementTarget(CapstanClient client) {
        ClusterCatalog catalog = client.catalog(ReadOptions.DEFAULT);
        catalog.nodes().forEach(node -> byName.put(node.name(), node.id()));
        byName.values().removeAll(ClusterJobs.drainedNodes(catalog));
        for (JobEntry job : catalog.jobs())
            if (job.isRunning()) byName.values().remove(job.work().node());
        check =
                new PlacementCheck(
                        ClusterPlacements.localities(catalog), List.copyOf(byName.values()));
        hasPlacements = Snapshot.clusterVersion(client) >= Feature.DIRECTORIES.since();
    }

    /// Whether the cluster's version has placements and directories.
    public boolean hasPlacements() {
        return hasPlacements;
    }

    /// Why a table with this policy cannot have the saved placement here; empty if it can.
    public Optional<String> problem(TablePolicy policy, Placement saved) {
        return saved.nodes().values().stream()
                .filter(name -> !byName.containsKey(name))
                .map(name -> "no node that takes replicas is named " + name)
                .findFirst()
                .or(() -> check.refusal(policy, here(saved)).map(Refusal::message));
    }

    /// With the ids that its nodes have in this cluster.
    public Placement here(Placement saved) {
        SortedMap<NodeId, String> nodes = new TreeMap<>();
        saved.nodes()
                .values()
                .forEach(name -> nodes.put(Objects.requireNonNull(byName.get(name)), name));
        return nodes.isEmpty() ? saved : saved.onNodes(nodes);
    }
}
