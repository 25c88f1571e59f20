package io.capstan.sql.session;

import io.capstan.sql.store.KvException;
import io.capstan.sql.store.Suspension;
import org.jspecify.annotations.Nullable;

/// One run of a query, INSERT, UPDATE or DELETE that begins on the event loop.
///
/// The loop runs the same plan as a thread. Where a thread would wait, the pass ends with a
/// [Suspension]. The next pass undoes the statement's writes and runs it from the start, and gets
/// the answers so far without waiting. After any surprise, a thread makes the next pass; so it
/// meets the same error, and [StatementRunner] handles that as always.
///
/// | pass | `UPDATE t SET n = n + 1 WHERE id = 7`, outside a block |
/// | --- | --- |
/// | 1 | asks for row 7 and the schema's versions |
/// | 2 | has them, computes the new row, and sends the commit |
/// | 3 | finds the commit's outcome |
final class ShortRun {
    /// A statement that needs more passes, or has a larger result, goes on in a thread.
    private static final int MAX_PASSES = 12;

    static final long MAX_RESULT_BYTES = 64 << 10;

    private final EngineSession session;
    private final StatementRunner runner;
    private final PlannedStatement statement;
    private final @Nullable Object[] parameters;
    private final StatementRunner.Begun begun;
    private int passes;
    private boolean optimistic;
    private boolean resumed;

    /// Once it exists, only the commit is left.
    private @Nullable StatementResult result;

    ShortRun(
            EngineSession session,
            PlannedStatement statement,
            @Nullable Object[] parameters,
            StatementRunner.Mode mode) {
        this.session = session;
        this.runner = session.runner();
        this.statement = statement;
        this.parameters = parameters;
        begun = runner.begin(mode);
    }

    StatementResult passOnLoop() {
        if (result == null) result = compute();
        if (commits()) runner.commitWithinStatement();
        return result;
    }

    private StatementResult compute() {
        if (++passes > 1) runner.rewind(begun);
        if (passes > MAX_PASSES
                || !(statement.planFor(parameters) instanceof RowPlan plan && plan.isReplayable()))
            throw Suspension.NEEDS_THREAD;
        if (passes == 1)
            optimistic = commits() && plan.onlyWrites() && session.offers().mayBeOptimistic();
        if (optimistic) begun.transaction().rowLocks().beOptimistic(plan.onlyInserts());
        StatementResult rows = plan.run(parameters);
        rows.bufferAll(MAX_RESULT_BYTES);
        if (rows.bufferedBytes() > MAX_RESULT_BYTES
                || (commits() && !session.context().deferredChecks().isEmpty()))
            throw Suspension.NEEDS_THREAD;
        return rows;
    }

    private boolean commits() {
        return begun.mode() == StatementRunner.Mode.SINGLE_WRITE;
    }

    StatementResult finishOnThread() {
        return runner.finish(
                begun, () -> resumed ? statement.attempt(parameters, begun.mode()) : resume());
    }

    private StatementResult resume() {
        resumed = true;
        if (result != null) return resumeCommit(result);
        runner.rewind(begun);
        // An error may be due to a row whose holder is about to change it.
        if (begun.transaction().rowLocks().stopBeingOptimistic())
            return statement.attempt(parameters, begun.mode());
        if (begun.transaction().rowLocks().hasRefusedDraw()) session.offers().optimismFailed();
        throw new StatementRestart();
    }

    private StatementResult resumeCommit(StatementResult rows) {
        try {
            runner.commitWithinStatement();
            return rows;
        } catch (KvException failure) {
            if (optimistic && failure.isConflict()) session.offers().optimismFailed();
            throw failure;
        }
    }
}
