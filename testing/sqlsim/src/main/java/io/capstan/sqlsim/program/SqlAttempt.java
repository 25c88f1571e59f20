package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// One try of a transaction. It tells its listeners whether the client heard that it committed,
/// heard that it did not, or will never know.
public final class SqlAttempt {
    /// What the manual tells applications to expect, besides an unknown commit.
    private static final Set<String> TEMPORARY_FAILURES =
            Set.of("40001", "40P01", "55P03", "57P03", "72000");

    private static final double CHANCE_OF_LONG_PAUSE = 0.25;
    private static final int MAX_PAUSE_MILLIS = 400;

    final SqlRun run;
    private final SqlConnection connection;
    private final List<Consumer<OperationOutcome>> listeners = new ArrayList<>();
    private final Set<SqlState> allowedFailures = EnumSet.noneOf(SqlState.class);
    private boolean rollsBack;
    private boolean hasFailedAsAllowed;

    private SqlAttempt(SqlRun run, SqlConnection connection) {
        this.run = run;
        this.connection = connection;
    }

    /// Runs the statements and commits. A failure that PostgreSQL's clients would not expect is a
    /// violation.
    public static OperationOutcome run(
            SqlRun run, SqlConnection connection, Consumer<SqlAttempt> statements) {
        var attempt = new SqlAttempt(run, connection);
        OperationOutcome outcome = OperationOutcome.INFO; // stays if the process ends
        try {
            long before = connection.completedOnLoop();
            outcome = attempt.finish(statements);
            if (connection.completedOnLoop() > before) run.mark(SqlMark.RAN_ON_LOOP);
            return outcome;
        } finally {
            for (Consumer<OperationOutcome> listener : attempt.listeners) listener.accept(outcome);
        }
    }

    /// The same, but any other outcome than a commit is a temporary failure of the caller.
    public static void commit(
            SqlRun run, SqlConnection connection, Consumer<SqlAttempt> statements) {
        if (run(run, connection, statements) != OperationOutcome.OK)
            throw new SqlException(SqlState.SERIALIZATION_FAILURE, "it has not committed");
    }

    private OperationOutcome finish(Consumer<SqlAttempt> statements) {
        try {
            statements.accept(this);
            if (connection.isInBlock()) execute(rollsBack ? "ROLLBACK" : "COMMIT");
            return rollsBack ? OperationOutcome.FAIL : OperationOutcome.OK;
        } catch (SqlException failure) {
            if (failure.state() == SqlState.TRANSACTION_RESOLUTION_UNKNOWN)
                return OperationOutcome.INFO;
            hasFailedAsAllowed = allowedFailures.contains(failure.state());
            if (!isTemporary(failure, run) && !hasFailedAsAllowed) throw failure;
            if (connection.isInBlock()) execute("ROLLBACK");
            return OperationOutcome.FAIL;
        }
    }

    public static boolean isTemporary(SqlException failure, SqlRun run) {
        return TEMPORARY_FAILURES.contains(failure.state().code())
                || (failure.state() == SqlState.DISK_FULL && run.mayFillDisks())
                || (failure.state() == SqlState.INSUFFICIENT_RESOURCES && run.hasShortQueues())
                || (failure.state() == SqlState.QUERY_CANCELED
                        && failure.getMessage().contains("statement timeout"));
    }

    /// Without it, the transaction is its one statement.
    public void begin() {
        execute("BEGIN");
    }

    public SqlConnection.Answer execute(String sql, Object... parameters) {
        return connection.execute(sql, parameters);
    }

    /// Runs a statement whose condition fits exactly one row at all times.
    SqlConnection.Answer executeOnOneRow(String sql, Object... parameters) {
        SqlConnection.Answer answer = execute(sql, parameters);
        if (answer.count() == 1) return answer;
        run.report(
                ViolationCollector.LOST_WRITE,
                "session "
                        + connection.number()
                        + " found "
                        + answer.count()
                        + " rows instead of one: "
                        + sql
                        + " "
                        + Arrays.toString(parameters));
        throw new SqlException(SqlState.SERIALIZATION_FAILURE, "the row is missing");
    }

    /// The application works between two statements, sometimes long enough for a whole migration.
    void pause() {
        connection
                .process()
                .sleep(
                        run.random()
                                .below(
                                        run.random().chance(CHANCE_OF_LONG_PAUSE)
                                                ? MAX_PAUSE_MILLIS
                                                : 5));
    }

    /// Commits, and often stands still at one of the first steps of that; now and then for longer
    /// than others wait.
    void commitSlowly() {
        Randomness random = run.random();
        if (random.chance(0.6))
            connection
                    .process()
                    .planStall(
                            random.below(6),
                            1_000_000L
                                    * (random.chance(0.05) ? 7_000 : random.between(300, 1_200)));
        execute("COMMIT");
    }

    public void allow(SqlState failure) {
        allowedFailures.add(failure);
    }

    /// Runs statements that may violate a constraint only with a reason.
    void allowIf(SqlState violation, BooleanSupplier hasReason, Runnable statements) {
        try {
            statements.run();
        } catch (SqlException failure) {
            if (failure.state() != violation) throw failure;
            allow(violation);
            run.requireConstraint(
                    hasReason.getAsBoolean(),
                    () ->
                            "session "
                                    + connection.number()
                                    + " got "
                                    + violation.code()
                                    + " without a reason: "
                                    + failure.context());
            throw failure;
        }
    }

    /// Lets the open block end with ROLLBACK.
    void rollBackAtEnd() {
        rollsBack = true;
    }

    /// Whether its program has chosen that.
    public boolean hasRolledBack() {
        return rollsBack;
    }

    public boolean hasFailedAsAllowed() {
        return hasFailedAsAllowed;
    }

    public void onOutcome(Consumer<OperationOutcome> listener) {
        listeners.add(listener);
    }

    void onCommit(Runnable listener) {
        onOutcome(outcome -> {
            if (outcome == OperationOutcome.OK) listener.run();
        });
    }

    void markOnCommit(CoverageMark mark) {
        onCommit(() -> run.mark(mark));
    }

    SqlConnection connection() {
        return connection;
    }
}
