package io.capstan.sql.session;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.statistics.DatabaseCounters;
import io.capstan.sql.table.transaction.Savepoint;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.List;
import java.util.function.Supplier;

/// Runs a statement in the session's transaction, and repeats it while the client cannot notice.
///
/// | failure | what is repeated |
/// | --- | --- |
/// | outdated catalog, fenced table, vanished row, stale snapshot | the statement |
/// | any on a route to replicas, or a silent leader at a weak level | the statement, on the next route |
/// | conflict in the first statement outside a block | the transaction |
/// | deadlock or locked table in the first statement of a block | the transaction |
/// | any other | nothing |
final class StatementRunner {
    /// After this many attempts, the client gets the conflict.
    private static final int MAX_ATTEMPTS = 30;

    private static final int ATTEMPTS_WITHOUT_PAUSE = 3;

    /// After this many restarts for vanished rows, the next one is a conflict. Each means that
    /// another transaction has committed, so they need no pause and do not count as attempts.
    private static final int MAX_RESTARTS = 100;

    /// How old the catalog may be from which parameter types are inferred. Verifying it every time
    /// would double the round trips of drivers that prepare each statement anew.
    private static final long MAX_CATALOG_AGE_MICROS = 1_000_000;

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

    /// A statement whose first attempt has begun, and what is needed to undo that.
    record Begun(
            Mode mode,
            boolean first,
            SessionCheckpoint session,
            SqlTransaction transaction,
            Savepoint before) {}

    private final SessionContext context;
    private final TransactionState state;

    private long catalogTrustedUntilMicros;

    StatementRunner(SessionContext context) {
        this.context = context;
        this.state = context.state();
    }

    long catalogTrustedUntilMicros() {
        return catalogTrustedUntilMicros;
    }

    void verifyCatalogIfOld() {
        long now = context.deadline().startMicros();
        if (now < catalogTrustedUntilMicros) return;
        context.deadline().requireThread();
        context.transaction().verifyCatalog();
        catalogTrustedUntilMicros = now + MAX_CATALOG_AGE_MICROS;
    }

    <T> T run(Mode mode, Supplier<T> statement) {
        return finish(begin(mode), statement);
    }

    Begun begin(Mode mode) {
        state.cursors().detachRunning(context.memoryLimitBytes());
        boolean first = state.started() == null;
        context.routineNotices().beginStatement();
        context.drawn().forget();
        state.advisoryLocks().beginStatement();
        var session = new SessionCheckpoint(context);
        SqlTransaction transaction = state.start(mode);
        transaction.levels().beginStatement();
        Savepoint before = transaction.beginStatement(state.isInBlock());
        context.beginAttempt(true);
        return new Begun(mode, first, session, transaction, before);
    }

    /// Undoes what a suspended statement has done, except for its reads and locks.
    void rewind(Begun begun) {
        begun.transaction().rewind(begun.before());
        context.drawn().rewind();
        begun.session().undoAttempt();
        context.beginAttempt(true);
    }

    <T> T finish(Begun begun, Supplier<T> statement) {
        state.tableLocks().beginStatement(begun.first(), context::isRepeatable);
        try {
            return repeat(begun, statement);
        } finally {
            state.tableLocks().endStatement();
            if (begun.first() && begun.mode() == Mode.PLANNING) state.abandonStore();
        }
    }

    /// Runs the deferred checks and commits, or rolls back if that fails.
    void commit() {
        try {
            if (!state.deferredChecks().isEmpty()) {
                state.cursors().abandonRunning();
                var _ = run(Mode.ONE_OF_SEVERAL, this::runDeferredChecks);
            }
            state.commit();
            NodeRefresh.announce(context, context.database().takeChange());
        } catch (RuntimeException failure) {
            state.rollback();
            throw failure;
        }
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
        boolean first = begun.first();
        SqlTransaction transaction = begun.transaction();
        Savepoint before = begun.before();
        boolean wasStale = false;
        for (int attempt = 1, restarts = 0; ; ) {
            if (attempt > 1 || restarts > 0) {
                begun.session().undoAttempt();
                context.drawn().rewind();
                transaction = state.start(begun.mode());
                before = transaction.beginStatement(state.isInBlock());
                transaction.allowRestart(!wasStale && attempt < MAX_ATTEMPTS);
                context.beginAttempt(restarts < MAX_RESTARTS);
            }
            try {
                return attempt(transaction, statement);
            } catch (StatementRestart _) {
                transaction.rollbackTo(before);
                restarts++;
                continue;
            } catch (KvException failure) {
                context.deadline().requireThread();
                if (failure.kind() == KvException.Kind.DEADLOCK)
                    context.statistics().counters().add(DatabaseCounters.Counter.DEADLOCKS, 1);
                if (!context.isRepeatable() || attempt == MAX_ATTEMPTS) throw failure;
                boolean hasOtherRoute = transaction.levels().leaveRoute(failure);
                if (!hasOtherRoute && !failure.isConflict()) throw failure;
                state.cursors().abandonRunning();
                if (hasOtherRoute) {
                    transaction.rollbackTo(before);
                } else if (failure.kind() == KvException.Kind.STALE_SNAPSHOT) {
                    wasStale = true;
                    transaction.rollbackTo(before);
                } else if (failure.kind() == KvException.Kind.EXPECTATION_FAILED)
                    recover(transaction, before, first);
                else if (first
                        && (!state.isInBlock()
                                || failure.kind() == KvException.Kind.DEADLOCK
                                || state.tableLocks().hasPostponedRequest())) state.abandonStore();
                else throw failure;
                if (state.started() == null && !state.tableLocks().prepareRepetition(failure))
                    throw failure;
                if (!context.sequences().prepareRepetition()) context.drawn().forget();
            }
            if (attempt >= ATTEMPTS_WITHOUT_PAUSE)
                context.deadline()
                        .sleep(1L + Math.floorMod(context.functions().randomLong(), attempt));
            attempt++;
        }
    }

    private <T> T attempt(SqlTransaction transaction, Supplier<T> statement) {

        try {
            return statement.get();
        } catch (SqlException error) {
            context.deadline().requireThread();
            if (context.isRepeatable() && error.state() != SqlState.QUERY_CANCELED)
                transaction.verifier().verifyCatalogAfter(error);
            if (error.state().isConstraintViolation())
                transaction.rowLocks().requireLockedTablesUnchanged();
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
