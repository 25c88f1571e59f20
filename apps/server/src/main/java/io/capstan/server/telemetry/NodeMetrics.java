package io.capstan.server.telemetry;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Request;
import io.capstan.kafka.store.ConsumerLags;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.node.control.StandingLease;
import io.capstan.node.host.HostMetrics;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.replica.MemoryUsage;
import io.capstan.saga.engine.SagaCounts;
import io.capstan.server.port.network.RefusalReason;
import io.capstan.server.port.store.StoreScrub;
import io.capstan.serving.node.GatewayHost;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// All metrics of one node, for Prometheus. The host's thread counts events here directly. Gauges
/// come from the latest status in [LatestStatus], so that scrapes cost the host nothing.
///
/// The number of series is bounded: [ShardMetrics] limits the series per shard, and of the texts
/// that clients choose only the names of some tables, groups and topics become labels.
public final class NodeMetrics implements AutoCloseable {
    private static final double MILLIS_A_SECOND = 1_000;
    private static final List<String> PORTS =
            Stream.concat(
                            Stream.of("admin", "native", "sql"),
                            Stream.of(GatewayKind.values()).map(GatewayKind::word))
                    .toList();

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final LatestStatus latestStatus;
    private final JvmGcMetrics gcMetrics = new JvmGcMetrics();
    private final RequestMetrics requestMetrics = new RequestMetrics(registry);
    private final ShardMetrics shardMetrics;
    private final StatisticsMetrics statisticsMetrics;
    private final OverloadMetrics overloadMetrics;
    private final JobMetrics jobMetrics = new JobMetrics(registry);
    private final ConsumerLagMetrics consumerLags = new ConsumerLagMetrics(registry);
    private volatile Optional<Instant> certificateExpiry = Optional.empty();
    private final Timer fsync;
    private final CountersByShard elections = new CountersByShard(registry, Metric.ELECTIONS);
    private final CountersByShard replicaRequests =
            new CountersByShard(registry, Metric.REPLICA_REQUESTS);
    private final Counter leaderChanges = counter(Metric.LEADER_CHANGES);
    private final Counter failovers = counter(Metric.FAILOVERS);
    private final Counter snapshots = counter(Metric.SNAPSHOTS);
    private final Counter repairedRows = counter(Metric.ROWS_MENDED);
    private final Counter suspicions = counter(Metric.SUSPICIONS);
    private final Counter framesRefused = counter(Metric.FRAMES_REFUSED);
    private final Map<String, Map<RefusalReason, Counter>> refusedConnections = new TreeMap<>();

    /// `latestStatus`: the host's latest published status.
    NodeMetrics(LatestStatus latestStatus, DisplayNames names) {
        this.latestStatus = latestStatus;
        shardMetrics = new ShardMetrics(registry, names);
        statisticsMetrics = new StatisticsMetrics(registry, latestStatus, names);
        overloadMetrics = new OverloadMetrics(registry, latestStatus);
        fsync =
                Timer.builder(Metric.FSYNC.key())
                        .description(Metric.FSYNC.doc())
                        .serviceLevelObjectives(RequestMetrics.BUCKETS)
                        .register(registry);
        for (String port : PORTS) refusedConnections.put(port, refusals(port));
        registerHostMetrics();
        registerShardMetrics();
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ClassLoaderMetrics().bindTo(registry);
        gcMetrics.bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
    }

    public GatewayHost.RequestCounter gatewayRequests() {
        return new GatewayMetrics(registry);
    }

    public SeriesSampler newSampler() {
        return new SeriesSampler(registry, latestStatus, jobMetrics);
    }

    public void registerJobs(Supplier<List<StandingLease>> known) {
        jobMetrics.follow(known);
    }

    public void registerConsumerLags(Supplier<List<ConsumerLags.Lag>> latest) {
        consumerLags.follow(latest);
    }

    public RequestTotals requestTotals() {
        return RequestTotals.of(registry);
    }

    private void catalogGauge(Metric metric, ToDoubleFunction<CatalogFigures> figure) {
        Gauge.builder(metric.key(), () -> figure.applyAsDouble(latestStatus.catalog()))
                .description(metric.doc())
                .register(registry);
    }

