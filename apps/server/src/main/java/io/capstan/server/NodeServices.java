package io.capstan.server;

import io.capstan.client.net.LocalNode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Request;
import io.capstan.core.request.ServiceCall;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.node.host.Host;
import io.capstan.node.host.NodeStatus;
import io.capstan.saga.http.JdkHttpCaller;
import io.capstan.server.admin.AdminHttp;
import io.capstan.server.admin.PeerHttp;
import io.capstan.server.gateway.NodeGateways;
import io.capstan.server.job.NodeJobs;
import io.capstan.server.port.disk.TemporaryFolder;
import io.capstan.server.port.network.EventLoops;
import io.capstan.server.postgres.ClusterSessions;
import io.capstan.server.postgres.NodeSessions;
import io.capstan.server.postgres.NodeSql;
import io.capstan.server.postgres.PeerSessions;
import io.capstan.server.postgres.SessionPages;
import io.capstan.server.postgres.SpareValuesFile;
import io.capstan.server.saga.NodeSagas;
import io.capstan.server.secret.NodeSecrets;
import io.capstan.server.secret.SecretService;
import io.capstan.server.security.NodeSecurity;
import io.capstan.server.service.NodeService;
import io.capstan.server.telemetry.NodeMetrics;
import io.capstan.server.telemetry.Telemetry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The services of a node above its host: secrets, standing jobs, gateways, SQL and sagas.
final class NodeServices {
    /// The parts of the node that the services use.
    record Context(
            NodeSettings settings,
            Host host,
            HostLoop loop,
            LocalNode local,
            NodeMemory memory,
            Optional<NodeSecurity> security,
            NodeSecrets secrets,
            Telemetry telemetry) {
        String name() {
            return settings.host().name();
        }

        CompletableFuture<NodeStatus> status() {
            return loop.query(host, Host::status);
        }
    }

    final ClusterSessions sqlSessions;
    final NodeSql sql;
    final NodeSagas sagas;
    final NodeGateways gateways;
    final NodeJobs jobs;
    private final Context node;

    /// In the order in which they start and drain.
    private final List<NodeService> all;

    private volatile boolean hasStarted;

    /// Call it before the host's loop starts.
    NodeServices(
            Context node, NodeSessions openSessions, AdminHttp admin, NodeResources resources) {
        this.node = node;
        sqlSessions = newSessions(node, openSessions, resources.add(new PeerHttp(node.security)));
        var sqlPort = node.settings.sql().listener().within(node.memory);
        sql = resources.add(new NodeSql(sqlSessions, sqlPort, node.security, node.telemetry));
        sagas = resources.add(newSagas(node, sqlSessions));
        gateways = resources.add(newGateways(node));
        jobs = resources.add(newJobs(node, gateways));
        node.secrets.register(jobs.secrets());
        SecretService secrets = resources.add(newSecretService(node));
        all = List.of(secrets, jobs, gateways, sql, sagas);

        node.host.passServiceRequestsTo(this::answer);
        admin.mountSessions(new SessionPages(openSessions, node.security.isPresent())::handle);
        admin.judgeLoginsWith(sqlSessions::lacksSettingsFor);
        admin.servesAloneIf(sqlSessions.side()::commitsTentatively);
        secrets.mountOn(admin);
        node.telemetry.names().readSqlNamesWith(sqlSessions::tableNames);
        NodeMetrics metrics = node.telemetry.metrics();
        metrics.registerMemory(node.memory, sqlSessions.memory());
        metrics.registerCounter(
                NodeMetrics.ExternalCounter.SQL_CONFLICTS, sqlSessions, ClusterSessions::conflicts);
        metrics.registerSide(
                sqlSessions.side()::tentativeDatabases, sqlSessions.side()::heldTransactions);
        metrics.registerSqlStatements(openSessions.statements());
        all.forEach(service -> service.registerMetrics(metrics));
    }

    private static ClusterSessions newSessions(
            Context node, NodeSessions openSessions, PeerHttp http) {
        return new ClusterSessions(
                node.local,
                node.security,
                node.settings.sql(),
                node.memory,
                new TemporaryFolder(node.settings.data(), node.settings.sql().temporaryBytes()),
                () -> LogFiles.in(node.settings.data()),
                new SpareValuesFile(node.settings.data()),
                openSessions,
                new PeerSessions(node::status, http),
                node.host.jobLeases(),
                node.name(),
                node.host.cluster());
    }

    private static NodeSagas newSagas(Context node, ClusterSessions sessions) {
        var http = new JdkHttpCaller(node.settings.sagaHosts(), node.settings.quotedKeyHosts());
        return new NodeSagas(
                node.name(),
                node.local,
                http,
                sessions,
                node.security,
                node.host.memory(),
                node.secrets);
    }

    private static NodeGateways newGateways(Context node) {
        return new NodeGateways(
                node.settings.gateways(), node.host, node.local, node.security, node.telemetry);
    }

    private static NodeJobs newJobs(Context node, NodeGateways gateways) {
        return new NodeJobs(
                node.name(),
                node.local,
                node.host,
                node.memory,
                node.settings.jobDestinations(),
                gateways.topicWriters(),
                node.security,
                node.secrets);
    }

    private static SecretService newSecretService(Context node) {
        return new SecretService(
                node.secrets,
                node.local,
                node.host.jobLeases(),
                node::status,
                node.security,
                node.telemetry);
    }

    /// A second call does nothing.
    void start(EventLoops loops) {
        if (hasStarted) return;
        all.forEach(service -> service.start(loops));
        hasStarted = true;
        node.loop.watchClock(node.host, this::clockFaultChanged);
    }

    private void clockFaultChanged(Optional<String> fault) {
        Optional<String> why = fault.map(words -> node.name() + " is paused: " + words);
        why.ifPresentOrElse(node.telemetry::logPaused, node.telemetry::logReady);
        all.forEach(service -> service.setPause(why));
    }

    void drain() {
        all.forEach(NodeService::drain);
    }

    private void answer(Request request) {
        Consumer<NodeOutcome> reply =
                outcome -> {
                    var _ = node.loop.run(node.host, host -> host.answer(request.id(), outcome));
                };
        var call = (ServiceCall) request.operation();
        switch (call.service()) {
            case SAGAS -> sagas.requested(request, call.body(), reply);
            case STANDING_JOBS -> jobs.requested(request, call.body(), reply);
        }
    }
}
