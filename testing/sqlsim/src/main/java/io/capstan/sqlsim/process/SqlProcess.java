package io.capstan.sqlsim.process;

import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.NodeLink;
import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.RequestPort;
import io.capstan.core.trace.TraceContext;
import io.capstan.node.Protocols;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.world.Endpoint;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import io.capstan.sql.access.AccessPolicy;
import io.capstan.sql.access.UndoRecord;
import io.capstan.sql.activity.SessionActivity;
import io.capstan.sql.activity.SessionDirectory;
import io.capstan.sql.activity.SessionReport;
import io.capstan.sql.activity.SoleSession;
import io.capstan.sql.api.Offer;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.SqlChanges;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.api.SqlReplication;
import io.capstan.sql.api.SqlSagas;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.execution.ScanProgramRunner;
import io.capstan.sql.session.Engine;
import io.capstan.sql.session.Environment;
import io.capstan.sql.session.NodeRefresh;
import io.capstan.sql.session.SideKeeper;
import io.capstan.sql.store.WaitLimit;
import io.capstan.sql.table.transaction.SpareValues;
import io.capstan.sql.table.write.BuildNodes;
import io.capstan.sql.table.write.BuildTask;
import io.capstan.sqlstore.BatchReplay;
import io.capstan.sqlstore.ClusterStore;
import io.capstan.sqlstore.Keyspaces;
import io.capstan.sqlstore.VersionCopies;
import io.capstan.sqlstore.change.ClusterReplication;
import io.capstan.sqlstore.change.FeedPages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The SQL engine of one run of a node's process, with its client and its cached catalogs. It uses
/// the node's clocks and ends when the node crashes.
///
/// Most processes use their node's request port, as in production. The others exchange frames with
/// it from a place of their own in the network, as the commands for backups do.
public final class SqlProcess implements Endpoint, NodeLink, Environment {
    /// A schema change must sometimes overtake the writing of a copy.
    private static final double COPIER_STALL_CHANCE = 0.01;

    private static final double FRAMES_CHANCE = 0.125;

    /// That a node misses the announcement of a change.
    private static final double UNANSWERED_CHANCE = 0.25;

    private final World world;
    private final SimNode node;
    private final int incarnation;
    private final int place;
    private final Randomness random;
    private final Optional<RequestPort> port;
    private final SimulatedRuntime runtime;
    private final CapstanClient client;
    private final Engine engine;
    private Optional<AccessPolicy> policy = Optional.empty();
    private final ClusterStore store;

    private Consumer<Bytes> answers = _ -> {};
    private Optional<SqlSagas> sagas = Optional.empty();
    private SpareValues.File spareValues = SpareValues.File.NONE;
    private Supplier<List<SqlProcess>> peers = List::of;
    private final List<SessionActivity> activities = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private boolean listsAllSessions;
    private double brokenCallChance;
    private long builtRows;
    private long sentBuildTasks;
    private Bytes lastBuildTask = Bytes.EMPTY;
    private int sessions;
    private boolean ended;
    private final Consumer<Throwable> onFailure;
    private Predicate<Boolean> breaksKeeper = _ -> false;

    /// `onFailure` gets what a thread throws. All processes of a cluster agree on `copiesVersions`,
    /// which only matters if its databases split.
    public SqlProcess(
            World world,
            SimNode node,
            int place,
            Randomness random,
            boolean copiesVersions,
            Consumer<Throwable> onFailure) {
        this.world = world;
        this.node = node;
        this.place = place;
        this.onFailure = onFailure;
        this.random = random;
        incarnation = node.incarnation();
        world.runRowProgramsWith(ScanProgramRunner.INSTANCE);
        port =
                random.chance(FRAMES_CHANCE)
                        ? Optional.empty()
                        : Optional.of(new CheckedPort(node.requestPort(), random, onFailure));
        runtime = new SimulatedRuntime(world.scheduler(), node.clock(), random, onFailure);
        engine = new Engine(this);
        client = CapstanClient.builder().buildFor(this, runtime, () -> TraceContext.NONE);
        VersionCopies copies =
                copiesVersions ? VersionCopies.of(client) : VersionCopies.none(client);
        client.stopWaitingForAbsentNodes();
        store =
                new ClusterStore(
                        client,
                        new Keyspaces(
                                client,
                                Protocols.REGISTRY,
                                node.name(),
                                world.initialCluster().id().value()),
                        copies,
                        () -> {});
        startThread(
                0,
                new BatchReplay(client, new Keyspaces(client, Protocols.REGISTRY))::maintain,
                () -> {});
        if (copiesVersions) startThread(COPIER_STALL_CHANCE, copies::maintain, () -> {});
    }

    public boolean runsOn(SimNode other) {
        return node.equals(other);
    }

    public boolean isAlive() {
        return !ended && node.isUp() && node.incarnation() == incarnation;
    }

