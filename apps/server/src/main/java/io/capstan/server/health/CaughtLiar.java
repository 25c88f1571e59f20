package io.capstan.server.health;

import io.capstan.core.attest.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// A node whose replica of a shard has lied, by the word of more than f other nodes. At least one
/// of those is honest, so liars alone cannot have an honest replica named.
///
/// `lie` is what most of them have seen, and `witnesses` are their names.
public record CaughtLiar(String node, long shard, String lie, List<String> witnesses) {
    private record Accused(String id, long shard) {}

    public static List<CaughtLiar> findIn(ClusterReport report) {
        Map<Accused, SortedMap<String, String>> liesByWitness = new LinkedHashMap<>();
        for (ClusterReport.Node witness : report.nodes())
            for (NodeReport.AccusationReport each :
                    witness.report().map(NodeReport::accusations).orElse(List.of()))
                liesByWitness
                        .computeIfAbsent(
                                new Accused(each.node(), each.shard()), _ -> new TreeMap<>())
                        .put(witness.name(), each.lie());

        List<CaughtLiar> caught = new ArrayList<>();
        liesByWitness.forEach((accused, lies) -> {
            if (lies.size() >= Statement.quorum(voters(report, accused.shard)))
                caught.add(
                        new CaughtLiar(
                                nameOf(report, accused.id),
                                accused.shard,
                                mostFrequent(lies.values()),
                                List.copyOf(lies.keySet())));
        });
        return caught;
    }

    /// The median of what its replicas say, because liars would state the number that suits them.
    private static int voters(ClusterReport report, long shard) {
        List<Long> stated =
                report.shards().stream()
                        .filter(each -> each.id() == shard)
                        .flatMap(each -> each.replicas().values().stream())
                        .map(NodeReport.ReplicaReport::voters)
                        .filter(voters -> voters > 0)
                        .sorted()
                        .toList();
        return stated.isEmpty()
                ? 0
                : Math.clamp(stated.get(stated.size() / 2), 0, Integer.MAX_VALUE);
    }

    /// By the word of its peers: the node itself could claim the id of another.
    private static String nameOf(ClusterReport report, String id) {
        List<String> names =
                report.reports().stream()
                        .flatMap(each ->
                                each.peers().stream().filter(peer -> peer.id().equals(id)).limit(1))
                        .map(NodeReport.PeerReport::name)
                        .toList();
        return names.isEmpty() ? id : mostFrequent(names);
    }

    private static String mostFrequent(Collection<String> texts) {
        return Collections.max(
                texts, Comparator.comparing(text -> Collections.frequency(texts, text)));
    }

    String line() {
        return "s"
                + shard
                + " on "
                + node
                + " was caught lying: it "
                + lie
                + ", as "
                + String.join(", ", witnesses)
                + " have seen; stop "
                + node
                + ", then: capstan node replace "
                + node
                + " --with NEW";
    }
}
