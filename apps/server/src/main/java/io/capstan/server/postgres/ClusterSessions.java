package io.capstan.server.postgres;

import io.capstan.client.Requester;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.LocalNode;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.ClusterId;
import io.capstan.core.request.RequestPort;
import io.capstan.core.request.SideStatus;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.node.Protocols;
import io.capstan.node.control.JobLeases;
import io.capstan.node.control.job.LeasedKind;
import io.capstan.server.listener.NodeLoop;
import io.capstan.server.listener.SessionSocket;
import io.capstan.server.port.Supervisor;
import io.capstan.server.security.Caller;
import io.capstan.server.security.NodeSecurity;
import io.capstan.serving.cluster.BackgroundJob;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.api.SqlSagas;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.memory.SqlMemory;
import io.capstan.sql.memory.TemporaryFiles;
import io.capstan.sql.session.Engine;
import io.capstan.sql.session.NodeRefresh;
import io.capstan.sql.session.SideKeeper;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.store.WaitLimit;
import io.capstan.sql.system.SystemSession.LogFile;
import io.capstan.sql.table.transaction.SpareValues;
import io.capstan.sql.table.write.BuildHeartbeat;
import io.capstan.sqlstore.BatchReplay;
import io.capstan.sqlstore.ClusterStore;
import io.capstan.sqlstore.Keyspaces;
import io.capstan.sqlstore.SqlTableNames;
import io.capstan.sqlstore.VersionCopies;
import io.capstan.sqlstore.change.ClusterReplication;
import io.capstan.sqlstore.change.FeedPages;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Opens SQL sessions on the data of the node's cluster.
///
/// They share one client. So each sees the commits of the others, as the connections of a pool
/// expect, but each request is charged to the user of its session.
public final class ClusterSessions implements SessionFactory, AutoCloseable {
    /// For threads that work for no connection.
    private static final ThreadLocal<Requester> REQUESTER =
            ThreadLocal.withInitial(() -> Requester.FOREGROUND);

    private static final ThreadLocal<SessionSocket> THREAD_SOCKET =
            ThreadLocal.withInitial(() -> () -> TraceContext.NONE);

    private static final Duration CLEANUP_DELAY = Duration.ofSeconds(30);

    private static final Duration BUILD_WATCH_INTERVAL = Duration.ofSeconds(5);

    /// Short, because the queries after a load need its statistics.
    private static final Duration STATISTICS_DELAY = Duration.ofSeconds(3);

    private final SqlMemory memory;
    private final SystemEnvironment environment;
    private final Engine engine;
    private @Nullable Thread roleSettler;
    private final LocalNode node;
    private final Optional<NodeSecurity> security;
    private final NodeSessions local;
    private final PeerSessions peers;
    private final CapstanClient client;
    private final Keyspaces keyspaces;
    private final ClusterStore store;
    private final VersionCopies copies;
    private final BatchReplay batches;
    private final NodeLoop loop;
    private final List<SqlJob> jobs;
    private final SideKeeper side;
    private volatile boolean isClosed;

    public ClusterSessions(
            LocalNode node,
            Optional<NodeSecurity> security,
            PostgresSettings limits,
            NodeMemory nodeMemory,
            TemporaryFiles files,
            Supplier<List<LogFile>> logFiles,
            SpareValues.File spareValues,
            NodeSessions local,
            PeerSessions peers,
            JobLeases leases,
            String nodeName,
            ClusterId cluster) {
        this.local = local;
        this.peers = peers;
        memory =
                new SqlMemory(
                        nodeMemory.part(limits.memoryBytes(), new AtomicLong()::addAndGet),
                        Optional.of(files).filter(_ -> limits.temporaryBytes() > 0));
        this.node = node;
        this.security = security;
        LocalNode trusted =
                security.map(secure -> secure.access().actingAs(Caller.INTERNAL, node))
                        .orElse(node);
        client =
                CapstanClient.builder()
                        .requester(ClusterSessions::requester)
                        .buildFor(trusted, ClusterSessions::trace);
        environment =
                new SystemEnvironment(
                        memory,
                        new FeedPages(client),
                        Optional.of(new ClusterReplication(client, cluster.value())),
                        Map.of(
                                Setting.MAX_CONNECTIONS,
                                Integer.toString(limits.maxConnections()),
                                Setting.SSL,
                                security.isPresent() ? "on" : "off"),
                        logFiles,
                        spareValues);
        engine = new Engine(environment, environment);
        client.stopWaitingForAbsentNodes();
        keyspaces = new Keyspaces(client, Protocols.REGISTRY, nodeName, cluster.value());
        copies = VersionCopies.of(client);
        supervise("sql-version-copies", copies::maintain);
        batches = new BatchReplay(client, keyspaces);
        inBackground("sql-batch-replay", batches::maintain);
        loop = new NodeLoop(node.loop());
        var quiet = new ClusterStore(client, keyspaces, copies, () -> {});
        String cleans = "remove the rows that SQL no longer uses";
        // Each node counts the changes of its own sessions.
        String analyzes = "analyze the SQL tables that were changed through " + nodeName;
        var cleanup = new BackgroundJob(loop, leases, LeasedKind.CLEANUP, cleans, CLEANUP_DELAY);
        var statistics =
                new BackgroundJob(loop, leases, LeasedKind.STATISTICS, analyzes, STATISTICS_DELAY);
        jobs =
                List.of(
                        onThread(
                                cleanup,
                                limit ->
                                        engine.removeUnusedStorage(
                                                quiet,
                                                security.map(secure ->
                                                        new ClusterAccessPolicy(
                                                                secure, Caller.INTERNAL, node)),
                                                limit)),
                        onThread(statistics, limit -> engine.updateStatistics(quiet, limit)));
        store =
                new ClusterStore(
                        client, keyspaces, copies, this::requestJobs, limits.maxSnapshotAge());
        NodeRefresh refresh = engine.newRefresh(quiet);
        refresh.logTo(ClusterSessions::warn);
        local.refreshWith(refresh::follow);
        local.runBuildTasksWith(task ->
                engine.runBuildTask(
                        store,
                        security.map(
                                secure -> new ClusterAccessPolicy(secure, Caller.INTERNAL, node)),
                        task));
        inBackground("sql-refresh", () -> keepRefreshing(refresh));
        inBackground("sql-index-builds", this::keepContinuingBuilds);
        side = newSideKeeper();
        supervise("sql-sides", this::keepSide);
        // The node may have stopped between a DROP and its cleanup.
        requestJobs();
        if (security.isPresent()) {
            var settings = new RoleSettingsCleanup(engine, store, security.get().roles()::current);
            security.get().access().onRolesDropped(settings::request);
            roleSettler =
                    supervise(
                            "sql-undecided-roles",
                            new UndecidedRoles(
                                            engine,
                                            quiet,
                                            new ClusterAccessPolicy(
                                                    security.get(), Caller.INTERNAL, node))
                                    ::keepSettling);
            security.get().access().sqlFeeds().readCatalogsWith(client);
        }
    }

