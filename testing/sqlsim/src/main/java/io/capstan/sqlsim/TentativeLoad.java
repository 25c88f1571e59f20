package io.capstan.sqlsim;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.transaction.TransactionLoad;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.world.World;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.program.Bookkeeping;
import io.capstan.sqlsim.program.SqlAttempt;
import io.capstan.sqlsim.program.SqlRun;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// Runs [Bookkeeping] on every node, while [LongCuts] leave sides without a majority.
final class TentativeLoad implements ClientLoad {
    /// So that a run of 400 transactions has time for several cuts.
    static final long MILLIS_PER_TRANSACTION = 160;

    /// Most sides should be well when they are cut off.
    static final int FAULT_RARITY = 5;

    private static final int SESSIONS_PER_BURST = 3;
    private static final int MAX_SESSIONS_PER_NODE = 5;

    private final ExternalWorkload.Run simulation;
    private final World world;
    private final SqlRun run;
    private final Randomness random;
    private final SqlNodes nodes;
    private final LongCuts cuts;
    private final Bookkeeping books;

    /// The place of each running session.
    private final List<Integer> busy = new ArrayList<>();

    private boolean isAdministering;
    private long endNanos;
    private boolean ready;

    TentativeLoad(ExternalWorkload.Run simulation, SqlRun run, boolean hasOperator) {
        this.simulation = simulation;
        this.run = run;
        world = simulation.world();
        random = run.random();
        nodes = new SqlNodes(world, run, run::reportDefect);
        cuts = new LongCuts(simulation, random, nodes, hasOperator);
        books = new Bookkeeping(run, cuts::foundTentative);
    }

    @Override
    public void addTable(TableSpec table, TableId id, Guarantees promised) {
        if (!KeyspaceNames.belongsToSql(table.name())) return;
        nodes.serveAsSides();
        nodes.watch();
        untilCommitted(this::createSchema, () -> ready = true);
    }

    /// It is refused until each side has its replicas.
    private void createSchema(SqlAttempt attempt) {
        attempt.allow(SqlState.FEATURE_NOT_SUPPORTED);
        attempt.begin();
        attempt.execute("DROP SCHEMA public CASCADE");
        attempt.execute("CREATE SCHEMA public");
        books.schema().forEach(attempt::execute);
    }

    private void untilCommitted(Consumer<SqlAttempt> statements, Runnable then) {
        nodes.repeatUntilTrue(
                process -> {
                    SqlConnection connection = run.connect(process, SqlLoad.DATABASE);
                    connection.execute("SET statement_timeout = 0");
                    OperationOutcome outcome = SqlAttempt.run(run, connection, statements);
                    connection.close();
                    if (outcome != OperationOutcome.OK) process.sleep(500);
                    return outcome == OperationOutcome.OK;
                },
                then);
    }

    @Override
    public boolean isReady() {
        return ready;
    }

    @Override
    public void start(long forNanos) {
        world.setClientsWaiting(() -> !busy.isEmpty());
        endNanos = world.now() + forNanos;
        cuts.start(() -> world.now() >= endNanos);
        scheduledBurst(forNanos * SESSIONS_PER_BURST / simulation.config().workload().operations());
    }

    private void scheduledBurst(long gapNanos) {
        if (world.now() >= endNanos) return;
        burst();
        world.scheduler()
                .at(world.now() + random.below(2 * gapNanos), () -> scheduledBurst(gapNanos));
    }

    @Override
    public void burst() {
        if (world.now() >= endNanos) return;
        for (int i = 0; i < SESSIONS_PER_BURST; i++) startSession(cuts.busyPlace(), false);
        if (random.chance(0.3)) startSession(cuts.busyPlace(), true);
        if (isAdministering || !random.chance(0.15)) return;
        isAdministering = true;
        Consumer<SqlAttempt> work =
                random.chance(0.7)
                        ? books::settle
                        : attempt -> books.changeSchema(attempt, cuts::isCut);
        nodes.onAnyNode(
                process -> {
                    var _ = nodes.transact(process, work);
                },
                () -> isAdministering = false);
    }

    private void startSession(Integer place, boolean onlyReads) {
        if (Collections.frequency(busy, place) == MAX_SESSIONS_PER_NODE) return;
        boolean overlaps = !busy.isEmpty();
        busy.add(place);
        OperationOutcome[] outcome = {OperationOutcome.FAIL};
        nodes.onNode(
                nodes.processAt(place),
                process -> {
                    var _ =
                            nodes.transact(
                                    process,
                                    attempt -> {
                                        attempt.onOutcome(its ->
                                                outcome[0] =
                                                        attempt.hasRolledBack()
                                                                ? OperationOutcome.OK
                                                                : its);
                                        if (onlyReads) books.checkTotal(attempt);
                                        else books.run(attempt);
                                    });
                },
                () -> {
                    busy.remove(/* element */ place);
                    simulation
                            .counts()
                            .transactionEnded(
                                    onlyReads, TransactionLoad.resultOf(outcome[0]), overlaps);
                });
    }

    @Override
    public void rereadHotKeys() {}

    @Override
    public void stop() {
        endNanos = world.now();
    }

    @Override
    public boolean isDone() {
        return world.now() >= endNanos && busy.isEmpty() && !isAdministering;
    }

    /// The setting can be removed only once every side has replayed all that it has.
    @Override
    public void readAllKeys(Runnable done) {
        Runnable end =
                () ->
                        nodes.repeatUntilTrue(
                                _ -> nodes.stopCleaners(),
                                () -> {
                                    close();
                                    done.run();
                                });
        untilCommitted(
                attempt -> {
                    attempt.allow(SqlState.OBJECT_IN_USE);
                    attempt.execute("ALTER DATABASE capstan RESET capstan.on_partition");
                },
                () -> untilCommitted(books::audit, end));
    }

    @Override
    public void close() {
        nodes.close();
    }
}
