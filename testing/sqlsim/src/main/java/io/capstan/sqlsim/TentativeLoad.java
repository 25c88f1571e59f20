package io.capstan.sqlsim;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Locality;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.transaction.TransactionLoad;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.world.World;
import io.capstan.sql.error.SqlState;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.program.Bookkeeping;
import io.capstan.sqlsim.program.SideProgram;
import io.capstan.sqlsim.program.SqlAttempt;
import io.capstan.sqlsim.program.SqlRun;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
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
    private final SideEvents events;
    private final Optional<SideProgram> further;
    private final SideClients clients;

    /// The place of each running session.
    private final List<Integer> busy = new ArrayList<>();

    private int tablesMade;
    private boolean isAdministering;
    private long endNanos;
    private boolean ready;

    TentativeLoad(ExternalWorkload.Run simulation, SqlRun run, boolean hasOperator) {
        this.simulation = simulation;
        this.run = run;
        world = simulation.world();
        random = run.random();
        nodes = new SqlNodes(world, run, run::reportDefect);
        SideEvents.Kind kind = SideEvents.Kind.of(simulation.config().seed(), hasOperator);
        if (kind == SideEvents.Kind.FINAL_WRITES)
            world.setLocalities(place -> new Locality("", "z" + place));
        events = new SideEvents(simulation, run, nodes, kind);
        further = events.newProgram();
        clients = new SideClients(world, run, nodes);
        cuts = new LongCuts(simulation, random, nodes, events, hasOperator);
        books = new Bookkeeping(run, world.options().nodes(), cuts::foundTentative);
    }

    @Override
    public void addTable(TableSpec table, TableId id, Guarantees promised) {
        // A session would create a missing database with too few replicas for the sides.
        if (++tablesMade < simulation.config().tables().size()) return;
        String last = further.map(SideProgram::database).orElse(SqlLoad.DATABASE);
        nodes.serveAsSides();
        nodes.watch();
        List<String> more = further.map(SideProgram::schema).orElse(List.of());
        untilCommitted(
                this::createSchema,
                () -> runEach(last, more, () -> events.prepare(() -> ready = true)));
    }

    /// Each is refused until the sides are ready for it.
    private void runEach(String database, List<String> statements, Runnable then) {
        if (statements.isEmpty()) then.run();
        else
            untilCommitted(
                    database,
                    attempt -> {
                        attempt.allow(SqlState.FEATURE_NOT_SUPPORTED);
                        attempt.allow(SqlState.INVALID_PARAMETER_VALUE);
                        attempt.execute(statements.getFirst());
                    },
                    () -> runEach(database, statements.subList(1, statements.size()), then));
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
        untilCommitted(SqlLoad.DATABASE, statements, then);
    }

    private void untilCommitted(String database, Consumer<SqlAttempt> statements, Runnable then) {
        nodes.repeatUntilTrue(
                process -> {
                    SqlConnection connection = run.connect(process, database);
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
        further.ifPresent(program -> clients.start(program, () -> world.now() >= endNanos));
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
        return world.now() >= endNanos
                && busy.isEmpty()
                && !isAdministering
                && clients.areIdle()
                && events.areOver();
    }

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
        Runnable auditBooks = () -> audit(SqlLoad.DATABASE, books::audit, end);
        further.ifPresentOrElse(
                program ->
                        audit(
                                program.database(),
                                program::audit,
                                () -> runEach(program.database(), program.cleanUp(), auditBooks)),
                auditBooks);
    }

    /// The setting can be removed only once every side has replayed all that it has.
    private void audit(String database, Consumer<SqlAttempt> laws, Runnable then) {
        untilCommitted(
                database,
                attempt -> {
                    attempt.allow(SqlState.OBJECT_IN_USE);
                    attempt.execute("ALTER DATABASE " + database + " RESET capstan.on_partition");
                },
                () -> untilCommitted(database, laws, then));
    }

    @Override
    public void close() {
        nodes.close();
    }
}