    public boolean lacksSettingsFor(String keyspace, Predicate<String> isUnreachable) {
        return engine.lacksSettingsFor(keyspace, isUnreachable);
    }

    private Thread supervise(String name, Runnable service) {
        return Thread.ofVirtual().name(name).start(() -> Supervisor.run(service, () -> isClosed));
    }

    private void inBackground(String name, Runnable work) {
        supervise(
                name,
                () -> {
                    REQUESTER.set(Requester.BACKGROUND);
                    work.run();
                });
    }

    private void keepRefreshing(NodeRefresh refresh) {
        while (true) {
            client.runtime().sleep(NodeRefresh.INTERVAL);
            if (isClosed) return;
            refresh.runRound();
            if (refresh.takeWorkForCleaner()) requestJobs();
        }
    }

    private SideKeeper newSideKeeper() {
        return new SideKeeper(
                engine,
                store,
                security.map(secure -> new ClusterAccessPolicy(secure, Caller.INTERNAL, node)),
                () -> node.requestPort().map(RequestPort::side).orElse(SideStatus.NONE),
                ClusterSessions::warn,
                Supervisor::report);
    }

    private static void warn(String line) {
        System.getLogger("capstan.sql").log(System.Logger.Level.WARNING, line);
    }

    public SideKeeper side() {
        return side;
    }

    /// Sessions wait for it, so its requests are not those of the background.
    private void keepSide() {
        while (!isClosed) {
            boolean hasMore = side.runRound();
            node.requestPort().ifPresent(port -> port.setSideInUse(side.tentativeDatabases() > 0));
            if (!hasMore) client.runtime().sleep(SideKeeper.INTERVAL);
        }
    }

    private void keepContinuingBuilds() {
        var directory =
                new ClusterDirectory(local, peers, Caller.INTERNAL, THREAD_SOCKET.get(), client);
        while (true) {
            client.runtime().sleep(BUILD_WATCH_INTERVAL);
            if (isClosed) return;
            engine.continueIndexBuilds(
                    store,
                    security.map(secure -> new ClusterAccessPolicy(secure, Caller.INTERNAL, node)),
                    directory,
                    local::newProcessId,
                    BuildHeartbeat.MAX_SILENCE);
        }
    }

    private SqlJob onThread(BackgroundJob job, Predicate<WaitLimit> work) {
        return new SqlJob(
                loop,
                job,
                limit -> {
                    REQUESTER.set(Requester.BACKGROUND);
                    return work.test(limit);
                });
    }

    private void requestJobs() {
        jobs.forEach(SqlJob::request);
    }

    private static Requester requester() {
        return SessionSocket.current().map(SessionSocket::requester).orElseGet(REQUESTER::get);
    }

    private static TraceContext trace() {
        return SessionSocket.current().orElseGet(THREAD_SOCKET::get).trace();
    }

    @Override
    public int newProcessId() {
        return local.newProcessId();
    }

    @Override
    public SqlSession open(
            OpenSessionRequest request, Caller caller, SqlClient sqlClient, SessionSocket socket) {
        // Such a session, of a saga or the console, stays on this thread.
        if (SessionSocket.current().isEmpty()) {
            REQUESTER.set(new Requester(request.user(), false));
            THREAD_SOCKET.set(socket);
        }
        return engine.open(
                store,
                request,
                sqlClient,
                security.map(secure -> new ClusterAccessPolicy(secure, caller, node)),
                new ClusterDirectory(local, peers, caller, socket, client));
    }

    /// Sagas are created later, because their steps need sessions.
    public void useSagas(SqlSagas sagas) {
        environment.useSagas(sagas);
    }

    public Map<String, String> tableNames(List<TableEntry> tables) {
        return SqlTableNames.read(client, tables);
    }

    public long conflicts() {
        return keyspaces.conflicts();
    }

    public NodeMemory memory() {
        return memory.budget();
    }

    /// Call it while the host's loop still runs.
    void giveLeasesBack() {
        keyspaces.giveLeasesBack();
    }

    @Override
    public void close() {
        isClosed = true;
        loop.close();
        jobs.forEach(SqlJob::stop);
        copies.stop();
        batches.stop();
        if (roleSettler != null) roleSettler.interrupt();
        client.close();
    }
}
