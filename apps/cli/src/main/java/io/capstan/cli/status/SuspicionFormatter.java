package io.capstan.cli.status;

import io.capstan.cli.common.TextTable;
import io.capstan.json.JsonObject;
import io.capstan.server.health.ClusterReport;
import io.capstan.server.health.NodeReport;
import io.capstan.server.health.NodeReport.PeerReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Formats which node considers which other one suspected or dead, for how long, and why: one line
/// per pair, ordered by the suspected node. This way a broken link looks different from a crashed
/// node.
final class SuspicionFormatter {
    private record Suspicion(String by, PeerReport of) {
        /// The other nodes that have probed it without an answer.
        List<String> others() {
            return of.accusers().stream()
                    .filter(each -> !each.equals(by) && !each.equals(of.name()))
                    .toList();
        }
    }

    private final List<Suspicion> all = new ArrayList<>();

    SuspicionFormatter(ClusterReport report) {
        for (ClusterReport.Node node : report.nodes())
            for (PeerReport peer : node.report().map(NodeReport::peers).orElse(List.of()))
                if (!peer.why().isEmpty()) all.add(new Suspicion(node.name(), peer));
        all.sort(Comparator.comparing((Suspicion each) -> each.of.name()));
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /// For people.
    List<String> lines() {
        TextTable rows = new TextTable("SUSPECT", "HELD", "BY", "FOR", "CONFIRMED", "WHY");
        for (Suspicion each : all)
            rows.row(
                    each.of.name(),
                    each.of.liveness(),
                    each.by,
                    Duration.ofMillis(each.of.forMillis()).toSeconds() + " s",
                    each.others().isEmpty() ? "-" : "by " + String.join(", ", each.others()),
                    each.of.why());
        return rows.lines();
    }

    /// For programs, one object per line.
    List<String> json() {
        return all.stream().map(SuspicionFormatter::json).toList();
    }

    private static String json(Suspicion each) {
        return new JsonObject()
                .put("suspect", each.of.name())
                .put("held", each.of.liveness())
                .put("by", each.by)
                .put("for_ms", each.of.forMillis())
                .put("confirmed_by", each.others())
                .put("why", each.of.why())
                .toString();
    }
}
