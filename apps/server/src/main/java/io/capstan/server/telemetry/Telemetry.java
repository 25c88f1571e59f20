package io.capstan.server.telemetry;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Refusal;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.port.Clock;
import io.capstan.node.actor.HostObserver;
import io.capstan.server.port.IoErrorText;
import io.capstan.server.port.network.RefusalListener;
import io.capstan.server.port.network.RefusalReason;
import io.capstan.sql.layout.StoredTableNames;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Combines the metrics, log and traces of one node.
///
/// Creating the metrics registry takes a quarter of a second. A background thread does it while the
/// node opens its folder, and the node waits for it before the host starts.
public final class Telemetry implements RefusalListener, AutoCloseable {
    public static final String SAVED_LOG = "recent-log.json";

    private final String node;
    private final LatestStatus latestStatus = new LatestStatus();
    private final DisplayNames names = new DisplayNames();
    private final CompletableFuture<NodeMetrics> metrics;
    private final TraceBuffer traceBuffer = new TraceBuffer();
    private final LogClock logClock = new LogClock();
    private final LogBuffer logBuffer;
    private final LogEvents log;
    private final Optional<OtlpExporter> export;
    private volatile Optional<OtlpExporter> logExport = Optional.empty();
    private final ClientSpans clientSpans = new ClientSpans();

    /// `collector`: the OTLP address that receives spans, if any.
    public Telemetry(String node, Optional<String> collector) {
        this.node = node;
        logBuffer = new LogBuffer(logClock);
        log = new LogEvents(node, logBuffer);
        AsyncLogHandler.copyPlainLines(node, logBuffer);
        export =
                collector.map(
                        url -> new OtlpExporter(node, new SpanSignal(url, node, traceBuffer)));
        metrics = CompletableFuture.supplyAsync(this::createMetrics, Telemetry::runInBackground);
    }

    private static void runInBackground(Runnable task) {
        Thread.ofPlatform().name("capstan-figures").daemon().start(task);
    }

    private NodeMetrics createMetrics() {
        NodeMetrics made = new NodeMetrics(latestStatus, names);
        made.registerCounter(
                NodeMetrics.ExternalCounter.TRACE_SIGHTINGS,
                traceBuffer,
                TraceBuffer::writtenCount);
        made.registerCounter(
                NodeMetrics.ExternalCounter.LOG_SUPPRESSED, log, LogEvents::suppressed);
        made.registerCounter(
                NodeMetrics.ExternalCounter.TRACE_EXPORTED,
                export,
                to -> to.map(OtlpExporter::exported).orElse(0L));
        made.registerCounter(
                NodeMetrics.ExternalCounter.TRACE_DROPPED,
                export,
                to -> to.map(OtlpExporter::dropped).orElse(0L));
        made.registerCounter(
                NodeMetrics.ExternalCounter.LOG_EXPORTED,
                this,
                of -> of.logExport.map(OtlpExporter::exported).orElse(0L));
        made.registerCounter(
                NodeMetrics.ExternalCounter.LOG_DROPPED,
                this,
                of -> of.logExport.map(OtlpExporter::dropped).orElse(0L));
        return made;
    }

    /// Continues the log that the node's last run saved in its data folder. Closing the result
    /// saves this run's. Call it before the admin port opens.
    public AutoCloseable keepLogIn(Path folder) {
        Path file = folder.resolve(SAVED_LOG);
        SavedLog.take(file).ifPresent(logBuffer::restore);
        return () -> {
            try {
                logBuffer.save().write(file);
            } catch (IOException e) {
                System.getLogger("capstan." + node)
                        .log(
                                System.Logger.Level.WARNING,
                                "cannot write " + file + ": " + IoErrorText.of(e));
            }
        };
    }

    /// Sends the log lines of this run, from its first, to this OTLP address. Call it at most once.
    public void exportLogTo(String collector) {
        logExport = Optional.of(new OtlpExporter(node, new LogSignal(collector, logBuffer)));
    }

    /// The log lines after this cursor; only those of `trace`, unless that is empty.
    public LogPage logAfter(LogCursor cursor, String trace) {
        return new LogPages(node, logBuffer, traceBuffer).after(cursor, trace);
    }

    /// Waits until the metrics registry exists.
    public NodeMetrics metrics() {
        return metrics.join();
    }