    /// Each wait of the thread ends up to a few seconds late with this chance. `then` runs however
    /// the thread ends.
    public void startThread(double stallChance, Runnable work, Runnable then) {
        runtime.startThread(stallChance, work, then);
    }

    public void end() {
        ended = true;
        runtime.end();
    }

    /// A node that crashes with it restarts after 0.3 s.
    public void kill(boolean withNode) {
        if (withNode) node.crash(FaultKind.CRASH, 0, 300_000_000);
        end();
    }

    public CapstanClient client() {
        return client;
    }

    /// Runs the task on the event loop, where any wait fails the run, and waits for its result.
    <T extends @Nullable Object> T onLoop(Supplier<T> task) {
        CompletableFuture<T> result = runtime.newFuture();
        runtime.execute(() -> {
            try {
                result.complete(task.get());
            } catch (RuntimeException failure) {
                result.completeExceptionally(failure);
            }
        });
        try {
            return result.join();
        } catch (CompletionException wrapped) {
            throw wrapped.getCause() instanceof RuntimeException failure ? failure : wrapped;
        }
    }

    /// Makes the offer on the event loop until it is completed or declined, as the listener does.
    boolean completes(Consumer<Consumer<Offer>> offer) {
        CompletableFuture<Boolean> completed = runtime.newFuture();
        offerOnLoop(offer, completed);
        return completed.join();
    }

    private void offerOnLoop(
            Consumer<Consumer<Offer>> offer, CompletableFuture<Boolean> completed) {
        runtime.execute(() ->
                offer.accept(answer -> {
                    if (answer == Offer.AGAIN) offerOnLoop(offer, completed);
                    else completed.complete(answer == Offer.COMPLETED);
                }));
    }

    /// Opens a session. Call it, and all else that waits, on a thread of this process.
    public SqlSession open(String database, SqlClient sqlClient) {
        return open("capstan", database, new TreeMap<>(), sqlClient);
    }

    public SqlSession open(
            String user, String database, Map<String, String> settings, SqlClient sqlClient) {
        return engine.open(
                store,
                new OpenSessionRequest(user, database, settings, ++sessions),
                sqlClient,
                policy,
                directory());
    }

    private SessionDirectory directory() {
        return new SoleSession() {
            @Override
            public void register(SessionActivity session) {
                super.register(session);
                activities.add(session);
            }

            @Override
            public void unregister(SessionActivity session) {
                super.unregister(session);
                activities.remove(session);
            }

            @Override
            public List<SessionReport> sessions(
                    boolean withLocks, WaitLimit limit, Consumer<String> warnings) {
                if (!listsAllSessions) return super.sessions(withLocks, limit, warnings);
                return Stream.concat(Stream.of(SqlProcess.this), peers.get().stream())
                        .filter(SqlProcess::isAlive)
                        .flatMap(process -> process.activities.stream())
                        .map(session -> session.report(SessionReport.Origin.NONE, withLocks))
                        .toList();
            }

            @Override
            public void refreshOthers(String name, WaitLimit limit, Consumer<String> problems) {
                for (SqlProcess peer : peers.get())
                    if (random.chance(UNANSWERED_CHANCE))
                        problems.accept("node " + peer.node.name() + " does not answer");
                    else peer.engine.newRefresh(peer.store).suspendCaches(name);
            }

            @Override
            public BuildNodes buildNodes(WaitLimit limit) {
                return new SimulatedBuildNodes(
                        SqlProcess.this, peers.get(), random, brokenCallChance);
            }

            @Override
            public boolean haveAllRefreshed(String name, WaitLimit limit) {
                List<SqlProcess> others = peers.get();
                return !others.isEmpty()
                        && others.stream().allMatch(peer -> follows(peer, name, limit));
            }
        };
    }

    /// Otherwise a session sees only itself, as if no other node answered.
    public void listAllSessions() {
        listsAllSessions = true;
    }

    /// One round of the watch over concurrent index builds.
    public void continueIndexBuilds(Duration silence) {
        engine.continueIndexBuilds(store, policy, directory(), () -> ++sessions, silence);
    }

    private boolean follows(SqlProcess peer, String database, WaitLimit limit) {
        List<Boolean> answer = new ArrayList<>();
        if (peer.isAlive())
            peer.startThread(
                    0,
                    () -> answer.add(peer.engine.newRefresh(peer.store).follow(database)),
                    () -> {});
        while (answer.isEmpty()) {
            limit.check();
            sleep(5);
        }
        return answer.getFirst();
    }

    public String nodeName() {
        return node.name();
    }

    public Optional<Bytes> runBuildTask(Bytes task) {
        Optional<Bytes> result = engine.runBuildTask(store, policy, task);
        result.ifPresent(done -> builtRows += BuildTask.Result.decode(done).rows());
        return result;
    }

    /// How many rows and entries it has read for the index builds of other processes.
    public long builtRows() {
        return builtRows;
    }

    void noteSent(Bytes buildTask) {
        sentBuildTasks++;
        lastBuildTask = buildTask;
    }