    private void registerHostMetrics() {
        catalogGauge(Metric.JOBS_NEEDING_DECISION, CatalogFigures::jobsNeedingDecision);
        catalogGauge(Metric.JOBS_STALLED, CatalogFigures::stalledJobs);
        catalogGauge(Metric.TABLES_NOT_AS_DECLARED, CatalogFigures::tablesNotAsDeclared);
        hostCounter(Metric.TURNS, HostMetrics::turns);
        hostCounter(Metric.FRAMES, "direction", "in", HostMetrics::framesIn);
        hostCounter(Metric.FRAMES, "direction", "out", HostMetrics::framesOut);
        hostGauge(Metric.INBOX_FRAMES, HostMetrics::waitingFrames);
        hostGauge(Metric.REQUEST_ACTIVE, HostMetrics::routed);
        hostGauge(Metric.REQUEST_WAITING, HostMetrics::waitingRequests);
        hostGauge(Metric.WAL_SIZE, HostMetrics::logBytes);
        hostGauge(Metric.WAL_SEGMENTS, HostMetrics::logSegments);
        hostGauge(Metric.UNFLUSHED, HostMetrics::unflushedBytes);
        hostGauge(Metric.ROW_CACHE, HostMetrics::rowCacheBytes);
        memoryGauge("limit", MemoryUsage::limit);
        memoryGauge("reserved", MemoryUsage::reserved);
        memoryGauge("rows", MemoryUsage::rows);
        memoryGauge("old_versions", MemoryUsage::oldVersions);
        hostCounter(Metric.MEMORY_TABLE_EVICTIONS, host -> host.memoryTables().evictedRows());
        hostCounter(Metric.MEMORY_TABLE_RESETS, host -> host.memoryTables().resets());
        hostCounter(Metric.ROW_LOOKUPS, "result", "hit", HostMetrics::rowCacheHits);
        hostCounter(Metric.ROW_LOOKUPS, "result", "miss", HostMetrics::rowCacheMisses);
        hostGauge(Metric.CLOCK_UNCERTAINTY, NodeMetrics::uncertainty);
        hostGauge(
                Metric.CLOCK_BEHIND,
                figures -> (double) figures.clockBehindMillis() / MILLIS_A_SECOND);
        statusGauge(Metric.CLUSTER_VERSION, status -> status.version().active());
        statusGauge(Metric.PROGRAM_VERSION, status -> status.version().program().newest());
        Gauge.builder(Metric.CERTIFICATE_EXPIRY.key(), this::certificateSeconds)
                .description(Metric.CERTIFICATE_EXPIRY.doc())
                .baseUnit("seconds")
                .register(registry);
    }

    private double certificateSeconds() {
        return certificateExpiry
                .map(expiry -> (double) Duration.between(Instant.now(), expiry).toSeconds())
                .orElse(Double.POSITIVE_INFINITY);
    }

    void certificateExpires(Instant expiry) {
        certificateExpiry = Optional.of(expiry);
    }

    private void registerShardMetrics() {
        statusGauge(Metric.SHARDS, status -> status.replicas().size());
        statusGauge(Metric.SHARDS_LED, status -> count(status, one -> one.status().isLeader()));
        statusGauge(
                Metric.SHARDS_WITHOUT_LEADER,
                status -> count(status, NodeStatus.ReplicaStatus::lacksLeader));
        statusGauge(Metric.SHARDS_FAILED, status -> count(status, one -> !one.failure().isEmpty()));
        statusGauge(
                Metric.SHARDS_UNTOLD,
                status -> Math.max(0, status.replicas().size() - ShardMetrics.MAX_SHARDS));
    }

    private static long count(NodeStatus status, Predicate<NodeStatus.ReplicaStatus> which) {
        return status.replicas().stream().filter(which).count();
    }

    private static double uncertainty(HostMetrics figures) {
        return (figures.wall().latestMillis() - figures.wall().earliestMillis())
                / (2 * MILLIS_A_SECOND);
    }

    private Counter counter(Metric metric) {
        return Counter.builder(metric.key()).description(metric.doc()).register(registry);
    }

    private void hostCounter(Metric metric, ToDoubleFunction<HostMetrics> figure) {
        FunctionCounter.builder(metric.key(), latestStatus, board -> read(board, figure))
                .description(metric.doc())
                .register(registry);
    }

