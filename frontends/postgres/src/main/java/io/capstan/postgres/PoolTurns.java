package io.capstan.postgres;

import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.PooledWork;
import io.capstan.serving.session.Priority;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Hands a session to the pool, one step at a time, and takes back a step that waits for a thread
/// when its client no longer wants it.
final class PoolTurns {
    private final ClientConnection connection;
    private final Consumer<Runnable> guard;
    private boolean mayWithdraw;

    /// Only for the loop, where it is null unless the pool has the session.
    private @Nullable PooledWork submitted;

    /// The same, for the thread that does the work.
    private @Nullable PooledWork running;

    /// Each step runs inside `guard`.
    PoolTurns(ClientConnection connection, Consumer<Runnable> guard) {
        this.connection = connection;
        this.guard = guard;
    }

    static SqlException exhausted(String consequence) {
        return new SqlException(
                        SqlState.INSUFFICIENT_RESOURCES,
                        consequence + " because all threads of this node are busy")
                .withHint("Retry, use another node, or raise sql.max_threads.");
    }

    /// `beforeWait` is called first if the step may have to wait for a thread, and can be
    /// withdrawn.
    void run(PoolStep step, Runnable beforeWait) {
        boolean isFull = connection.isPoolFull();
        Priority priority = isFull ? step.priority().get() : Priority.ORDINARY;
        mayWithdraw = isFull && step.isOptional() && priority != Priority.URGENT;
        if (mayWithdraw) beforeWait.run();
        submitted =
                connection.runInPool(
                        priority,
                        work -> {
                            running = work;
                            guard.accept(step.work());
                            running = null;
                        });
    }

    /// The loop may use the session's state only after this has returned false.
    boolean isBusy() {
        if (submitted != null && submitted.isDone()) submitted = null;
        return submitted != null;
    }

    boolean withdrawIfUnwanted() {
        if (submitted == null || !mayWithdraw) return false;
        boolean isUnwanted =
                connection.isCancelled()
                        || connection.isOverdue()
                        || connection.endReason() != null;
        if (!isUnwanted || !submitted.withdraw()) return false;
        submitted = null;
        return true;
    }

    boolean isPreempted() {
        PooledWork work = running;
        return work != null && work.isPreempted();
    }
}
