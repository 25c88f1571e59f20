package io.capstan.sql.session;

import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.ddl.ConcurrentIndexes;
import io.capstan.sql.ddl.DdlStatements;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.routine.EmbeddedStatement;
import io.capstan.sql.routine.Frame;
import io.capstan.sql.routine.LoopRows;
import io.capstan.sql.routine.RoutineSession;
import io.capstan.sql.routine.StatementNames;
import io.capstan.sql.store.KvException;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.table.transaction.Savepoint;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the statements of routines inside the session's present statement.
///
/// Each has its own writes, memory and [view][StatementView], and computes its rows before it
/// returns. One of a VOLATILE routine sees all earlier writes of the statements around it. Under
/// READ COMMITTED it takes a new snapshot, while these keep theirs. It is repeated by itself after
/// a change of the schema, as [StatementRunner] repeats the outermost one.
final class NestedStatements {
    /// After this many attempts, the statement around it gets the conflict.
    private static final int MAX_ATTEMPTS = 30;

    private record Cached(Plan plan) implements RoutineSession.CachedPlan {}

    private final EngineSession session;
    private final SessionContext context;

    private final HeldInserts held;

    NestedStatements(EngineSession session, HeldInserts held) {
        this.held = held;
        this.session = session;
        this.context = session.context();
    }

    /// Null, having done nothing, unless [HeldInserts] takes the statement's rows.
    RoutineSession.@Nullable Outcome hold(EmbeddedStatement statement, Frame frame) {
        if (frame.isReadOnly()
                || !(statement.cachedPlan(frame) instanceof Cached(RowPlan plan))
                || !held.takes(plan)
                || plan.isOutdated()) return null;
        context.state().cursors().noteRoutineWrite();
        try {
            return new RoutineSession.Outcome(null, held.add(plan, frame.values()), List.of());
        } catch (SqlException error) {
            context.access().hideValuesIn(error);
            throw error;
        }
    }

    RoutineSession.Outcome run(
            EmbeddedStatement statement,
            Frame frame,
            long maxRows,
            @Nullable List<@Nullable Object[]> rows) {
        context.deadline().requireThread();
        Statement syntax = statement.syntax();
        StatementNames.requireAllowed(syntax, frame.isReadOnly());
        if (changesSession(syntax))
            context.requireUnrestricted("execute " + StatementNames.of(syntax));
        if (syntax instanceof Ddl ddl && ConcurrentIndexes.handles(ddl))
            throw SqlErrors.of(
                    SqlState.ACTIVE_SQL_TRANSACTION,
                    "%s CONCURRENTLY cannot be executed from a function",
                    DdlStatements.command(ddl));
        context.deadline().check();
        if (outlastsRollback(syntax)) context.statement().forbidRepetition();
        boolean wantsSnapshot = !frame.isReadOnly() && StatementPlanner.needsStore(syntax);
        if (wantsSnapshot) context.sequences().endBlocks();
        boolean isOuterReading = !context.view().needsNoSnapshot();
        Runnable resume =
                wantsSnapshot && isOuterReading
                        ? context.view().holdSnapshot(context.transaction()).orElse(null)
                        : null;
        try {
            held.write();
            if (!frame.isReadOnly()) context.statement().publishWrites();
            return wantsSnapshot && (resume != null || !isOuterReading)
                    ? runWithNewSnapshot(statement, frame, maxRows, rows)
                    : attempt(statement, frame, maxRows, rows);
        } finally {
            if (resume != null) resume.run();
        }
    }

    private RoutineSession.Outcome runWithNewSnapshot(
            EmbeddedStatement statement,
            Frame frame,
            long maxRows,
            @Nullable List<@Nullable Object[]> rows) {
        Statement syntax = statement.syntax();
        context.transaction().nested().beginNestedStatement();
        if (syntax instanceof Query || syntax instanceof Dml)
            return repeat(statement, frame, maxRows, rows);
        RoutineSession.Outcome outcome =
                syntax instanceof Command.DeclareCursor
                        ? repeat(statement, frame, maxRows, rows)
                        : attempt(statement, frame, maxRows, rows);
        context.accounting().chargeCursors();
        return outcome;
    }

    private RoutineSession.Outcome repeat(
            EmbeddedStatement statement,
            Frame frame,
            long maxRows,
            @Nullable List<@Nullable Object[]> rows) {
        SqlTransaction transaction = context.transaction();
        Savepoint before = transaction.stateNow();
        var checkpoint = new SessionCheckpoint(context);
        boolean wasRepeatable = context.statement().beginRepeatablePart();
        boolean outerMayRestart = transaction.store().freshness().isRestartAllowed();
        try {
            for (int attempt = 1; ; attempt++) {
                KvException outdated = null;
                transaction.allowRestart(attempt == 1 && mayRepeat(attempt, rows));
                try {
                    return verifiedAttempt(statement, frame, maxRows, rows);
                } catch (StatementRestart restart) {
                    if (!mayRepeat(attempt, rows))
                        throw wasRepeatable ? restart : StatementRestart.refusal();
                } catch (KvException failure) {
                    if (!mayRepeat(attempt, rows)) throw failure;
                    if (failure.kind() == KvException.Kind.EXPECTATION_FAILED) outdated = failure;
                    else if (failure.kind() != KvException.Kind.STALE_SNAPSHOT) throw failure;
                }

                if (outdated == null) transaction.rollbackTo(before);
                else if (context.view().needsNoSnapshot()) transaction.recover(before);
                else if (!transaction.nested().tolerateNewerCatalog(before)) throw outdated;
                checkpoint.undoAttempt();
                transaction.nested().beginNestedStatement();
            }
        } finally {
            context.statement().endRepeatablePart(wasRepeatable);
            transaction.allowRestart(outerMayRestart && context.statement().isRepeatable());
        }
    }

