package io.capstan.sql.table.transaction;

import io.capstan.core.transaction.Isolation;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.KvSnapshot;
import io.capstan.sql.store.KvTransaction;
import java.util.Optional;

/// Under READ COMMITTED, gives each statement inside a routine a snapshot of its own, while the
/// statements that have called it keep theirs.
public final class NestedSnapshots {
    private final SqlTransaction transaction;
    private final KvTransaction store;
    private final SchemaChecks checks;
    private int heldSnapshots;

    NestedSnapshots(SqlTransaction transaction) {
        this.transaction = transaction;
        store = transaction.store();
        checks = transaction.checks;
    }

    boolean holdsAny() {
        return heldSnapshots > 0;
    }

    /// Starts a statement inside a routine, which sees what has been committed by now.
    public void beginNestedStatement() {
        transaction.pending.beginNestedStatement();
        if (transaction.isolation != Isolation.READ_COMMITTED) return;
        transaction.verifier().beginStatement();
        checks.beginNestedStatement();
        transaction.local().beginSnapshot();
        store.beginStatement();
        transaction.schema().followOtherSchemaChanges(holdsAny());
    }

    /// Keeps the snapshot of a statement that goes on reading after such a statement. Returns what
    /// resumes it; empty if the two can only share it.
    public Optional<Runnable> holdSnapshot(StatementView view) {
        if (transaction.isolation != Isolation.READ_COMMITTED
                || transaction.levels().readsAtReplicas()) return Optional.empty();
        transaction.verifier().verifyBeforeHoldingSnapshot();
        store.freshness().settle();
        KvSnapshot held = store.holdSnapshot().orElse(null);
        if (held == null) return Optional.empty();
        view.readFrom(held);
        heldSnapshots++;
        boolean wasVerified = checks.wasVerifiedInStatement();
        return Optional.of(() -> {
            heldSnapshots--;
            held.resume();
            transaction.local().beginSnapshot();
            checks.resumeStatement(wasVerified);
        });
    }

    /// The store answers a read of a locked row with its newest value. A statement that both locks
    /// and searches a table must still find the row of its snapshot there.
    public void readPastOwnLocks(StatementView view) {
        transaction.database().waitLimit().requireThread();
        holdSnapshot(view)
                .ifPresent(resume -> {
                    view.ignoreOwnLocks();
                    resume.run();
                });
    }

    /// [SqlTransaction#recover] while a snapshot is held. The running plans need their catalog, so
    /// it stays, and only tables that have not changed can be used. False if a newer catalog was
    /// not the cause.
    public boolean tolerateNewerCatalog(Savepoint beforeStatement) {
        transaction.rollbackTo(beforeStatement);
        store.beginStatement();
        store.freshness().pause();
        return transaction
                .schema()
                .tolerate(
                        store.get(transaction.database().keyspace(), StorageKeys.CATALOG_VERSION));
    }
}
