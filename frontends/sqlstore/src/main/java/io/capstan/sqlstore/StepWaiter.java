package io.capstan.sqlstore;

import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Transaction;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.store.WaitLimit;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Waits for the steps of one transaction, and ends a wait when the statement is cancelled or one
/// of its timeouts has passed. A commit is never abandoned, because its outcome must be reported.
final class StepWaiter {
    private static final long CHECK_MILLIS = 50;

    /// How long a step gets to stop by itself. A wait for a lock does; a wait for a leader does
    /// not.
    private static final long STOP_MILLIS = 1_000;

    private final Transaction transaction;
    private final WaitLimit limit;
    private volatile boolean stopsWaitingForLocks;

    StepWaiter(Transaction transaction, WaitLimit limit) {
        this.transaction = transaction;
        this.limit = limit;
        transaction.stopWaitingIf(() -> stopsWaitingForLocks);
    }

    <T> T await(CompletionStage<T> step) {
        try {
            watch(step);
        } catch (SqlException interruption) {
            stopsWaitingForLocks = true;
            if (!endsWithin(step, STOP_MILLIS)) {
                var _ = transaction.rollbackAsync();
            }
            throw interruption;
        } finally {
            stopsWaitingForLocks = false;
        }
        return join(step);
    }

    void commit() {
        CompletionStage<HybridTime> commit = transaction.commitAsync();
        try {
            watch(commit);
        } catch (SqlException interruption) {
            stopsWaitingForLocks = true;
            if (isRefused(commit)) throw interruption;
        }
        join(commit);
    }

    private void watch(CompletionStage<?> step) {
        for (long waitedMillis = CHECK_MILLIS;
                !endsWithin(step, CHECK_MILLIS);
                waitedMillis += CHECK_MILLIS) {
            limit.check();
            long timeoutMillis = limit.lockTimeoutMillis();
            if (timeoutMillis > 0 && waitedMillis >= timeoutMillis) stopsWaitingForLocks = true;
        }
    }

    private static boolean isRefused(CompletionStage<?> step) {
        try {
            join(step);
            return false;
        } catch (CapstanException failure) {
            return !failure.isUnknown();
        }
    }

    static boolean endsWithin(CompletionStage<?> step, long millis) {
        try {
            step.toCompletableFuture().get(millis, TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException _) {
            return true;
        } catch (TimeoutException | InterruptedException _) {
            // Sessions are stopped through their limit, never by an interrupt.
            return false;
        }
    }

    /// Waits without a limit, and throws a failure as the [CapstanException] that it was.
    static <T> T join(CompletionStage<T> step) {
        try {
            return step.toCompletableFuture().join();
        } catch (CompletionException wrapped) {
            throw wrapped.getCause() instanceof CapstanException failure ? failure : wrapped;
        }
    }
}
