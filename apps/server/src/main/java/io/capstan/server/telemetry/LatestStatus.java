package io.capstan.server.telemetry;

import io.capstan.core.statistics.NodeStatistics;
import io.capstan.node.host.Host;
import io.capstan.node.host.HostMetrics;
import io.capstan.node.host.NodeStatus;
import java.util.Optional;

/// The node's latest published status. The host's thread publishes it between two turns, and any
/// thread reads it, so that reading costs the host nothing.
///
/// Published after a turn, at most every [#INTERVAL_NANOS]. Heartbeats cause turns more often than
/// that, so the status is hardly ever older.
public final class LatestStatus {
    static final long INTERVAL_NANOS = 1_000_000_000L;

    /// The same for sizes and loads, which change slowly unless replicas come or go.
    private static final long STATISTICS_INTERVAL_NANOS = 5_000_000_000L;

    /// A node's status and its counters at one moment.
    public record Snapshot(NodeStatus status, HostMetrics figures) {}

    private volatile Optional<Snapshot> latest = Optional.empty();
    private volatile Optional<NodeStatistics> statistics = Optional.empty();

    private volatile CatalogFigures catalog = CatalogFigures.NONE;

    /// Used only by the host's thread.
    private long nextPublishNanos = Long.MIN_VALUE;

    private long nextStatisticsNanos = Long.MIN_VALUE;

    /// Called after each turn, on the host's thread.
    public void publishAfterTurn(Host host, long nowNanos) {
        if (nowNanos < nextPublishNanos) return;
        NodeStatus status = host.status();
        int replicasBefore = latest.map(before -> before.status.replicas().size()).orElse(-1);
        if (nowNanos >= nextStatisticsNanos || status.replicas().size() != replicasBefore) {
            publish(host.statistics(nowNanos));
            catalog = CatalogFigures.of(host.knowledge().catalog());
            nextStatisticsNanos = nowNanos + STATISTICS_INTERVAL_NANOS;
        }
        publish(new Snapshot(status, host.metrics()));
        nextPublishNanos = nowNanos + INTERVAL_NANOS;
    }

    void publish(NodeStatistics now) {
        statistics = Optional.of(now);
    }

    Optional<NodeStatistics> statistics() {
        return statistics;
    }

    CatalogFigures catalog() {
        return catalog;
    }

    void publish(Snapshot now) {
        latest = Optional.of(now);
    }

    /// The latest snapshot; empty before the node's first turn.
    public Optional<Snapshot> latest() {
        return latest;
    }
}
