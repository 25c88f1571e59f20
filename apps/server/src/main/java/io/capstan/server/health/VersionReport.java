package io.capstan.server.health;

import io.capstan.core.format.ClusterVersion;
import java.util.ArrayList;
import java.util.List;

/// Which version a cluster is at, and what it could be raised to, as its nodes say.
///
/// - `active`: the lowest that any node uses.
/// - `wanted`: to which it is being raised; equal to `active` if it is not.
/// - `newest`: the newest that any node's program supports.
/// - `tooOld`: nodes whose programs do not support `newest`, each with what it supports.
/// - `silent`: nodes that do not answer.
public record VersionReport(
        long active, long wanted, long newest, List<String> tooOld, List<String> silent) {
    public VersionReport {
        tooOld = List.copyOf(tooOld);
        silent = List.copyOf(silent);
    }

    static VersionReport of(ClusterReport cluster) {
        List<NodeReport> answers = cluster.reports();
        long newest =
                answers.stream()
                        .mapToLong(node -> node.version().newest())
                        .max()
                        .orElse(ClusterVersion.FIRST);
        return new VersionReport(
                answers.stream()
                        .mapToLong(node -> node.version().active())
                        .min()
                        .orElse(ClusterVersion.FIRST),
                answers.stream()
                        .mapToLong(node -> node.version().wanted())
                        .max()
                        .orElse(ClusterVersion.FIRST),
                newest,
                answers.stream()
                        .filter(node -> node.version().newest() < newest)
                        .map(node ->
                                node.name()
                                        + " (supports versions up to "
                                        + node.version().newest()
                                        + ")")
                        .toList(),
                cluster.nodes().stream()
                        .filter(node -> node.report().isEmpty())
                        .map(ClusterReport.Node::name)
                        .toList());
    }

    /// Whether all nodes answer and support a higher version.
    public boolean canBeRaised() {
        return newest > active && obstacles().isEmpty();
    }

    /// What keeps the cluster from being raised to `newest`, a sentence each.
    public List<String> obstacles() {
        List<String> obstacles = new ArrayList<>();
        if (!tooOld.isEmpty())
            obstacles.add("start with a newer Capstan: " + String.join(", ", tooOld));
        if (!silent.isEmpty()) obstacles.add("start or remove: " + String.join(", ", silent));
        return obstacles;
    }

    /// For people.
    public String line() {
        String now = "version " + active;
        if (newest <= active) return now + ", the newest that its nodes support";
        if (!obstacles().isEmpty())
            return now
                    + "; before it can be raised to "
                    + newest
                    + ", "
                    + String.join("; ", obstacles());
        return wanted > active
                ? now + ", being raised to " + wanted
                : now + "; can be raised to " + newest + ": capstan upgrade finish";
    }
}