    /// The last events of each kind in the log. A new SQL table gets its name only after its first
    /// events.
    public List<RecentEvent> recentEvents() {
        return log.recent().stream()
                .map(event ->
                        new RecentEvent(
                                event.timeMillis(),
                                event.level(),
                                StoredTableNames.replaceIn(event.message(), names.sqlTables())))
                .toList();
    }

    public DisplayNames names() {
        return names;
    }

    /// Where the host publishes its status.
    public LatestStatus latestStatus() {
        return latestStatus;
    }

    /// Records the duration of one file sync. Called on the syncing thread, which never waits here.
    public void synced(long tookNanos) {
        var _ = metrics.thenAccept(made -> made.synced(tookNanos));
    }

    /// The observer of the node's host. `known` receives each node entry of the catalog.
    /// `onRefusedFrame` receives the sender of each refused frame, with the reason.
    public HostObserver observer(
            Clock clock,
            Consumer<NodeEntry> known,
            Consumer<Collection<TableEntry>> onTables,
            BiConsumer<NodeId, String> onRefusedFrame) {
        return new NodeObserver(
                clock,
                logClock,
                metrics(),
                log,
                names,
                traceBuffer,
                known,
                onTables,
                onRefusedFrame);
    }

    @Override
    public void refused(String port, SocketAddress from, RefusalReason why, String words) {
        var _ = metrics.thenAccept(made -> made.connectionRefused(port, why));
        // Browsers open spare connections, and leave them unused.
        if (port.equals("admin") && why == RefusalReason.SILENT) return;
        log.log(
                LogEvent.of(
                                LogEventKind.CONNECTION_REFUSED,
                                "refused a connection from " + print(from) + ": " + words)
                        .with("port", port)
                        .with("reason", why.word()));
    }

    @Override
    public void refusedBy(SocketAddress peer, Refusal why) {
        log.log(
                LogEvent.of(
                                LogEventKind.PEER_REFUSES,
                                print(peer) + " refuses the frames of this node: " + why.message())
                        .with("code", why.code().toString()));
    }

    /// Java writes `HOST/ADDRESS:PORT`, also without a host.
    private static String print(SocketAddress address) {
        return String.valueOf(address).replaceFirst("^/", "");
    }

    /// `--join` names a node of another cluster, and this node continues anyway. `stranger`: that
    /// node's address and cluster.
    public void logForeignJoinAddress(String stranger) {
        log.log(
                LogEvent.of(
                        LogEventKind.JOIN_STRANGER,
                        "--join names "
                                + stranger
                                + ", which is not this node's cluster; remove it from the list"));
    }

    /// When the first of the certificates in use expires.
    public void certificateExpires(Instant expiry) {
        metrics().certificateExpires(expiry);
    }

    public void logSecretProblem(String message) {
        log.log(LogEvent.of(LogEventKind.SECRET_PROBLEM, message));
    }

    public void logCertificateLoaded(String message) {
        log.log(LogEvent.of(LogEventKind.CERTIFICATE_LOADED, message));
    }

    public void logCertificateProblem(String message) {
        log.log(LogEvent.of(LogEventKind.CERTIFICATE_PROBLEM, message));
    }

    /// This node's spans of a trace as JSON; empty if it has none.
    public Optional<String> trace(String id) {
        List<Span> spans = new ArrayList<>(clientSpans.of(id));
        spans.addAll(SpanBuilder.build(traceBuffer.of(id)));
        return spans.isEmpty() ? Optional.empty() : Optional.of(TraceJson.of(id, node, spans));
    }

    /// Records the latency that a client measured for a traced request; `client` is the context in
    /// which the request was sent.
    public void recordClientSpan(TraceContext client, long startMicros, long tookMicros) {
        clientSpans.add(client, startMicros, tookMicros);
    }

    /// The node has recovered, but cannot serve yet.
    public void logWaiting(String what) {
        log.log(LogEvent.of(LogEventKind.NODE_WAITS, "waiting for " + what));
    }

    public void logPaused(String why) {
        log.log(LogEvent.of(LogEventKind.NODE_PAUSED, why));
    }

    /// The node has recovered and listens.
    public void logReady() {
        log.log(LogEvent.of(LogEventKind.NODE_READY, LogEventKind.NODE_READY.doc()));
    }

    /// The node is shutting down.
    public void logStopping() {
        log.log(LogEvent.of(LogEventKind.NODE_STOPS, LogEventKind.NODE_STOPS.doc()));
    }

    @Override
    public void close() {
        export.ifPresent(OtlpExporter::close);
        logExport.ifPresent(OtlpExporter::close);
        metrics().close();
    }
}