    private void hostCounter(
            Metric metric, String label, String value, ToDoubleFunction<HostMetrics> figure) {
        FunctionCounter.builder(metric.key(), latestStatus, board -> read(board, figure))
                .description(metric.doc())
                .tag(label, value)
                .register(registry);
    }

    private void hostGauge(Metric metric, ToDoubleFunction<HostMetrics> figure) {
        Gauge.builder(metric.key(), latestStatus, board -> read(board, figure))
                .description(metric.doc())
                .baseUnit(unit(metric))
                .register(registry);
    }

    private void memoryGauge(String use, ToDoubleFunction<MemoryUsage> figure) {
        Metric metric = Metric.MEMORY_TABLE_BYTES;
        Gauge.builder(
                        metric.key(),
                        latestStatus,
                        board -> read(board, host -> figure.applyAsDouble(host.memoryTables())))
                .description(metric.doc())
                .baseUnit(unit(metric))
                .tag("use", use)
                .register(registry);
    }

    private void statusGauge(Metric metric, ToDoubleFunction<NodeStatus> figure) {
        Gauge.builder(
                        metric.key(),
                        latestStatus,
                        board ->
                                board.latest()
                                        .map(now -> figure.applyAsDouble(now.status()))
                                        .orElse(0.0))
                .description(metric.doc())
                .register(registry);
    }

    private static double read(LatestStatus board, ToDoubleFunction<HostMetrics> figure) {
        return board.latest().map(now -> figure.applyAsDouble(now.figures())).orElse(0.0);
    }

    /// The unit at the end of the Prometheus name.
    static @Nullable String unit(Metric metric) {
        String name = metric.exposed();
        if (name.endsWith("_bytes")) return "bytes";
        return name.endsWith("_seconds") ? "seconds" : null;
    }

    /// Exports a counter that another object keeps.
    public <T> void registerCounter(ExternalCounter which, T owner, ToLongFunction<T> figure) {
        FunctionCounter.builder(which.metric.key(), owner, figure::applyAsLong)
                .description(which.metric.doc())
                .register(registry);
    }

    public void registerScrub(StoreScrub scrub) {
        registerCounter(ExternalCounter.SCRUBBED, scrub, StoreScrub::checkedBytes);
        Map.<Metric, Supplier<Number>>of(
                        Metric.LAST_SCRUB,
                        scrub::passedAtSeconds,
                        Metric.LAST_DAMAGE,
                        scrub::damagedAtSeconds,
                        Metric.AWAITED_REFILLS,
                        () -> read(latestStatus, HostMetrics::awaitedRefills))
                .forEach((metric, value) ->
                        Gauge.builder(metric.key(), value)
                                .description(metric.doc())
                                .register(registry));
    }

    /// Exports the bytes that wait for the host and within it.
    public <T> void registerInboxBytes(T owner, ToLongFunction<T> before) {
        Gauge.builder(
                        Metric.INBOX_BYTES.key(),
                        owner,
                        waiting ->
                                before.applyAsLong(waiting)
                                        + read(latestStatus, HostMetrics::waitingBytes))
                .description(Metric.INBOX_BYTES.doc())
                .baseUnit("bytes")
                .register(registry);
    }

    private Map<RefusalReason, Counter> refusals(String port) {
        Map<RefusalReason, Counter> counters = new EnumMap<>(RefusalReason.class);
        for (RefusalReason why : RefusalReason.values())
            counters.put(
                    why,
                    Counter.builder(Metric.CONNECTIONS_REFUSED.key())
                            .description(Metric.CONNECTIONS_REFUSED.doc())
                            .tag("port", port)
                            .tag("reason", why.word())
                            .register(registry));
        return counters;
    }

    /// A connection to this port was refused or closed. Called from any thread.
    void connectionRefused(String port, RefusalReason why) {
        Objects.requireNonNull(Objects.requireNonNull(refusedConnections.get(port)).get(why))
                .increment();
    }

    /// Exports the number of open accepted connections of this port.
    public <T> void registerConnections(String port, T owner, ToLongFunction<T> open) {
        Gauge.builder(Metric.CONNECTIONS.key(), owner, open::applyAsLong)
                .description(Metric.CONNECTIONS.doc())
                .tag("port", port)
                .register(registry);
    }

