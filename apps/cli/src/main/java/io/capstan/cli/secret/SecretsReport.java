package io.capstan.cli.secret;

import io.capstan.cli.status.AdminClient;
import io.capstan.core.format.Feature;
import io.capstan.core.secret.SecretKeys;
import io.capstan.server.health.ClusterReport;
import io.capstan.server.secret.KeyReport;
import io.capstan.server.secret.SecretCounts;
import io.capstan.server.telemetry.LogLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Which keys the nodes have, and which keys the stored secrets need.
///
/// @param nodes by name; empty for a node that did not answer
/// @param stored empty if no node could count them
public record SecretsReport(
        SortedMap<String, Optional<KeyReport>> nodes, Optional<SecretCounts> stored) {
    public static final String HOW_TO_REPLACE =
            "replace access keys ('capstan user key create', then 'revoke') and the passwords and tokens of sinks, backups and sagas; see docs/operate/encryption.md";

    public static SecretsReport of(AdminClient pages, ClusterReport cluster) {
        SortedMap<String, Optional<KeyReport>> nodes = new TreeMap<>();
        for (ClusterReport.Node node : cluster.nodes())
            nodes.put(node.name(), get(pages, node, KeyReport.PATH).map(KeyReport::parse));
        return new SecretsReport(
                nodes,
                cluster.nodes().stream()
                        .flatMap(node -> get(pages, node, SecretCounts.PATH).stream())
                        .findFirst()
                        .map(SecretCounts::parse));
    }

    private static Optional<String> get(AdminClient pages, ClusterReport.Node node, String path) {
        return node.report()
                .flatMap(_ -> pages.get(node.admin(), path))
                .filter(AdminClient.AdminResponse::isOk)
                .map(AdminClient.AdminResponse::body);
    }

    /// The keys that stored secrets need, or that a node encrypts new ones with.
    public SortedSet<String> keysInUse() {
        SortedSet<String> keys = new TreeSet<>(counts().keySet());
        reports().forEach(node -> keys.add(node.sealing()));
        keys.remove("");
        return keys;
    }

    /// What does not work at present.
    public List<String> failures() {
        List<String> failures = new ArrayList<>();
        for (String key : keysInUse()) {
            String lacking = names(node -> !node.keys().contains(key));
            if (!lacking.isEmpty())
                failures.add(
                        "key "
                                + key
                                + " is in use, but missing on "
                                + lacking
                                + "; give all nodes a key file with it ("
                                + SecretKeys.SETTING
                                + ")");
        }
        return failures;
    }

    /// Why not all secrets are known to be under the newest key.
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        nodes.forEach((name, report) -> {
            String problem =
                    report.map(KeyReport::problem)
                            .orElse(
                                    "its keys are unknown, because it is down or runs an older release");
            if (!problem.isEmpty()) warnings.add(name + ": " + problem);
        });
        if (failures().isEmpty()) progress().ifPresent(warnings::add);
        return warnings;
    }

    /// The secrets that are older than the key file. Encrypting them has not made them safe.
    public Optional<String> onceClear() {
        return stored.filter(counts -> counts.onceClear() > 0)
                .map(counts -> {
                    String names = LogLine.printable(String.join(", ", counts.onceClearNames()));
                    String more = counts.onceClear() > counts.onceClearNames().size() ? ", …" : "";
                    return "older files and backups may still have the clear text of "
                            + (counts.onceClear() == 1
                                    ? "1 secret"
                                    : counts.onceClear() + " secrets")
                            + (names.isEmpty() ? "" : " (" + names + more + ")");
                });
    }

    private Optional<String> progress() {
        List<String> newest = reports().map(KeyReport::newest).distinct().toList();
        if (newest.stream().allMatch(String::isEmpty))
            return Optional.of(
                    "the cluster stores secrets in clear text; run 'capstan secrets create-key FILE', and start all nodes with --key-file FILE");
        if (newest.size() > 1)
            return Optional.of("the nodes' key files differ; copy the newest to all of them");
        if (!names(node -> node.sealing().isEmpty()).isEmpty())
            return Optional.of(
                    "encrypting secrets needs cluster version "
                            + Feature.SEALED_SECRETS.since()
                            + "; run: capstan upgrade finish");
        if (stored.isEmpty())
            return Optional.of(
                    "no node could count the stored secrets in time; see 'capstan status', or give a longer --deadline");
        return newest.containsAll(counts().keySet()) && newest.containsAll(keysInUse())
                ? Optional.empty()
                : Optional.of(
                        "the nodes are still changing to key "
                                + newest.getFirst()
                                + "; ask again in a few seconds, or see 'capstan job list'");
    }

    SortedMap<String, Long> counts() {
        return stored.map(SecretCounts::byKey).orElseGet(TreeMap::new);
    }

    private Stream<KeyReport> reports() {
        return nodes.values().stream().flatMap(Optional::stream);
    }

    private String names(Predicate<KeyReport> which) {
        return nodes.entrySet().stream()
                .filter(node -> node.getValue().filter(which).isPresent())
                .map(Map.Entry::getKey)
                .collect(Collectors.joining(", "));
    }
}
