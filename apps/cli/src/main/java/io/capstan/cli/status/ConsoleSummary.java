package io.capstan.cli.status;

import io.capstan.console.cluster.ClusterSample;
import io.capstan.console.cluster.Summary;
import io.capstan.server.health.ClusterProblems;
import io.capstan.server.health.ClusterReport;
import io.capstan.server.health.FaultTolerance;
import java.util.Optional;

/// Gives the web console the summary of `capstan status`, so that the two never disagree.
public final class ConsoleSummary {
    private ConsoleSummary() {}

    public static Summary of(ClusterSample sample) {
        ClusterReport report =
                new ClusterReport("", sample.nodes().stream().map(ConsoleSummary::node).toList());
        Optional<FaultTolerance> tolerance =
                FaultTolerance.of(report, sample.tables(), sample.shards());
        boolean anyAnswers = sample.nodes().stream().anyMatch(node -> node.report().isPresent());
        return new Summary(
                ClusterProblems.of(report).problems(),
                FaultTolerance.describe(report, sample.tables(), sample.shards()),
                tolerance.map(known -> known.weakest().spareNodes()),
                anyAnswers ? report.version().line() : "");
    }

    private static ClusterReport.Node node(ClusterSample.Node node) {
        return new ClusterReport.Node(
                node.name(),
                node.entry().address(),
                AdminClient.addressOf(node.entry()),
                node.report(),
                "",
                "");
    }
}