    private boolean mayRepeat(int attempt, @Nullable List<@Nullable Object[]> rows) {
        if (rows instanceof LoopRows loop && loop.hasRun()) return false;
        return attempt < MAX_ATTEMPTS
                && context.statement().isRepeatable()
                && (rows == null || rows.isEmpty());
    }

    /// A handler must not catch an error that only means that the cached catalog is old.
    private RoutineSession.Outcome verifiedAttempt(
            EmbeddedStatement statement,
            Frame frame,
            long maxRows,
            @Nullable List<@Nullable Object[]> rows) {
        try {
            return attempt(statement, frame, maxRows, rows);
        } catch (SqlException error) {
            context.statement().beforeError(error, context.transaction());
            throw error;
        }
    }

    private RoutineSession.Outcome attempt(
            EmbeddedStatement statement,
            Frame frame,
            long maxRows,
            @Nullable List<@Nullable Object[]> rows) {
        context.routines().forgetNames();
        Plan plan = plan(statement, frame);
        if (statement.syntax() instanceof Dml || statement.syntax() instanceof Ddl)
            context.state().cursors().noteRoutineWrite();
        OpenStatement.Enclosing enclosing = context.statement().openNested(frame.isReadOnly());
        try {
            if (rows instanceof LoopRows loop
                    && plan instanceof RowPlan query
                    && new LoopQueries(context, held).run(query, frame, loop))
                return new RoutineSession.Outcome(
                        rowType(query.columns().orElseThrow()), 0, List.of());
            StatementResult result =
                    plan instanceof RowPlan query
                            ? query.run(frame.values(), maxRows)
                            : context.statement().run(statement.syntax(), plan, frame.values());
            if (plan instanceof RowPlan ran) held.ran(ran);
            SqlType rowType = plan.columns().map(NestedStatements::rowType).orElse(null);
            long count = read(result, maxRows, rows);
            if (statement.syntax() instanceof Command.DeclareCursor)
                context.state().cursors().detachRunning(context.memoryLimitBytes());
            else result.close();
            if (!(statement.syntax() instanceof Query)) count = Math.max(count, result.rowCount());
            return new RoutineSession.Outcome(
                    rowType,
                    count,
                    plan instanceof CallCommand call ? call.outputArguments() : List.of());
        } catch (SqlException error) {
            context.access().hideValuesIn(error);
            throw error;
        } finally {
            context.statement().closeNested(enclosing);
        }
    }

    private Plan plan(EmbeddedStatement statement, Frame frame) {
        if (statement.syntax() instanceof Command.DeclareCursor
                || statement.syntax() instanceof Command.Explain)
            return planWithValues(statement, frame);
        // A computed text runs only once.
        boolean hasRun = statement.hasPlan();
        Plan generic = genericPlan(statement, frame);
        return generic instanceof RowPlan rows
                ? rows.variants()
                        .get(
                                frame.values(),
                                hasRun ? statement : null,
                                _ -> planWithValues(statement, frame))
                : generic;
    }

    private Plan planWithValues(EmbeddedStatement statement, Frame frame) {
        return statement.bind(
                frame,
                variables ->
                        new StatementPlanner(session, null, variables, frame.values())
                                .plan(statement.syntax()));
    }

    private Plan genericPlan(EmbeddedStatement statement, Frame frame) {
        if (statement.cachedPlan(frame) instanceof Cached(Plan plan)
                && (plan instanceof RowPlan rows
                        ? !rows.isOutdated()
                        : plan instanceof CallCommand)) return plan;
        return statement
                .plan(
                        frame,
                        variables ->
                                new Cached(
                                        new StatementPlanner(session, null, variables, null)
                                                .plan(statement.syntax())))
                .plan();
    }

    private static long read(
            StatementResult result, long maxRows, @Nullable List<@Nullable Object[]> rows) {
        long count = 0;
        for (; count < maxRows; count++) {
            @Nullable Object[] row = result.next();
            if (row == null) break;
            if (rows != null) rows.add(row);
        }
        return count;
    }

    static SqlType rowType(List<ResultColumn> columns) {
        List<SqlType.Field> fields = new ArrayList<>(columns.size());
        for (ResultColumn column : columns)
            fields.add(new SqlType.Field(column.name(), column.type()));
        return SqlType.record(fields);
    }

    private static boolean outlastsRollback(Statement syntax) {
        return syntax instanceof Command.Fetch
                || syntax instanceof Command.CloseCursor
                || syntax instanceof Command.Prepare
                || syntax instanceof Command.Deallocate;
    }

    private static boolean changesSession(Statement syntax) {
        return syntax instanceof Command.Prepare
                || syntax instanceof Command.Deallocate
                || syntax instanceof Command.Discard
                || syntax instanceof Command.Listen
                || syntax instanceof Command.Unlisten;
    }
}