    public Bytes lastBuildTask() {
        return lastBuildTask;
    }

    public long sentBuildTasks() {
        return sentBuildTasks;
    }

    /// With this chance it gets no answer to a task of its index builds, which still runs.
    public void breakBuildCalls(double chance) {
        brokenCallChance = chance;
    }

    /// Its threads and timers stand still for this time, while its node goes on.
    public void pause(long nanos) {
        runtime.pause(nanos);
    }

    /// After so many waits of the calling thread, the next one ends late.
    public void planStall(int waits, long nanos) {
        runtime.planStall(waits, nanos);
    }

    /// Starts what keeps a real node ready to be cut off.
    public void keepRefreshing() {

        NodeRefresh refresh = engine.newRefresh(store);
        refresh.logTo(warnings::add);
        startThread(
                COPIER_STALL_CHANCE,
                () -> {
                    while (isAlive()) {
                        refresh.runRound();
                        runtime.sleep(NodeRefresh.INTERVAL);
                    }
                },
                () -> {});
    }

    /// As the node's metric counts them.
    public long heldTransactions() {
        return engine.heldCounts().total();
    }

    /// What [#keepRefreshing] has logged.
    public List<String> warnings() {
        return warnings;
    }

    /// Starts what lets its sessions go on without a majority, and replays their commits.
    public void keepSide() {
        var keeper =
                new SideKeeper(
                        engine,
                        DefectiveStore.over(store, inRecord -> breaksKeeper.test(inRecord)),
                        policy,
                        node.requestPort()::side,
                        line -> world.logEvent(0, line),
                        defect -> {
                            if (!(defect instanceof DefectiveStore.InjectedDefect))
                                onFailure.accept(defect);
                        });
        startThread(
                0.002,
                () -> {
                    while (isAlive()) {
                        boolean hasMore = keeper.runRound();
                        node.requestPort().setSideInUse(keeper.tentativeDatabases() > 0);
                        if (!hasMore) runtime.sleep(SideKeeper.INTERVAL);
                    }
                },
                () -> {});
    }

    /// Decides which transactions of [#keepSide] meet a defect; see [DefectiveStore#over].
    public void breakKeeper(Predicate<Boolean> fails) {
        breaksKeeper = fails;
    }

    /// Those to which its sessions announce changes.
    public void usePeers(Supplier<List<SqlProcess>> running) {
        peers = running;
    }

    /// Makes its later sessions those of a secure cluster.
    public void usePolicy(AccessPolicy users) {
        policy = Optional.of(users);
    }

    public void settleRoles(UndoRecord record, WaitLimit limit) {
        engine.settleRoles(store, policy.orElseThrow(), record, limit);
    }

    /// One run of the background cleaner.
    public void removeUnusedStorage(WaitLimit limit) {
        engine.removeUnusedStorage(store, limit);
    }

    /// One run of the job that keeps statistics current.
    public void updateStatistics(WaitLimit limit) {
        engine.updateStatistics(store, limit);
    }

    @Override
    public Address address() {
        return Address.parse(node.name() + ":7400");
    }

    @Override
    public Optional<RequestPort> requestPort() {
        return port;
    }

    @Override
    public void connect(NodeId endpoint, Consumer<Bytes> receiver) {
        answers = receiver;
        world.addClient(place, endpoint, this);
    }

    @Override
    public void send(NodeId endpoint, Bytes frame) {
        if (isAlive()) world.network().send(place, endpoint, node.id(), frame);
    }

    @Override
    public void disconnect(NodeId endpoint) {}

    @Override
    public void received(NodeId from, Bytes frame) {
        if (isAlive()) answers.accept(frame);
    }

    /// Give all runs of one node the same file.
    public void useSpareValues(SpareValues.File ofNode) {
        spareValues = ofNode;
    }

    @Override
    public SpareValues.File spareValues() {
        return spareValues;
    }

    public void useSagas(SqlSagas ofNode) {
        sagas = Optional.of(ofNode);
    }

    @Override
    public Optional<SqlSagas> sagas() {
        return sagas;
    }

    @Override
    public SqlChanges changes() {
        return new FeedPages(client);
    }

    @Override
    public Optional<SqlReplication> replication() {
        return Optional.of(new ClusterReplication(client, world.initialCluster().id().value()));
    }

    @Override
    public long maxPendingChangeBytes() {
        return place % 2 == 0 ? 500 : Environment.super.maxPendingChangeBytes();
    }

    @Override
    public long unixMicros() {
        return runtime.wallMillis() * 1_000;
    }

    @Override
    public long monotonicMicros() {
        return runtime.monotonicNanos() / 1_000;
    }

    @Override
    public long randomLong() {
        return runtime.randomLong();
    }

    @Override
    public void sleep(long millis) {
        runtime.sleep(Duration.ofMillis(millis));
    }

    @Override
    public int minRowsToClear() {
        return place % 2 == 0 ? 1 : Environment.super.minRowsToClear();
    }
}
