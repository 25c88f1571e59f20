package io.capstan.server.telemetry;

import io.capstan.core.catalog.BackupSchedule;
import io.capstan.kernel.actor.Liveness;
import io.capstan.server.history.Sample;
import io.capstan.server.history.Series;
import io.capstan.sqlstore.sink.SinkDefinition;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.lang.management.ManagementFactory;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Turns a node's metrics into samples for its history. For one thread; it asks nothing of the
/// host.
public final class SeriesSampler {
    /// What only grows, so that a sample needs two readings.
    private record Totals(
            long nanos,
            RequestTotals requests,
            double statements,
            double failedStatements,
            double statementSeconds,
            double processorSeconds,
            double gcSeconds,
            double syncs,
            double syncSeconds) {}

    private final MeterRegistry registry;
    private final LatestStatus status;
    private final JobMetrics jobs;
    private final long startNanos = System.nanoTime();
    private Totals before;

    SeriesSampler(MeterRegistry registry, LatestStatus status, JobMetrics jobs) {
        this.jobs = jobs;
        this.registry = registry;
        this.status = status;
        before = totals();
    }

    /// Its rates are those since the last call.
    public Sample next(long nowMillis) {
        Totals now = totals();
        Map<Series, Double> values = new EnumMap<>(Series.class);
        addRates(now, values);
        addProcess(values);
        addNode(values);
        values.put(Series.SINK_LAG_SECONDS, jobs.maxLagSeconds(SinkDefinition.KIND, nowMillis));
        values.put(Series.BACKUP_AGE_SECONDS, jobs.maxLagSeconds(BackupSchedule.KIND, nowMillis));
        before = now;
        return new Sample(nowMillis, values);
    }

    private Totals totals() {
        return new Totals(
                System.nanoTime(),
                RequestTotals.of(registry),
                counted(Metric.SQL_COMPLETED),
                counted(Metric.SQL_FAILED),
                counted(Metric.SQL_TIME),
                ProcessHandle.current()
                        .info()
                        .totalCpuDuration()
                        .map(time -> time.toNanos() / 1e9)
                        .orElse(Double.NaN),
                seconds("jvm.gc.pause"),
                registry.find(Metric.FSYNC.key()).timers().stream().mapToDouble(Timer::count).sum(),
                seconds(Metric.FSYNC.key()));
    }

    private void addRates(Totals now, Map<Series, Double> values) {
        double seconds = (now.nanos - before.nanos) / 1e9;
        double statements = now.statements - before.statements;
        RequestTotals requests = now.requests.since(before.requests);
        values.put(Series.REQUESTS, requests.done() / seconds);
        values.put(Series.FAILED_REQUESTS, requests.failed() / seconds);
        values.put(Series.MEDIAN_MILLIS, requests.quantileMillis(0.5));
        values.put(Series.P99_MILLIS, requests.quantileMillis(0.99));
        values.put(Series.STATEMENTS, statements / seconds);
        values.put(
                Series.FAILED_STATEMENTS,
                (now.failedStatements - before.failedStatements) / seconds);
        values.put(
                Series.STATEMENT_MILLIS,
                1e3 * (now.statementSeconds - before.statementSeconds) / statements);
        values.put(
                Series.PROCESSOR_SHARE,
                (now.processorSeconds - before.processorSeconds)
                        / seconds
                        / Runtime.getRuntime().availableProcessors());
        values.put(Series.GC_SHARE, (now.gcSeconds - before.gcSeconds) / seconds);
        values.put(
                Series.SYNC_MILLIS,
                1e3 * (now.syncSeconds - before.syncSeconds) / (now.syncs - before.syncs));
    }

    private void addProcess(Map<Series, Double> values) {
        Runtime jvm = Runtime.getRuntime();
        values.put(Series.CORES, (double) jvm.availableProcessors());
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        if (load >= 0) values.put(Series.MACHINE_LOAD, load);
        values.put(Series.HEAP_BYTES, (double) (jvm.totalMemory() - jvm.freeMemory()));
        values.put(Series.HEAP_LIMIT_BYTES, (double) jvm.maxMemory());
        values.put(Series.RESIDENT_BYTES, (double) ResidentMemory.bytes());
        values.put(Series.UPTIME_SECONDS, (System.nanoTime() - startNanos) / 1e9);
    }

    private void addNode(Map<Series, Double> values) {
        values.put(Series.DISK_BYTES, gauge(Metric.DISK_SIZE));
        values.put(Series.DISK_USED_SHARE, 1 - gauge(Metric.DISK_FREE) / gauge(Metric.DISK_SIZE));
        values.put(Series.CONNECTIONS, gauge(Metric.CONNECTIONS));
        values.put(Series.LEADERS, gauge(Metric.SHARDS_LED));
        values.put(Series.WITHOUT_LEADER, gauge(Metric.SHARDS_WITHOUT_LEADER));
        // Just after its start a node knows no sizes, which would look like a loss of its data.
        status.statistics()
                .filter(node -> node.bytes() > 0)
                .ifPresent(node -> values.put(Series.DATA_BYTES, (double) node.bytes()));
        status.latest()
                .ifPresent(now ->
                        values.put(
                                Series.UNHEARD_NODES,
                                (double)
                                        now.status().peers().stream()
                                                .filter(peer -> peer.liveness() != Liveness.ALIVE)
                                                .count()));
    }

    private double gauge(Metric metric) {
        return registry.find(metric.key()).gauges().stream().mapToDouble(Gauge::value).sum();
    }

    private double counted(Metric metric) {
        return registry.find(metric.key()).functionCounters().stream()
                .mapToDouble(FunctionCounter::count)
                .sum();
    }

    private double seconds(String timer) {
        return registry.find(timer).timers().stream()
                .mapToDouble(each -> each.totalTime(TimeUnit.SECONDS))
                .sum();
    }
}
