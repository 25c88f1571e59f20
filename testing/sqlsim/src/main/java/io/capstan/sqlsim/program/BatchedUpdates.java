package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Statements in batches, each of which appends its number to all rows of a table. Sessions on any
/// node begin and continue them, several at once, and some are killed meanwhile. One table is
/// migrated, one is hashed, and one has partitions.
///
/// Laws
/// 1. No row has a number twice.
/// 2. In each snapshot, `capstan_batch_runs` counts exactly the rows that have a run's number.
/// 3. A statement that succeeds counts all rows, and a run that is shown as finished has them all.
///
/// Beside these, it runs [RepeatedBatches].
public final class BatchedUpdates implements Program {
    /// What a campaign of it must have done at least once.
    public enum Mark implements CoverageMark {
        BATCH_RUN_FINISHED,
        BATCH_RUN_FINISHED_AFTER_FAILURE,
        BATCH_RUN_SEEN_HALF_DONE,
        KILLED_IN_BATCH_RUN,
        BATCH_RUN_REPEATED_BY_OTHERS
    }

    private static final int ROWS = 12;
    private static final MigratedTable METERS = new MigratedTable("meters", "text");
    private static final List<String> TABLES = List.of(METERS.name(), "gauges", "dials");

    private record Run(long number, String table) {}

    private final List<Run> unfinished = new ArrayList<>();
    private final Set<Long> interrupted = new TreeSet<>();

    @Override
    public List<String> schema() {
        String rows = "SELECT generate_series(1, " + ROWS + "), '0'";
        List<String> statements = new ArrayList<>(METERS.schema(rows));
        statements.addAll(
                List.of(
                        "CREATE TABLE gauges (id bigint PRIMARY KEY, value text)"
                                + MigratedTable.OWN_POLICY,
                        "INSERT INTO gauges " + rows,
                        "CREATE TABLE dials (id bigint, value text) PARTITION BY RANGE (id)",
                        "CREATE TABLE high_dials PARTITION OF dials DEFAULT",
                        "CREATE TABLE low_dials PARTITION OF dials FOR VALUES FROM (1) TO (6)",
                        "INSERT INTO dials " + rows));
        statements.addAll(RepeatedBatches.SCHEMA);
        return statements;
    }

    @Override
    public List<MigratedTable> migratedTables() {
        return List.of(METERS);
    }

    @Override
    public void run(SqlAttempt attempt) {
        if (attempt.run.random().chance(0.15)) RepeatedBatches.run(attempt);
        else runOnAllRows(attempt);
    }

    private void runOnAllRows(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        if (unfinished.isEmpty() || random.chance(0.3))
            unfinished.add(new Run(attempt.run.nextNumber(), random.pick(TABLES)));
        Run run = random.pick(unfinished);
        boolean[] hasEnded = {false};
        attempt.onOutcome(outcome -> {
            hasEnded[0] = true;
            if (outcome != OperationOutcome.OK) interrupted.add(run.number());
        });
        if (random.chance(0.05))
            attempt.run.killSoon(
                    attempt.connection().process(), () -> !hasEnded[0], Mark.KILLED_IN_BATCH_RUN);
        attempt.execute("SET capstan.batch_rows = " + random.between(1, 6));
        attempt.execute("SET capstan.batch_name = '" + run.number() + "'");
        try {
            append(attempt, run);
        } catch (SqlException failure) {
            attempt.execute("RESET capstan.batch_rows");
            if (!isStoppedByMigration(run, failure)) throw failure;
            unfinished.remove(run);
            return;
        }
        attempt.execute("RESET capstan.batch_rows");
    }

    private void append(SqlAttempt attempt, Run run) {
        long count =
                attempt.execute(
                                "UPDATE "
                                        + run.table()
                                        + " SET value = value || ' "
                                        + run.number()
                                        + "'")
                        .count();
        if (count != ROWS)
            attempt.run.report(
                    ViolationCollector.LOST_WRITE, run + " has changed " + count + " rows");
        if (unfinished.remove(run))
            attempt.run.mark(
                    interrupted.contains(run.number())
                            ? Mark.BATCH_RUN_FINISHED_AFTER_FAILURE
                            : Mark.BATCH_RUN_FINISHED);
    }

    private static boolean isStoppedByMigration(Run run, SqlException failure) {
        return run.table().equals(METERS.name())
                && (failure.state() == SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE
                        || failure.state() == SqlState.DUPLICATE_OBJECT);
    }

    @Override
    public void audit(SqlAudit audit) {
        Map<String, Long> rowsByRun = new TreeMap<>();
        for (String table : TABLES)
            for (List<String> row : audit.query("SELECT value FROM " + table).rows()) {
                List<String> numbers = List.of(row.getFirst().split(" ", -1));
                audit.require(
                        new TreeSet<>(numbers).size() == numbers.size(),
                        ViolationCollector.ISOLATION,
                        () -> "a run has changed a row of " + table + " twice: " + row);
                numbers.stream().skip(1).forEach(number -> rowsByRun.merge(number, 1L, Long::sum));
            }
        Map<String, Long> shown = new TreeMap<>();
        String runs =
                "SELECT name, rows_changed, finished FROM capstan_batch_runs WHERE query !~ 'shares'";
        for (List<String> run : audit.query(runs).rows()) {
            long rows = Long.parseLong(run.get(1));
            if (rows > 0) shown.put(run.getFirst(), rows);
            if (rows > 0 && rows < ROWS) audit.mark(Mark.BATCH_RUN_SEEN_HALF_DONE);
            audit.require(
                    rows == ROWS || !Boolean.parseBoolean(run.get(2)),
                    ViolationCollector.LOST_WRITE,
                    () -> "a finished run has left out rows: " + run);
        }
        audit.require(
                shown.equals(rowsByRun),
                ViolationCollector.LOST_WRITE,
                () -> "the runs have changed " + rowsByRun + " rows, but count " + shown);
    }
}
