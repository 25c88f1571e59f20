package io.capstan.sql.session;

import io.capstan.sql.api.Offer;
import io.capstan.sql.store.Suspension;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Does the work that a protocol [offers][Offer] to a session on the event loop.
///
/// Invariant: no exception leaves it. Work that fails is declined, and fails again in a thread.
final class LoopOffers {
    /// Encoding a larger commit would hold up the loop.
    private static final long MAX_COMMIT_BYTES = 256 << 10;

    /// After a conflict, this many writes take their locks. So a session that fights for one row
    /// queues for it nearly always.
    private static final int LOCKING_WRITES_AFTER_CONFLICT = 100;

    /// After a [DirectRun] has read in vain, this many queries do not try one.
    private static final int QUERIES_AFTER_VAIN_READ = 32;

    private final SessionContext context;
    private final TransactionState state;
    private final LoopBudget budget;
    private final ConnectionDefaults defaults;
    private int lockingWritesLeft;
    private int indirectQueriesLeft;

    LoopOffers(SessionContext context, ConnectionDefaults defaults) {
        this.defaults = defaults;
        this.context = context;
        state = context.state();
        budget = context.deadline().loop();
    }

    /// Null if the work needs a thread.
    <T> @Nullable T prepare(Supplier<@Nullable T> work) {
        if (!isPossible()) return null;
        budget.begin(LoopBudget.Work.PREPARING);
        try {
            return work.get();
        } catch (Suspension | RuntimeException | StackOverflowError _) {
            return null;
        } finally {
            budget.end();
        }
    }

    /// Whether the session's state lets it begin work on the loop.
    boolean isPossible() {
        return state.canSuspend()
                && !context.sequences().isInStatement()
                && defaults.areConfirmed()
                && !context.side().needsThread();
    }

    /// Makes one pass of work that can be repeated after a [Suspension].
    void run(Runnable work, Consumer<Offer> then) {
        runUntilSuspended(
                () -> {
                    work.run();
                    return null;
                },
                then);
    }

    /// The same for work that may also return its suspension, which costs less than throwing it.
    void runUntilSuspended(Supplier<@Nullable Suspension> work, Consumer<Offer> then) {
        Suspension suspension = pass(work);
        if (suspension == null) then.accept(Offer.COMPLETED);
        else if (!suspension.whenAnswered(() -> then.accept(Offer.AGAIN)))
            then.accept(Offer.DECLINED);
    }

    private @Nullable Suspension pass(Supplier<@Nullable Suspension> work) {
        budget.begin(LoopBudget.Work.RUNNING);
        try {
            return work.get();
        } catch (Suspension suspension) {
            return suspension;
        } catch (RuntimeException | StackOverflowError _) {
            return Suspension.NEEDS_THREAD;
        } finally {
            budget.end();
        }
    }

    /// Commits the store's transaction, so that the session's commit need not wait.
    void commit() {
        SqlTransaction open = state.started();
        if (!state.deferredChecks().isEmpty()
                || (open != null && open.heapBytes() > MAX_COMMIT_BYTES))
            throw Suspension.NEEDS_THREAD;
        state.commitStore();
    }

    /// Releases the locks, so that the session's rollback need not wait.
    void rollback() {
        SqlTransaction open = state.started();
        if (open != null) open.rollback();
    }

    /// Whether the next write outside a block does without locks.
    boolean mayBeOptimistic() {
        if (lockingWritesLeft == 0) return true;
        lockingWritesLeft--;
        return false;
    }

    void optimismFailed() {
        lockingWritesLeft = LOCKING_WRITES_AFTER_CONFLICT;
    }

    boolean mayReadDirectly() {
        if (indirectQueriesLeft == 0) return true;
        indirectQueriesLeft--;
        return false;
    }

    void directReadFailed() {
        indirectQueriesLeft = QUERIES_AFTER_VAIN_READ;
    }
}
