package io.capstan.sql.session;

import io.capstan.core.Invariant;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.statistics.DatabaseCounters;
import io.capstan.sql.table.transaction.Savepoint;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.tentative.Trace;
import java.util.List;
import java.util.function.Supplier;

/// Runs a statement in the session's transaction, and repeats it while the client cannot notice.
/// See sql/design/statements.md.
final class StatementRunner {
    /// After this many attempts, the client gets the conflict.
    private static final int MAX_ATTEMPTS = 30;

    private static final int ATTEMPTS_WITHOUT_PAUSE = 3;

    /// After this many restarts for vanished rows, the next one is a conflict. Each means that
    /// another transaction has committed, so they need no pause and do not count as attempts.
    private static final int MAX_RESTARTS = 100;

    /// What the statement means for a transaction that it starts.
    enum Mode {
        /// Only names are resolved, or locked. A transaction that is started for this ends at once,
        /// so it fixes no snapshot.
        PLANNING,
        ONE_OF_SEVERAL,
        SINGLE_READ,
        SINGLE_WRITE,
        SINGLE_SCHEMA_CHANGE
    }

    /// What runs again after a failure.
    private enum Repetition {
        NOTHING,
        STATEMENT,
        STATEMENT_WITH_NEWER_CATALOG,
        TRANSACTION
    }

    /// A statement whose first attempt has begun, and what is needed to undo that.
    record Begun(
            Mode mode,
            boolean first,
            SessionCheckpoint session,
            SqlTransaction transaction,
            Savepoint before) {}

    private final SessionContext context;
    private final TransactionState state;
    private final OpenStatement open;

    StatementRunner(SessionContext context) {
        this.context = context;
        this.state = context.state();
        this.open = context.statement();
    }

    <T> T run(Mode mode, Supplier<T> statement) {
        return finish(begin(mode), statement);
    }

    Begun begin(Mode mode) {
        context.side().requireSameSide();
        SessionCheckpoint session = open.open();
        boolean first = state.started() == null;
        SqlTransaction transaction = state.start(mode);
        transaction.levels().beginStatement();
        Savepoint before = transaction.beginStatement(state.isInBlock());
        open.beginAttempt(true);
        return new Begun(mode, first, session, transaction, before);
    }

    /// Undoes what a suspended statement has done, except for its reads and locks.
    void rewind(Begun begun) {
        begun.transaction().rewind(begun.before());
        open.drawn().rewind();
        begun.session().undoAttempt();
        open.beginAttempt(true);
    }

    <T> T finish(Begun begun, Supplier<T> statement) {
        state.tableLocks().beginStatement(begun.first(), open::isRepeatable);
        try {
            return repeat(begun, statement);
        } finally {
            open.close();
            state.tableLocks().endStatement();
            if (begun.first() && begun.mode() == Mode.PLANNING) state.abandonStore();
        }
    }

    /// Runs the deferred checks and commits, or rolls back if that fails.
    void commit() {
        try {
            context.side().beginCommit();
            checkDeferred();
            state.commit();
            NodeRefresh.announce(context, context.database().takeChange());
        } catch (RuntimeException failure) {
            state.rollback();
            throw failure;
        }
    }

    void checkDeferred() {
        if (state.deferredChecks().isEmpty()) return;
        state.cursors().abandonRunning();
        var _ = run(Mode.ONE_OF_SEVERAL, this::runDeferredChecks);
    }

    /// Commits as a part of the transaction's only statement, so that a conflict repeats it.
    void commitWithinStatement() {
        if (!state.deferredChecks().isEmpty()) runDeferredChecks();
        state.commit();
        NodeRefresh.announce(context, context.database().takeChange());
    }

    private StatementResult runDeferredChecks() {
        state.deferredChecks().runAll(context);
        return StatementResult.of("SET CONSTRAINTS");
    }

