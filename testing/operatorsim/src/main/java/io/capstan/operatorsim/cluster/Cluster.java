package io.capstan.operatorsim.cluster;

import io.capstan.backup.BackupException;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.job.JobCall;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.node.catalog.Catalog;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import io.capstan.sim.gateway.GatewayNodes;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.sink.SimulatedJobs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The operator's ways into a cluster: commands that run beside a node and die with it, and
/// gateways.
public final class Cluster {
    private static final Duration WATCH_INTERVAL = Duration.ofMillis(50);

    public final World world;
    public final Randomness random;
    public final Threads threads;
    public final Machines machines;

    private final boolean copiesSqlVersions;
    private final SortedMap<Integer, SqlProcess> processes = new TreeMap<>();
    private final SortedMap<GatewayKind, GatewayNodes> gateways = new TreeMap<>();
    private List<Integer> avoidedPlaces = List.of();
    private final List<SimulatedJobs.Kind> jobKinds = new ArrayList<>();
    private final Map<SqlProcess, SimulatedJobs> jobs = new LinkedHashMap<>();
    private boolean isShared;

    /// `copiesSqlVersions` must be as in the workload's [SqlProcess]es.
    public Cluster(ExternalWorkload.Run run, boolean copiesSqlVersions) {
        this.copiesSqlVersions = copiesSqlVersions;
        world = run.world();
        random = new Randomness(run.config().seed()).stream("operator");
        threads = new Threads(run, random.stream("threads"));
        machines = new Machines(world);
        watch();
    }

    private void watch() {
        endProcesses(process -> !process.isAlive());
        if (!jobKinds.isEmpty()) machines.running().forEach(node -> processAt(node.place()));
        threads.after(WATCH_INTERVAL, this::watch);
    }

    /// From now on every node runs standing jobs of this kind. Commands that run are ended.
    public void runJobsOf(SimulatedJobs.Kind kind) {
        jobKinds.add(kind);
        endSessions();
    }

    public void callJobs(JobCall.Action action, String kind, String name, Bytes definition) {
        call(process -> {
            Objects.requireNonNull(jobs.get(process)).call(action, kind, name, definition);
            return true;
        });
    }

    private void endProcesses(Predicate<SqlProcess> which) {
        List<SqlProcess> ending = processes.values().stream().filter(which).toList();
        processes.values().removeAll(ending);
        ending.forEach(jobs::remove);
        ending.forEach(SqlProcess::end);
    }

    /// Whether the run's workload uses the cluster too, and must not be disturbed.
    public boolean isShared() {
        return isShared;
    }

    /// Commands that run are ended, because they may rely on the former value.
    public void setShared(boolean shared) {
        isShared = shared;
        endSessions();
    }

    /// Later commands get new clients.
    public void endSessions() {
        endProcesses(_ -> true);
    }

    /// From now on no request enters at these nodes.
    public void avoid(List<Integer> places) {
        avoidedPlaces = places;
    }

    public int anyOf(List<Integer> places) {
        List<Integer> usable =
                places.stream().filter(place -> !avoidedPlaces.contains(place)).toList();
        Failure.unless(!usable.isEmpty(), () -> "no node serves");
        return random.pick(usable);
    }

    /// Runs the command beside some node, and waits for it. The product's errors become a [Failure]
    /// or a [Refusal].
    public <T> T call(Function<SqlProcess, T> command) {
        SqlProcess process = anyProcess();
        CompletableFuture<T> result = new CompletableFuture<>();
        threads.<Boolean>await(ended -> {
            if (process.isAlive())
                process.startThread(
                        0,
                        () -> complete(result, () -> command.apply(process)),
                        () -> ended.accept(true));
            else ended.accept(true);
        });
        Failure.unless(result.isDone(), () -> "the node has crashed");
        if (result.isCompletedExceptionally())
            throw translate((RuntimeException) result.exceptionNow());
        return result.resultNow();
    }

    public void run(Consumer<CapstanClient> command) {
        call(process -> {
            command.accept(process.client());
            return true;
        });
    }

    private static <T> void complete(CompletableFuture<T> result, Supplier<T> command) {
        try {
            result.complete(command.get());
        } catch (RuntimeException thrown) {
            result.completeExceptionally(thrown);
        }
    }

    private static RuntimeException translate(RuntimeException thrown) {
        String message = String.valueOf(thrown.getMessage());
        if (thrown instanceof CapstanException error)
            return error.code()
                            .filter(
                                    List.of(
                                                    ErrorCode.IMPOSSIBLE_POLICY,
                                                    ErrorCode.SYSTEM_TABLE,
                                                    ErrorCode.FEED_UNSUPPORTED)
                                            ::contains)
                            .isPresent()
                    ? new Refusal(message)
                    : new Failure(message);
        if (thrown instanceof SqlException error && !error.state().code().startsWith("XX"))
            return new Failure(error.state().code() + " " + message);
        return thrown instanceof BackupException ? new Failure(message) : thrown;
    }

    /// One beside each node that runs.
    public List<SqlProcess> allProcesses() {
        endProcesses(process -> !process.isAlive());
        return machines.running().stream().map(node -> processAt(node.place())).toList();
    }

    private SqlProcess anyProcess() {
        endProcesses(process -> !process.isAlive());
        return processAt(anyOf(machines.running().stream().map(SimNode::place).toList()));
    }

    private SqlProcess processAt(int place) {
        return processes.computeIfAbsent(place, this::startProcess);
    }

    private SqlProcess startProcess(int place) {
        var process =
                new SqlProcess(
                        world,
                        world.node(place),
                        world.options().clientPlaces() + place,
                        new Randomness(random.nextLong()),
                        copiesSqlVersions,
                        threads::reportDefect);
        if (!jobKinds.isEmpty())
            jobs.put(
                    process,
                    new SimulatedJobs(world.node(place), process, jobKinds, threads::reportDefect));
        return process;
    }

    public GatewayNodes gateways(GatewayKind kind, Function<GatewayNode, Gateway> factory) {
        return gateways.computeIfAbsent(
                kind,
                _ ->
                        new GatewayNodes(
                                world,
                                kind,
                                factory,
                                random.stream("gateways"),
                                threads::reportDefect));
    }

    /// The newest catalog. It waits while there is no majority.
    public Catalog catalog() {
        return threads.get(
                "reading the catalog",
                () ->
                        call(process -> {
                            SortedMap<Bytes, Bytes> rows = new TreeMap<>();
                            process.client()
                                    .systemTable()
                                    .scan(
                                            Bytes.EMPTY,
                                            Bytes.EMPTY,
                                            row -> rows.put(row.key(), row.value()));
                            Catalog catalog = new Catalog();
                            catalog.replaceAll(rows, 1);
                            return catalog;
                        }));
    }

    /// The tables that users can name, without the system table.
    public static List<TableEntry> tablesIn(Catalog catalog) {
        return catalog.tables().stream()
                .filter(table ->
                        !table.id().equals(TableId.SYSTEM)
                                && catalog.table(table.name()).equals(Optional.of(table)))
                .toList();
    }

    public void set(String settings) {
        threads.retry(
                "setting " + settings,
                () ->
                        run(client ->
                                new ClusterJobs(client)
                                        .set(CampaignOverrides.parseOptions(settings))));
    }

    public void close() {
        threads.close();
        endProcesses(_ -> true);
    }
}
