package io.capstan.server.admin;

import io.capstan.node.control.balance.BalanceReport;
import io.capstan.node.host.NodeStatus;
import io.capstan.server.health.NodeReport;
import io.capstan.server.health.Readiness;
import io.capstan.server.port.network.ListeningSocket;
import io.capstan.server.port.network.RefusalReason;
import io.capstan.server.port.network.Transport;
import io.capstan.server.security.NodeSecurity;
import io.capstan.server.telemetry.Telemetry;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.flow.FlowControlHandler;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// The HTTP server for people, monitoring and orchestrators. It runs on its own thread, so that it
/// answers while the host's loop is busy or stuck.
///
/// - `/livez`: the process runs.
/// - `/readyz`: 200 if the node serves requests ([Readiness]), otherwise 503 with the reasons.
/// - `/servingz`: the same, but 200 also if it serves only available tables.
/// - `/safe-to-stop`: 200 if every shard would go on serving without this node ([StopSafety]).
/// - `/status`: the node's status as JSON.
/// - `/balance`: the shares of the nodes and the plan of the balancer, as JSON.
/// - `/metrics`: the node's metrics for Prometheus.
/// - `/sessions/`: for other nodes, which list and stop SQL sessions.
/// - `/console`: the web console, if one is mounted.
/// - `/traces/ID`: the spans that this node recorded for a trace, as JSON; 404 if there are none. A
///   `POST` with `?span=..&start_us=..&took_us=..` adds the latency that the client measured.
///
/// Every error is a JSON object ([AdminResponse]). [AdminLimits] has the limits.
public final class AdminHttp implements AutoCloseable {
    private static final String PORT = "admin";
    private static final int BACKLOG = 128;

    private final AdminLimits bounds;
    private final AdminHandlers handlers;
    private final Telemetry telemetry;
    private final Optional<NodeSecurity> security;
    private final Channel listener;
    private final Set<SocketChannel> openChannels = ConcurrentHashMap.newKeySet();

    // Used only by the admin thread:
    private final LinkedHashSet<AdminConnection> activeConnections = new LinkedHashSet<>();
    private boolean checkScheduled;

    /// Listens at this address. Throws a [io.capstan.server.port.PortFailure] if it cannot be
    /// bound.
    public static AdminHttp serve(
            InetSocketAddress at,
            Supplier<CompletableFuture<NodeStatus>> status,
            Telemetry telemetry,
            Transport transport,
            Optional<NodeSecurity> security) {
        return new AdminHttp(at, AdminLimits.DEFAULT, status, telemetry, transport, security);
    }

    AdminHttp(
            InetSocketAddress at,
            AdminLimits bounds,
            Supplier<CompletableFuture<NodeStatus>> status,
            Telemetry telemetry,
            Transport transport,
            Optional<NodeSecurity> security) {
        this.bounds = bounds;
        this.security = security;
        this.handlers = new AdminHandlers(status, telemetry, security);
        this.telemetry = telemetry;
        listener =
                new ListeningSocket(transport, transport.admin(), BACKLOG, this::accept)
                        .bind(at, " (admin)");
    }

    private void accept(SocketChannel made) {
        AdminConnection connection = new AdminConnection(this, bounds, made);
        made.pipeline()
                .addLast(
                        connection.receiveDetector(),
                        new HttpServerCodec(
                                AdminLimits.MAX_LINE_BYTES,
                                AdminLimits.MAX_HEADER_BYTES,
                                AdminLimits.MAX_HEADER_BYTES),
                        connection.requestAggregator(),
                        new FlowControlHandler(),
                        connection);
        security.ifPresent(secure -> secure.tls().accept(PORT, made));
    }

    CompletionStage<AdminResponse> handle(Channel channel, AdminQuery query) {
        return security.isEmpty()
                ? handlers.handle(query)
                : new AdminGuard(security.get(), telemetry).handle(channel, query, handlers);
    }

    /// A connection was opened. If there are too many now, refuses this one or an idle one.
    void opened(AdminConnection added, SocketChannel channel) {
        openChannels.add(channel);
        activeConnections.add(added);
        if (activeConnections.size() > bounds.connections()) enforceConnectionLimit(added);
        if (!checkScheduled) scheduleTimeoutCheck(channel.eventLoop());
    }

    private void enforceConnectionLimit(AdminConnection added) {
        long now = System.nanoTime();
        activeConnections.reversed().stream()
                .filter(one -> one.idleNanos(now) > AdminLimits.MIN_IDLE.toNanos())
                .findFirst()
                .orElse(added)
                .refuse(
                        AdminResponse.UNAVAILABLE,
                        RefusalReason.CROWDED,
                        bounds.connections()
                                + " connections are open, which is the limit; close some");
    }

    void closed(AdminConnection one, SocketChannel channel) {
        activeConnections.remove(one);
        openChannels.remove(channel);
    }

    void reportRefusal(SocketAddress from, RefusalReason why, String words) {
        telemetry.refused(PORT, from, why, words);
    }

    private void scheduleTimeoutCheck(EventLoop loop) {
        checkScheduled = !activeConnections.isEmpty();
        if (!checkScheduled) return;
        long nanos = bounds.checkInterval().toNanos();
        var _ = loop.schedule(() -> checkTimeouts(loop), nanos, TimeUnit.NANOSECONDS);
    }

    private void checkTimeouts(EventLoop loop) {
        long now = System.nanoTime();
        for (AdminConnection one : activeConnections.toArray(new AdminConnection[0]))
            one.checkTimeout(now);
        scheduleTimeoutCheck(loop);
    }

    public void judgeLoginsWith(Readiness.Logins check) {
        handlers.judgeLoginsWith(check);
    }

    public void mountConsole(ConsoleHandler handler) {
        handlers.mountConsole(handler);
    }

    public void mountSessions(Function<AdminQuery, CompletionStage<AdminResponse>> pages) {
        handlers.mountSessions(pages);
    }

    public void mountBalance(Supplier<CompletableFuture<Optional<BalanceReport>>> reports) {
        var page = new BalancePage(reports);
        mount("/balance", _ -> page.respond());
    }

    /// Adds a page that can only be read. It is called on the admin thread, so it must not wait.
    public void mount(String path, Function<AdminQuery, CompletionStage<AdminResponse>> page) {
        handlers.mount(path, page);
    }

    /// The status of those nodes that share a shard with this one and answer; from any thread.
    public CompletableFuture<List<NodeReport>> reportsOfPeers(NodeStatus status) {
        return handlers.reportsOfPeers(status);
    }

    /// Until this call `/readyz` answers 503.
    public void markStarted() {
        handlers.markStarted();
    }

    /// Marks the node as stopping: from now on `/readyz` answers 503.
    public void markStopping() {
        handlers.markStopping();
    }

    /// The number of open connections.
    public int connections() {
        return openChannels.size();
    }

    int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    @Override
    public void close() {
        listener.close().awaitUninterruptibly();
        handlers.close();
        for (SocketChannel one : openChannels) {
            var _ = one.close();
        }
    }

    /// Lets `/servingz` pass while the node commits tentatively.
    public void servesAloneIf(BooleanSupplier check) {
        handlers.servesAloneIf(check);
    }
}
