package io.capstan.server.health;

import io.capstan.core.attest.Statement;
import io.capstan.core.keys.Lie;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A node whose replicas of `shards` have lied, by the word of the nodes named in `witnesses`. That
/// is proof if they are as many as `needed`, f+1: one of those is honest, so liars alone cannot
/// have an honest node named. Otherwise either the node or its witnesses lie.
///
/// `lie` is what most of them have seen.
public record CaughtLiar(
        String node, List<Long> shards, String lie, List<String> witnesses, int needed) {
    private static final int MAX_SHARDS_SHOWN = 3;

    private static final class Testimony {
        final SortedSet<Long> shards = new TreeSet<>();
        final SortedMap<String, String> liesByWitness = new TreeMap<>();
    }

    /// Leaves out what only proven liars say.
    public static List<CaughtLiar> findIn(ClusterReport report) {
        List<CaughtLiar> accused = new ArrayList<>();
        testimonies(report)
                .forEach((id, said) ->
                        nameOf(report, id).ifPresent(name -> accused.add(of(report, name, said))));
        List<String> proven =
                accused.stream().filter(CaughtLiar::isProven).map(CaughtLiar::node).toList();
        accused.removeIf(each -> !each.isProven() && proven.containsAll(each.witnesses));
        return accused;
    }

    private static Map<String, Testimony> testimonies(ClusterReport report) {
        Map<String, Testimony> byAccused = new TreeMap<>();
        for (ClusterReport.Node witness : report.nodes())
            for (NodeReport.AccusationReport each :
                    witness.report().map(NodeReport::accusations).orElse(List.of())) {
                Testimony said = byAccused.computeIfAbsent(each.node(), _ -> new Testimony());
                said.shards.add(each.shard());
                said.liesByWitness.put(witness.name(), isKnown(each.lie()) ? each.lie() : "lied");
            }
        return byAccused;
    }

    /// A liar must not put words of its own into the advice.
    private static boolean isKnown(String lie) {
        return Stream.of(Lie.values()).anyMatch(known -> known.description().equals(lie));
    }

    private static CaughtLiar of(ClusterReport report, String name, Testimony said) {
        int voters = said.shards.stream().mapToInt(shard -> voters(report, shard)).max().orElse(0);
        return new CaughtLiar(
                name,
                List.copyOf(said.shards),
                mostFrequent(said.liesByWitness.values()),
                List.copyOf(said.liesByWitness.keySet()),
                Statement.quorum(voters));
    }

    public boolean isProven() {
        return witnesses.size() >= needed;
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
    private static Optional<String> nameOf(ClusterReport report, String id) {
        List<String> names =
                report.reports().stream()
                        .flatMap(each ->
                                each.peers().stream().filter(peer -> peer.id().equals(id)).limit(1))
                        .map(NodeReport.PeerReport::name)
                        .toList();
        return names.isEmpty() ? Optional.empty() : Optional.of(mostFrequent(names));
    }

    private static String mostFrequent(Collection<String> texts) {
        return Collections.max(
                texts, Comparator.comparingInt(text -> Collections.frequency(texts, text)));
    }

    String line() {
        String where =
                shards.stream()
                                .limit(MAX_SHARDS_SHOWN)
                                .map(shard -> "s" + shard)
                                .collect(Collectors.joining(", "))
                        + (shards.size() > MAX_SHARDS_SHOWN ? " and others" : "");
        String who = String.join(", ", witnesses);
        if (isProven())
            return "%s was caught lying in %s: it %s, as %s have seen; stop %s, then: capstan node replace %s --with NEW"
                    .formatted(node, where, lie, who, node, node);
        return "%s %s in %s, by the word of %s alone; either side may be the liar until %d nodes have seen it"
                        .formatted(node, lie, where, who, needed)
                + "; use the table through other nodes too";
    }
}
