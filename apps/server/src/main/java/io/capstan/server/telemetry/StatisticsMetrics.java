package io.capstan.server.telemetry;

import io.capstan.core.id.TableId;
import io.capstan.core.statistics.Load;
import io.capstan.core.statistics.NodeStatistics;
import io.capstan.core.statistics.ReplicaStatistics;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;

/// The metrics of the node's disk, and of the sizes and loads of its replicas, by table.
final class StatisticsMetrics {
    /// So many of the largest tables, and as many of the busiest, have series of their own.
    static final int MAX_TABLES = 16;

    private static final Tags OTHER_TABLES = Tags.of("table", "other", "table_name", "");

    private record Sum(long bytes, Load load) {
        Sum plus(Sum other) {
            return new Sum(bytes + other.bytes, load.plus(other.load));
        }
    }

    private final MeterRegistry registry;
    private final LatestStatus latest;
    private final DisplayNames names;
    private final MultiGauge sizes;
    private final MultiGauge reads;
    private final MultiGauge writes;

    StatisticsMetrics(MeterRegistry registry, LatestStatus latest, DisplayNames names) {
        this.registry = registry;
        this.latest = latest;
        this.names = names;
        sizes = byTable(Metric.TABLE_SIZE);
        reads = byTable(Metric.TABLE_READS);
        writes = byTable(Metric.TABLE_WRITES);
        gauge(Metric.DISK_FREE, NodeStatistics::freeBytes);
        gauge(Metric.DISK_SIZE, NodeStatistics::totalBytes);
        gauge(Metric.LARGEST_SHARD, node -> max(node, ReplicaStatistics::bytes));
        gauge(Metric.BUSIEST_SHARD, node -> max(node, each -> each.load().perSecond()));
    }

    private MultiGauge byTable(Metric metric) {
        return MultiGauge.builder(metric.key())
                .description(metric.doc())
                .baseUnit(NodeMetrics.unit(metric))
                .register(registry);
    }

    /// Not a number before the first turn: 0 would look like a full disk.
    private void gauge(Metric metric, ToDoubleFunction<NodeStatistics> figure) {
        Gauge.builder(
                        metric.key(),
                        () -> latest.statistics().map(figure::applyAsDouble).orElse(Double.NaN))
                .description(metric.doc())
                .baseUnit(NodeMetrics.unit(metric))
                .register(registry);
    }

    private static double max(NodeStatistics node, ToDoubleFunction<ReplicaStatistics> figure) {
        return node.replicas().stream().mapToDouble(figure).max().orElse(0);
    }

    void refresh() {
        Map<TableId, Sum> tables = new TreeMap<>();
        for (ReplicaStatistics each :
                latest.statistics().map(NodeStatistics::replicas).orElse(List.of()))
            tables.merge(each.table(), new Sum(each.bytes(), each.load()), Sum::plus);
        Set<TableId> named = new TreeSet<>(first(tables, Sum::bytes));
        named.addAll(first(tables, sum -> sum.load.perSecond()));
        Map<Tags, Sum> series = new HashMap<>();
        tables.forEach((table, sum) ->
                series.merge(named.contains(table) ? labels(table) : OTHER_TABLES, sum, Sum::plus));
        publish(sizes, series, Sum::bytes);
        publish(reads, series, sum -> sum.load.readsPerSecond());
        publish(writes, series, sum -> sum.load.writesPerSecond());
    }

    private static List<TableId> first(Map<TableId, Sum> tables, ToDoubleFunction<Sum> figure) {
        return tables.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.comparingDouble(figure).reversed()))
                .limit(MAX_TABLES)
                .map(Map.Entry::getKey)
                .toList();
    }

    private Tags labels(TableId table) {
        String name = table.equals(TableId.SYSTEM) ? "system" : names.of(table);
        return Tags.of("table", table.toString(), "table_name", name);
    }

    private static void publish(
            MultiGauge gauge, Map<Tags, Sum> series, ToDoubleFunction<Sum> figure) {
        gauge.register(
                series.entrySet().stream()
                        .<Row<?>>map(each ->
                                Row.of(each.getKey(), figure.applyAsDouble(each.getValue())))
                        .toList(),
                true);
    }
}