    public void registerMemory(NodeMemory node, NodeMemory sql) {
        registerMemory(node, Metric.MEMORY_BUDGET_USED, Metric.MEMORY_BUDGET_LIMIT);
        registerMemory(sql, Metric.SQL_MEMORY, Metric.SQL_MEMORY_LIMIT);
    }

    private void registerMemory(NodeMemory memory, Metric used, Metric limit) {
        Gauge.builder(used.key(), memory, NodeMemory::usedBytes)
                .description(used.doc())
                .baseUnit("bytes")
                .register(registry);
        Gauge.builder(limit.key(), memory, NodeMemory::limitBytes)
                .description(limit.doc())
                .baseUnit("bytes")
                .register(registry);
    }

    public void registerSqlStatements(StatementCounts counts) {
        new StatementMetrics(counts).bindTo(registry);
    }

    public void registerSqlThreads(Supplier<Number> busy, Supplier<Number> queued) {
        Gauge.builder(Metric.SQL_THREADS.key(), busy)
                .description(Metric.SQL_THREADS.doc())
                .register(registry);
        Gauge.builder(Metric.SQL_QUEUED.key(), queued)
                .description(Metric.SQL_QUEUED.doc())
                .register(registry);
    }

    public void registerSide(Supplier<Number> tentativeDatabases, Supplier<Number> held) {
        Gauge.builder(Metric.SQL_TENTATIVE.key(), tentativeDatabases)
                .description(Metric.SQL_TENTATIVE.doc())
                .register(registry);
        Gauge.builder(Metric.SQL_HELD.key(), held)
                .description(Metric.SQL_HELD.doc())
                .register(registry);
    }

    public void registerSagas(Supplier<SagaCounts> counts, Supplier<Number> openBreakers) {
        new SagaMetrics(counts, openBreakers).bindTo(registry);
    }

    /// Counters that other objects keep.
    public enum ExternalCounter {
        FRAMES_DROPPED(Metric.FRAMES_DROPPED),
        SCRUBBED(Metric.SCRUBBED),
        SQL_CONFLICTS(Metric.SQL_CONFLICTS),
        TRACE_SIGHTINGS(Metric.TRACE_SIGHTINGS),
        TRACE_EXPORTED(Metric.TRACE_EXPORTED),
        TRACE_DROPPED(Metric.TRACE_DROPPED),
        LOG_SUPPRESSED(Metric.LOG_SUPPRESSED),
        LOG_EXPORTED(Metric.LOG_EXPORTED),
        LOG_DROPPED(Metric.LOG_DROPPED);

        private final Metric metric;

        ExternalCounter(Metric metric) {
            this.metric = metric;
        }
    }

    /// Records the duration of one file sync. Called on the syncing thread.
    void synced(long tookNanos) {
        fsync.record(tookNanos, TimeUnit.NANOSECONDS);
    }

    void answered(Request request, NodeOutcome outcome, long tookNanos) {
        requestMetrics.answered(request, outcome, tookNanos);
    }

    void elected(ShardId shard) {
        elections.increment(shard);
    }

    void replicaAsked(ShardId shard) {
        replicaRequests.increment(shard);
    }

    void served(boolean wasForwarded) {
        requestMetrics.served(wasForwarded);
    }

    void leaderChanged() {
        leaderChanges.increment();
    }

    void failedOver() {
        failovers.increment();
    }

    void snapshotInstalled() {
        snapshots.increment();
    }

    void rowsRepaired(int rows) {
        repairedRows.increment(rows);
    }

    void suspected() {
        suspicions.increment();
    }

    void frameRefused() {
        framesRefused.increment();
    }

    /// All metrics in Prometheus' text format.
    public synchronized String scrape() {
        latestStatus.latest().ifPresent(now -> shardMetrics.refresh(now.status()));
        statisticsMetrics.refresh();
        overloadMetrics.refresh();
        jobMetrics.refresh();
        consumerLags.refresh();
        return registry.scrape();
    }

    @Override
    public void close() {
        gcMetrics.close();
        registry.close();
    }
}
