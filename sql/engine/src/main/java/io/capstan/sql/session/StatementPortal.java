package io.capstan.sql.session;

import io.capstan.core.wire.MalformedDataException;
import io.capstan.sql.api.Offer;
import io.capstan.sql.api.Portal;
import io.capstan.sql.api.TransactionStatus;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.Suspension;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TransactionControl;
import io.capstan.sql.tentative.StatementTrace;
import io.capstan.sql.tentative.Trace;
import io.capstan.sql.type.Values;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One run of a prepared statement.
final class StatementPortal implements Portal {
    /// A statement with larger parameters runs in a thread.
    private static final long MAX_SHORT_PARAMETER_BYTES = 64 << 10;

    private final PlannedStatement statement;
    private final String query;
    private final SessionContext context;
    private final LoopOffers offers;
    private @Nullable Object[] parameters;
    private long parameterBytes;
    private boolean ended;
    private @Nullable StatementResult result;
    private boolean lastBeforeSync;
    private boolean begun;

    /// Such a BEGIN cannot wait for a side that has appeared since its offer.
    private boolean beginsOnLoop;

    private int firstRows;

    /// When it began, by a clock that stands still while the session waits for its client.
    private long startMicros;

    private @Nullable DirectRun directRun;
    private @Nullable ShortRun shortRun;

    /// Null unless it is a step of a tentative transaction, or of its replay.
    private @Nullable Trace trace;

    private @Nullable StatementTrace step;

    StatementPortal(
            PlannedStatement statement,
            String query,
            @Nullable Object[] parameters,
            EngineSession session) {
        this.statement = statement;
        this.query = query;
        this.parameters = parameters;
        context = session.context();
        offers = session.offers();
        for (Object value : parameters) parameterBytes += Values.sizeBytes(value);
        context.accounting().opened(this);
    }

    /// The size of its parameters and of the rows that wait for the client.
    long heldBytes() {
        return parameterBytes + (result == null ? 0 : result.bufferedBytes());
    }

    @Override
    public void markLastBeforeSync() {
        lastBeforeSync = true;
    }

    @Override
    public void expectRows(int count) {
        if (result != null) result.lockedRows().expect(count);
        else if (statement.dependsOnFetches()) firstRows = count;
    }

    @Override
    public void offer(Consumer<Offer> then) {
        if (begun
                || (offers.isPossible()
                        && firstRows == 0
                        && !statement.runsInBatches()
                        && parameterBytes <= MAX_SHORT_PARAMETER_BYTES))
            offers.runUntilSuspended(this::passOnLoop, then);
        else then.accept(Offer.DECLINED);
    }

    /// BEGIN, COMMIT and ROLLBACK only do here what would wait, and run in [#next].
    private @Nullable Suspension passOnLoop() {
        context.activity().begin(query);
        begin();
        TransactionStatus status = context.state().status();
        Statement syntax = statement.syntax();
        if (syntax instanceof TransactionControl.Begin) {
            beginsOnLoop = true;
            return null;
        }
        if (!(syntax instanceof TransactionControl)) return runOnLoop();
        if (status == TransactionStatus.IDLE) throw Suspension.NEEDS_THREAD;
        else if (status == TransactionStatus.IN_BLOCK
                && syntax instanceof TransactionControl.Commit) offers.commit();
        else offers.rollback();
        return null;
    }

    private @Nullable Suspension runOnLoop() {
        if (shortRun == null && result == null) {
            if (directRun == null) directRun = statement.beginDirectly(parameters, lastBeforeSync);
            if (directRun != null) {
                Suspension sent = directRun.pass();
                if (sent != null) return sent;
                StatementResult rows = directRun.result();
                if (rows != null) result = statement.hasRun(rows);
            }
        }
        if (shortRun != null || result == null) runInTransaction();
        return null;
    }

    private void runInTransaction() {
        if (shortRun == null) shortRun = statement.beginOnLoop(parameters, lastBeforeSync);
        if (result == null) result = statement.hasRun(shortRun.passOnLoop());
        if (lastBeforeSync && !context.state().isInBlock()) offers.commit();
    }

    private void begin() {
        if (begun) return;
        begun = true;
        context.shown().forgetClusterActivity();
        context.deadline().start();
        startMicros = context.deadline().startMicros() - context.activity().idleMicros();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        @Nullable Object[] row = null;
        try {
            StatementResult rows = startOrResume();
            row = rows.next();
            if (step != null) note(step, row, rows);
            if (row == null && !ended) statement.hasCompleted(elapsedMicros(), rows.rowCount());
            return row;
        } catch (SqlException failure) {
            throw reported(failure);
        } catch (KvException | MalformedDataException failure) {
            throw reported(StoreErrors.translate(failure, context.database()));
        } finally {
            if (trace != null) trace.leave();
            if (row == null) {
                context.deadline().stop();
                context.sequences().endStatement();
                end();
            }
        }
    }

    private void note(
            StatementTrace recorded, @Nullable Object @Nullable [] row, StatementResult rows) {
        if (ended) return;
        recorded.describe(statement.lastColumns().size());
        if (row == null) recorded.completed(rows.tag());
        else recorded.answered(statement.lastColumns(), row);
    }

    /// Moves the session to its side or back, and begins the statement's step if it has one.
    private void beginStep() {
        SessionSide side = context.side();
        side.follow();
        step = side.begin(statement, parameters, lastBeforeSync && !context.state().isInBlock());
        if (step == null) return;
        trace = Objects.requireNonNull(side.trace());
        trace.enter(step);
        // A commit within the statement would come before its answer is known.
        lastBeforeSync = false;
    }

    private RuntimeException reported(RuntimeException failure) {
        if (trace != null && failure instanceof SqlException refused) trace.fail(refused.state());
        if (begun
                && failure instanceof SqlException error
                && (error.state() == SqlState.QUERY_CANCELED
                        || error.state() == SqlState.LOCK_NOT_AVAILABLE))
            statement.wasStopped(elapsedMicros());
        return failure;
    }

    private long elapsedMicros() {
        long nowMicros = context.environment().unixMicros() - context.activity().idleMicros();
        return Math.max(0, nowMicros - startMicros);
    }

    private StatementResult startOrResume() {
        context.activity().begin(query);
        if (result == null) {
            begin();
            if (shortRun == null && !beginsOnLoop) beginStep();
            if (shortRun != null) result = statement.hasRun(shortRun.finishOnThread());
            else if (firstRows > 0) result = statement.runAsCursor(parameters, firstRows);
            else result = statement.run(parameters, lastBeforeSync);
        } else {
            context.state().admit(SessionEvent.STATEMENT);
            context.deadline().resume();
            if (trace != null && step != null && !ended) trace.enter(step);
        }
        return result;
    }

    @Override
    public String commandTag() {
        return Objects.requireNonNull(result).tag();
    }

    @Override
    public void close() {
        if (result != null && !ended) statement.hasCompleted(elapsedMicros(), result.rowCount());
        if (result != null) result.close();
        if (!ended) end();
    }

    private void end() {
        ended = true;
        parameters = new Object[0];
        directRun = null;
        shortRun = null;
        context.accounting().ended(this);
    }
}
