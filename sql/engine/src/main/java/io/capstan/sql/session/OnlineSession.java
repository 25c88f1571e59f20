package io.capstan.sql.session;

import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.activity.SessionReport;
import io.capstan.sql.ddl.ConcurrentIndexes;
import io.capstan.sql.ddl.DdlStatements;
import io.capstan.sql.ddl.OnlineSteps;
import io.capstan.sql.ddl.TableGroup;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.AlterTables;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.table.transaction.Database;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/// A session while it runs a schema statement that consists of several transactions.
final class OnlineSession implements OnlineSteps.Session {
    private final StatementRunner runner;
    private final SessionContext context;
    private final OnlineSteps.Origin origin;
    private final Set<String> warnings = new TreeSet<>();

    OnlineSession(EngineSession session) {
        runner = session.runner();
        context = session.context();
        origin = session.origin();
    }

    StatementResult run(Ddl statement) {
        var change = new ConcurrentIndexes(this, statement);
        context.requireReadWrite(DdlStatements.command(statement));
        context.state().requireNoTransaction(change.command());
        return StatementResult.of(change.run());
    }

    /// Each step commits, so that the writers of a table do not wait for the copies of later ones.
    StatementResult run(AlterTables statement) {
        context.requireReadWrite(statement.command());
        List<Ddl> steps = transact(() -> TableGroup.steps(statement, context, access()));
        for (int done = 0; done < steps.size(); done++) {
            Ddl step = steps.get(done);
            try {
                var _ = transact(() -> DdlStatements.run(step, context, access(), this::notice));
            } catch (RuntimeException failure) {
                if (done > 0)
                    notice(
                            Notice.warning(
                                    SqlState.WARNING,
                                    SqlErrors.format(
                                            "ALTER TABLES has committed %s of %s steps; run it again to continue",
                                            done, steps.size())));
                throw failure;
            }
        }
        return StatementResult.of(statement.command());
    }

    @Override
    public SessionContext context() {
        return context;
    }

    @Override
    public Database database() {
        return context.database();
    }

    @Override
    public OnlineSteps.Origin origin() {
        return origin;
    }

    @Override
    public SessionAccess access() {
        return context.access();
    }

    @Override
    public void notice(Notice notice) {
        context.settings().notice(notice);
    }

    @Override
    public <T> T transact(Supplier<T> work) {
        try {
            return runner.run(
                    StatementRunner.Mode.SINGLE_SCHEMA_CHANGE,
                    () -> {
                        context.statement().beforeCommand();
                        T result = work.get();
                        if (context.givingWay != null
                                && context.transaction().schema().isChanging())
                            context.givingWay.awaitTransactions(
                                    VectorRebuilds.MAX_STEP_WAIT_MILLIS);
                        runner.commitWithinStatement();
                        return result;
                    });
        } catch (RuntimeException failure) {
            context.state().rollback();
            throw failure;
        }
    }

    @Override
    public List<SessionReport> otherSessions() {
        return context.directory().sessions(false, context.deadline(), this::warnOnce).stream()
                .filter(other -> other.database().equals(context.database().name()))
                .filter(other -> other.processId() != context.activity().processId())
                .toList();
    }

    private void warnOnce(String text) {
        if (warnings.add(text)) notice(Notice.warning(SqlState.WARNING, text));
    }

    @Override
    public void sleep(long millis) {
        context.deadline().sleep(millis);
    }
}
