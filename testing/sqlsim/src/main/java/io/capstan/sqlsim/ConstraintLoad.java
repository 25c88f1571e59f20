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
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.program.ConstrainedDatabase;
import io.capstan.sqlsim.program.ConstraintProgram;
import io.capstan.sqlsim.program.SqlAttempt;
import io.capstan.sqlsim.program.SqlRun;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// Bursts of transactions on a [ConstrainedDatabase], and the checks at rest. Some runs take a
/// backup beside the writers. They restore it after the checks, and then write and check again.
final class ConstraintLoad implements ClientLoad {
    private static final long MILLI = 1_000_000;
    private static final int SESSIONS_PER_BURST = 4;
    private static final int MAX_SESSIONS_PER_PROGRAM = 12;

    /// The same in all seeds, so that each is dense.
    static final long MILLIS_PER_TRANSACTION = 40;

    /// It outlasts the check of the restored keys.
    private static final long WRITING_AFTER_RESTORE_NANOS = 14_000 * MILLI;

    private final ExternalWorkload.Run simulation;
    private final World world;
    private final SqlRun run;
    private final Randomness random;
    private final SqlNodes nodes;
    private final ConstrainedDatabase database;

    /// The program of each running session.
    private final List<ConstraintProgram> busy = new ArrayList<>();

    private final List<ConstraintProgram> maintained = new ArrayList<>();
    private long backupNanos = Long.MAX_VALUE;
    private long endNanos;
    private boolean isBackingUp;
    private boolean ready;

    ConstraintLoad(ExternalWorkload.Run simulation, SqlRun run) {
        this.simulation = simulation;
        this.run = run;
        world = simulation.world();
        random = run.random();
        nodes = new SqlNodes(world, run, run::reportDefect);
        database = new ConstrainedDatabase(run);
    }

    @Override
    public void addTable(TableSpec table, TableId id, Guarantees promised) {
        if (!KeyspaceNames.belongsToSql(table.name())) return;
        nodes.watch();
        untilDone(
                connection -> SqlAttempt.commit(run, connection, database::create),
                () -> ready = true);
    }

    private void untilDone(Consumer<SqlConnection> work, Runnable then) {
        nodes.repeatUntilTrue(
                process -> {
                    SqlConnection connection = run.connect(process, SqlLoad.DATABASE);
                    OperationOutcome outcome =
                            SqlAttempt.run(
                                    run,
                                    connection,
                                    attempt -> {
                                        attempt.execute("SET statement_timeout = 0");
                                        work.accept(connection);
                                    });
                    connection.close();
                    if (outcome != OperationOutcome.OK) process.sleep(1_000);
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
        if (random.chance(0.4)) backupNanos = world.now() + random.below(forNanos);
        write(simulation.config().workload().operations(), forNanos, () -> {});
    }

    private void write(int transactions, long forNanos, Runnable then) {
        endNanos = world.now() + forNanos;
        scheduledBurst(forNanos * SESSIONS_PER_BURST / transactions, then);
    }

    private void scheduledBurst(long gapNanos, Runnable then) {
        if (isDone()) {
            then.run();
            return;
        }
        burst();
        world.scheduler()
                .at(world.now() + random.below(2 * gapNanos), () -> scheduledBurst(gapNanos, then));
    }

    @Override
    public void burst() {
        if (world.now() >= endNanos) return;
        ConstraintProgram program = random.pick(database.programs);
        for (int i = 0;
                i < SESSIONS_PER_BURST
                        && Collections.frequency(busy, program) < MAX_SESSIONS_PER_PROGRAM;
                i++)
            startSession(busy, program, false, attempt -> database.transact(program, attempt));
        if (random.chance(0.2))
            startSession(
                    busy,
                    program,
                    true,
                    attempt -> attempt.execute("TABLE " + random.pick(program.tables())));
        if (!maintained.contains(program) && random.chance(0.2))
            startSession(
                    maintained, program, false, attempt -> database.maintain(program, attempt));
        if (world.now() < backupNanos || isBackingUp || database.hasBackup()) return;
        isBackingUp = true;
        nodes.onAnyNode(
                process -> database.backUp(process, KeyspaceNames.ofDatabase(SqlLoad.DATABASE)),
                () -> isBackingUp = false);
    }

    private void startSession(
            List<ConstraintProgram> running,
            ConstraintProgram program,
            boolean onlyReads,
            Consumer<SqlAttempt> statements) {
        boolean overlaps = !busy.isEmpty();
        running.add(program);
        OperationOutcome[] outcome = {OperationOutcome.FAIL};
        // A constraint's refusal counts as an answer.
        Consumer<SqlAttempt> counted =
                attempt -> {
                    attempt.onOutcome(its ->
                            outcome[0] = attempt.hasFailedAsAllowed() ? OperationOutcome.OK : its);
                    statements.accept(attempt);
                };
        Runnable end =
                () -> {
                    running.remove(program);
                    simulation
                            .counts()
                            .transactionEnded(
                                    onlyReads, TransactionLoad.resultOf(outcome[0]), overlaps);
                };
        world.scheduler()
                .at(
                        world.now() + random.below(MILLI << random.below(7)),
                        () ->
                                nodes.onAnyNode(
                                        process -> {
                                            var _ = nodes.transact(process, counted);
                                        },
                                        end));
    }

    @Override
    public void rereadHotKeys() {}

    @Override
    public void stop() {
        endNanos = world.now();
    }

    @Override
    public boolean isDone() {
        return world.now() >= endNanos && busy.isEmpty() && maintained.isEmpty() && !isBackingUp;
    }

    @Override
    public int lastRounds() {
        return database.hasBackup() ? 3 : 1;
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
        checkAtRest(database.hasBackup() ? () -> restoreAndWrite(() -> checkAtRest(end)) : end);
    }

    private void checkAtRest(Runnable then) {
        world.scheduler()
                .at(
                        world.now() + SqlLoad.HEALING_MILLIS * MILLI,
                        () -> untilDone(database::checkAtRest, then));
    }

    private void restoreAndWrite(Runnable then) {
        Runnable write =
                () -> {
                    for (ConstraintProgram program : database.programs)
                        for (String table : program.tables())
                            startSession(
                                    maintained,
                                    program,
                                    false,
                                    attempt -> attempt.execute("VACUUM " + table));
                    write(
                            Math.ceilDiv(simulation.config().workload().operations(), 2),
                            WRITING_AFTER_RESTORE_NANOS,
                            then);
                };
        untilDone(
                connection -> database.restore(connection.process()),
                () ->
                        untilDone(
                                connection ->
                                        database.programs.forEach(
                                                program -> program.restored(connection)),
                                write));
    }

    @Override
    public void close() {
        nodes.close();
    }
}
