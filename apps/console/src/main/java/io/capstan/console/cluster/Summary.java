package io.capstan.console.cluster;

import io.capstan.server.health.ClusterProblems;
import io.capstan.server.health.ClusterReport;
import io.capstan.server.health.FaultTolerance;
import io.capstan.server.health.OverloadReport;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What `capstan status` says first: the problems with advice, and whether another node may fail.
///
/// `spareNodes`: how many may fail; -1 if a shard refuses requests; empty if that is unknown.
public record Summary(
        List<String> problems,
        String faultTolerance,
        Optional<Integer> spareNodes,
        String version) {
    static Summary of(ClusterSample sample) {
        ClusterReport report = sample.report();
        return new Summary(
                Stream.concat(
                                ClusterProblems.of(report).problems().stream(),
                                OverloadReport.lines(report).stream())
                        .toList(),
                FaultTolerance.describe(report, sample.tables(), sample.shards()),
                FaultTolerance.of(report, sample.tables(), sample.shards())
                        .map(known -> known.weakest().spareNodes()),
                report.reports().isEmpty() ? "" : report.version().line());
    }
}
