package io.capstan.saga.engine.step;

import io.capstan.client.net.ClientRuntime;
import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SqlStatement;
import io.capstan.saga.engine.port.SqlSessions;
import io.capstan.saga.engine.rules.Attempt;
import io.capstan.saga.engine.rules.AttemptOutcome;
import io.capstan.saga.engine.rules.AttemptOutcome.Kind;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.time.Duration;
import java.util.List;

/// Runs steps that are SQL transactions, each attempt in a session of the saga's owner.
final class SqlSteps {
    /// After so many conflicts in a row, the attempt counts as failed.
    private static final int MAX_RUNS = 8;

    private static final int PAUSE_PER_RUN_MILLIS = 10;

    /// Classes of SQLSTATE that say that the cluster, and not the statement, has a problem.
    private static final List<String> TEMPORARY = List.of("08", "40", "53", "55", "57", "58", "72");

    /// Those that say that the statement cannot run for this user, whatever the rows are.
    private static final List<String> IMPOSSIBLE = List.of("0A", "25", "28", "3D", "3F", "42");

    private final ClientRuntime runtime;
    private final SqlSessions sessions;

    SqlSteps(ClientRuntime runtime, SqlSessions sessions) {
        this.runtime = runtime;
        this.sessions = sessions;
    }

    AttemptOutcome run(Attempt attempt, SagaAction.Sql sql, Duration time) {
        try (StepSession session = open(attempt.plan().owner(), sql, time)) {
            for (int run = 1; ; run++) {
                try {
                    return runOnce(session, attempt, sql);
                } catch (SqlException failure) {
                    if (!failure.state().code().startsWith("40") || run == MAX_RUNS) throw failure;
                    session.rollBack("ROLLBACK");
                }
                long pause = Math.floorMod(runtime.randomLong(), PAUSE_PER_RUN_MILLIS * run);
                runtime.sleep(Duration.ofMillis(pause));
            }
        } catch (SqlException failure) {
            // Only a refusal that has committed says something about earlier attempts.
            Kind kind = kindOf(failure);
            return (kind == Kind.REFUSED ? Kind.DENIED : kind).because(describe(failure));
        }
    }

    private static AttemptOutcome runOnce(
            StepSession session, Attempt attempt, SagaAction.Sql sql) {
        AttemptOutcome outcome =
                new StepGuard(attempt, session.begin()).run(() -> work(session, attempt, sql));
        session.commit();
        return outcome;
    }

    private static AttemptOutcome work(StepSession session, Attempt attempt, SagaAction.Sql sql) {
        var values = new Values(attempt.plan(), attempt.step(), attempt.results());
        session.command("SAVEPOINT step");
        AttemptOutcome.Failure refusal;
        try {
            for (SqlStatement statement : sql.statements()) execute(session, statement, values);
            session.command("SET CONSTRAINTS ALL IMMEDIATE");
            return new AttemptOutcome.Done(values.result());
        } catch (SqlException failure) {
            if (kindOf(failure) != Kind.REFUSED) throw failure;
            refusal = Kind.REFUSED.because(describe(failure));
        } catch (StepFailure failure) {
            if (failure.outcome().kind() != Kind.REFUSED) throw failure;
            refusal = failure.outcome();
        }
        session.rollBack("ROLLBACK TO step");
        return refusal;
    }

    private static void execute(StepSession session, SqlStatement statement, Values values) {
        long rows = session.execute(statement, values);
        long expected = statement.expectedRows().orElse(rows);
        if (rows != expected)
            throw StepFailure.refused(
                    "expected " + expected + " rows, found " + rows + ": " + statement.text());
    }

    /// Throws what every attempt would meet, as far as planning the statements shows it.
    void check(String owner, SagaAction.Sql sql, Duration time) {
        try (StepSession session = open(owner, sql, time)) {
            sql.statements().forEach(session::check);
        } catch (SqlException failure) {
            throw new StepFailure(
                    kindOf(failure) == Kind.FAILED ? Kind.FAILED : Kind.DENIED, describe(failure));
        }
    }

    private StepSession open(String owner, SagaAction.Sql sql, Duration time) {
        long untilNanos = runtime.monotonicNanos() + time.toNanos();
        return new StepSession(
                sessions, owner, sql.database(), () -> runtime.monotonicNanos() - untilNanos > 0);
    }

    private static Kind kindOf(SqlException failure) {
        if (failure.state() == SqlState.TRANSACTION_RESOLUTION_UNKNOWN) return Kind.UNKNOWN;
        String group = failure.state().code().substring(0, 2);
        if (TEMPORARY.contains(group)) return Kind.FAILED;
        return IMPOSSIBLE.contains(group) ? Kind.DENIED : Kind.REFUSED;
    }

    private static String describe(SqlException failure) {
        return failure.state() == SqlState.QUERY_CANCELED
                ? "the SQL transaction has run out of time"
                : failure.getMessage() + " (SQLSTATE " + failure.code() + ")";
    }
}
