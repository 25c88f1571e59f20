package io.capstan.sqlsim;

import io.capstan.backup.BackupException;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.client.net.CapstanException;
import io.capstan.core.random.Randomness;
import io.capstan.sim.world.World;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.WaitLimit;
import io.capstan.sqlsim.process.SimulatedSpareValues;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.program.SqlAttempt;
import io.capstan.sqlsim.program.SqlRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The first nodes of the cluster serve SQL. This class starts and ends their [SqlProcess]es as the
/// nodes start and crash, runs their background jobs, and pools their connections.
final class SqlNodes {
    static final int SERVING_NODES = 3;
    private static final long WATCH_INTERVAL_NANOS = 20_000_000;
    private static final int MAX_MILLIS_BETWEEN_CLEANUPS = 2_000;
    private static final long RETRY_NANOS = 50_000_000;
    private static final double SESSION_STALL_CHANCE = 0.002;

    private static final double BROKEN_CALL_CHANCE = 0.03;

    /// A cleaner must often be overtaken by a restore.
    private static final double CLEANER_STALL_CHANCE = 0.1;

    /// That a transaction of a replay, or of the keeper of a journal, meets a defect.
    private static final double KEEPER_DEFECT_CHANCE = 0.01;

    /// With its stalls, a cleaner needs minutes for the garbage of many loads.
    private static final long MAX_LAST_RUN_NANOS = 20_000_000_000L;

    static final WaitLimit CLEANER_LIMIT = new CleanerLimit(() -> false);

    private record CleanerLimit(BooleanSupplier isOver) implements WaitLimit {
        @Override
        public void check() {
            if (isOver.getAsBoolean())
                throw new KvException(KvException.Kind.CANCELLED, "the cleaners have stopped");
        }

        @Override
        public long lockTimeoutMillis() {
            return 1_000;
        }
    }

    private final World world;
    private final SqlRun run;
    private final Consumer<Throwable> onFailure;
    private final SortedMap<Integer, SqlProcess> processes = new TreeMap<>();
    private final List<SqlConnection> idleConnections = new ArrayList<>();
    private final SortedMap<Integer, SimulatedSpareValues> spareValues = new TreeMap<>();
    private double brokenCallChance = BROKEN_CALL_CHANCE;
    private boolean cleans = true;
    private long cleansUntilNanos = Long.MAX_VALUE;
    private int runningCleaners;
    private boolean closed;
    private boolean servesAsSides;

    SqlNodes(World world, SqlRun run, Consumer<Throwable> onFailure) {
        this.world = world;
        this.run = run;
        this.onFailure = onFailure;
    }

    /// All nodes will serve, and go on alone when they are cut off.
    void serveAsSides() {
        servesAsSides = true;
    }

    /// Follows the nodes from now on.
    void watch() {
        if (closed) return;
        int all = world.options().nodes();
        for (int place = 1;
                place <= (servesAsSides ? all : Math.min(SERVING_NODES, all));
                place++) {
            SqlProcess process = processes.get(place);
            if (process != null && process.isAlive()) continue;
            if (process != null) end(place, process);
            if (world.node(place).isUp()) start(place);
        }
        world.scheduler().at(world.now() + WATCH_INTERVAL_NANOS, this::watch);
    }

    private void start(int place) {
        var process =
                new SqlProcess(
                        world,
                        world.node(place),
                        world.options().nodes() + place,
                        new Randomness(run.random().nextLong()),
                        run.reshards(),
                        onFailure);
        processes.put(place, process);
        process.useSpareValues(spareValues.computeIfAbsent(place, _ -> new SimulatedSpareValues()));
        process.usePeers(
                () -> processes.values().stream().filter(peer -> !peer.equals(process)).toList());
        process.breakBuildCalls(brokenCallChance);
        process.keepRefreshing();
        if (servesAsSides) {
            process.breakKeeper(_ -> run.random().chance(KEEPER_DEFECT_CHANCE));
            process.keepSide();
        }
        process.startThread(
                CLEANER_STALL_CHANCE,
                () -> {
                    while (cleans) clean(process);
                },
                () -> {});
    }

    private void end(int place, SqlProcess process) {
        processes.remove(place);
        process.end();
        idleConnections.removeIf(connection -> connection.process().equals(process));
    }

    private void clean(SqlProcess process) {
        runningCleaners++;
        try {
            process.sleep(run.random().below(MAX_MILLIS_BETWEEN_CLEANUPS));
            process.removeUnusedStorage(new CleanerLimit(() -> world.now() > cleansUntilNanos));
            process.updateStatistics(CLEANER_LIMIT);
        } catch (KvException _) {
            // The next run goes on.
        } finally {
            runningCleaners--;
        }
    }

    /// A broken call is a fault like others, and costs its build the lifetime of a task.
    void stopBreakingCalls() {
        brokenCallChance = 0;
        processes.values().forEach(process -> process.breakBuildCalls(0));
    }

    /// Lets each cleaner end after its present run, which it cancels if that is long. Returns
    /// whether all have ended.
    boolean stopCleaners() {
        if (cleans) cleansUntilNanos = world.now() + MAX_LAST_RUN_NANOS;
        cleans = false;
        return runningCleaners == 0;
    }

    Optional<SqlProcess> processAt(int place) {
        return Optional.ofNullable(processes.get(place)).filter(SqlProcess::isAlive);
    }

    /// Empty while all are down.
    Optional<SqlProcess> anyProcess() {
        List<SqlProcess> alive = processes.values().stream().filter(SqlProcess::isAlive).toList();
        return alive.isEmpty() ? Optional.empty() : Optional.of(run.random().pick(alive));
    }

    /// Runs a transaction on a pooled connection, as an application server does. It drops the
    /// connection after an unknown outcome, because a history's process must not go on then.
    OperationOutcome transact(SqlProcess process, Consumer<SqlAttempt> statements) {
        SqlConnection connection =
                idleConnections.stream()
                        .filter(idle -> idle.process().equals(process))
                        .findFirst()
                        .orElse(null);
        if (connection == null) connection = run.connect(process, SqlLoad.DATABASE);
        idleConnections.remove(connection);
        OperationOutcome outcome = SqlAttempt.run(run, connection, statements);
        if (outcome != OperationOutcome.INFO && connection.releaseAdvisoryLocks())
            idleConnections.add(connection);
        else connection.close();
        return outcome;
    }

    /// Runs the work on a thread of some node. `then` follows however it ends.
    void onAnyNode(Consumer<SqlProcess> work, Runnable then) {
        onNode(anyProcess(), work, then);
    }

    void onNode(Optional<SqlProcess> running, Consumer<SqlProcess> work, Runnable then) {
        running.ifPresentOrElse(
                process ->
                        process.startThread(
                                SESSION_STALL_CHANCE,
                                () -> {
                                    try {
                                        work.accept(process);
                                    } catch (SqlException failure) {
                                        if (!SqlAttempt.isTemporary(failure, run)) throw failure;
                                    } catch (BackupException | CapstanException failure) {
                                        world.logEvent(
                                                0, "the operator gets: " + failure.getMessage());
                                    }
                                },
                                then),
                then);
    }

    void repeatUntilTrue(Predicate<SqlProcess> work, Runnable then) {
        boolean[] done = {false};
        onAnyNode(
                process -> done[0] = work.test(process),
                () ->
                        world.scheduler()
                                .at(
                                        world.now() + RETRY_NANOS,
                                        done[0] ? then : () -> repeatUntilTrue(work, then)));
    }

    void close() {
        closed = true;
        new TreeMap<>(processes).forEach(this::end);
    }
}