    private <T> T repeat(Begun begun, Supplier<T> statement) {
        SqlTransaction transaction = begun.transaction();
        Savepoint before = begun.before();
        boolean wasStale = false;
        for (int attempt = 1, restarts = 0; ; ) {
            try {
                return attempt(transaction, statement);
            } catch (StatementRestart _) {
                transaction.rollbackTo(before);
                restarts++;
            } catch (KvException failure) {
                prepareRepetition(failure, begun.first(), attempt, transaction, before);
                wasStale |= failure.kind() == KvException.Kind.STALE_SNAPSHOT;
                if (attempt >= ATTEMPTS_WITHOUT_PAUSE)
                    context.deadline()
                            .sleep(1L + Math.floorMod(context.environment().randomLong(), attempt));
                attempt++;
            }
            Invariant.check(open.isRepeatable(), "a statement with lasting effects runs again");
            begun.session().undoAttempt();
            open.drawn().forgetThoseAfterReads();
            Trace trace = context.side().trace();
            if (trace != null) trace.beginAttempt();
            transaction = state.start(begun.mode());
            before = transaction.beginStatement(state.isInBlock());
            transaction.allowRestart(!wasStale && attempt < MAX_ATTEMPTS);
            open.beginAttempt(restarts < MAX_RESTARTS);
        }
    }

    /// Throws the failure unless the statement can run again.
    private void prepareRepetition(
            KvException failure,
            boolean first,
            int attempt,
            SqlTransaction transaction,
            Savepoint before) {
        context.deadline().requireThread();
        if (failure.kind() == KvException.Kind.DEADLOCK) {
            context.statistics().counters().add(DatabaseCounters.Counter.DEADLOCKS, 1);
            open.drawn().forget();
        }
        Repetition repetition =
                open.isRepeatable() && attempt < MAX_ATTEMPTS
                        ? repetitionAfter(failure, first, transaction)
                        : Repetition.NOTHING;
        if (repetition != Repetition.NOTHING) state.cursors().abandonRunning();
        switch (repetition) {
            case NOTHING -> throw failure;
            case STATEMENT -> transaction.rollbackTo(before);
            case STATEMENT_WITH_NEWER_CATALOG -> recover(transaction, before, first);
            case TRANSACTION -> state.abandonStore();
        }
        if (state.started() == null && !state.tableLocks().prepareRepetition(failure))
            throw failure;
        context.sequences().returnBlocks();
    }

    /// Only the `first` statement of a transaction can repeat that. In a block it does so only to
    /// get out of another's way.
    private Repetition repetitionAfter(
            KvException failure, boolean first, SqlTransaction transaction) {
        if (transaction.levels().leaveRoute(failure)) return Repetition.STATEMENT;
        KvException.Kind kind = failure.kind();
        if (kind == KvException.Kind.STALE_SNAPSHOT) return Repetition.STATEMENT;
        if (kind == KvException.Kind.EXPECTATION_FAILED)
            return Repetition.STATEMENT_WITH_NEWER_CATALOG;
        if (!first || !failure.isConflict()) return Repetition.NOTHING;
        return !state.isInBlock()
                        || kind == KvException.Kind.DEADLOCK
                        || state.tableLocks().hasPostponedRequest()
                ? Repetition.TRANSACTION
                : Repetition.NOTHING;
    }

    private <T> T attempt(SqlTransaction transaction, Supplier<T> statement) {

        try {
            return statement.get();
        } catch (SqlException error) {
            open.beforeError(error, transaction);
            context.access().hideValuesIn(error);
            throw error;
        }
    }

    private void recover(SqlTransaction transaction, Savepoint before, boolean first) {
        try {
            List<String> covered = transaction.readableKeyspaces();
            transaction.recover(before);
            // Above READ COMMITTED, only a new transaction has a snapshot that is fresh there too.
            if (first
                    && !transaction.canRestartStatement()
                    && !covered.containsAll(transaction.readableKeyspaces())) state.abandonStore();
        } catch (KvException failure) {
            if (!first || !failure.isConflict()) throw failure;
            state.abandonStore();
        }
    }
}
