package io.capstan.sql.session;

import io.capstan.core.Invariant;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.access.RoleCommit;
import io.capstan.sql.api.TransactionStatus;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.available.AvailableWrites;
import io.capstan.sql.table.largeobject.LargeObjects;
import io.capstan.sql.table.statistics.DatabaseCounters;
import io.capstan.sql.table.statistics.SessionStatistics;
import io.capstan.sql.table.transaction.AdvisoryLocks;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.Savepoint;
import io.capstan.sql.table.transaction.SessionParts;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.table.transaction.TableLocks;
import io.capstan.sql.table.transaction.TransactionIds;
import io.capstan.sql.table.transaction.UndoLog;
import io.capstan.sql.table.write.DeferredChecks;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The transaction of a session: implicit, in a block, or failed. [SessionEvent] has the table of
/// its states.
///
/// The store's transaction starts only with the first statement that needs it, so `BEGIN`,
/// `SAVEPOINT` and `SET TRANSACTION` cost no round trip and fix no snapshot.
final class TransactionState {
    /// With more savepoints that are not released, SAVEPOINT fails with 54000.
    private static final int MAX_SAVEPOINTS = 100_000;

    /// `data` is null if the store's transaction had not started.
    private record NamedSavepoint(
            String name, @Nullable Savepoint data, SessionCheckpoint session) {}

    private final Database database;
    private final SessionStatistics statistics;
    private final Settings settings;
    private final StatementDeadline deadline;
    private final AdvisoryLocks advisoryLocks;
    private final TableLocks tableLocks;
    private final SessionParts parts;
    private final TransactionIds ids;
    private final List<NamedSavepoint> savepoints = new ArrayList<>();
    private final UndoLog undo;
    private final Cursors cursors;
    private final PastReads pastReads = new PastReads();
    private final ImplicitBlock implicitBlock = new ImplicitBlock();
    private final SagaStarts sagas = new SagaStarts();
    private final SessionNotifications notifications;
    private final PendingRoles roles;
    private final Supplier<SessionCheckpoint> checkpoints;
    private TransactionStatus status = TransactionStatus.IDLE;
    private DeferredChecks deferredChecks = new DeferredChecks();
    private @Nullable SqlTransaction started;

    /// For the savepoints that are older than the store's transaction.
    private @Nullable Savepoint atStart;

    private @Nullable LevelChoice level;
    private @Nullable LargeObjects largeObjects;
    private @Nullable Long startMicros;

    private boolean revokes;

    TransactionState(
            Database database,
            SessionStatistics statistics,
            Settings settings,
            StatementDeadline deadline,
            AdvisoryLocks advisoryLocks,
            SessionNotifications notifications,
            PendingRoles roles,
            UndoLog undo,
            Supplier<SessionCheckpoint> checkpoints) {
        this.undo = undo;
        this.checkpoints = checkpoints;
        this.notifications = notifications;
        this.roles = roles;
        this.cursors = new Cursors(undo);
        this.advisoryLocks = advisoryLocks;
        this.tableLocks = new TableLocks(database, advisoryLocks.token(), undo);
        this.parts = new SessionParts(database, tableLocks, undo, AvailableWrites::new);
        this.ids = new TransactionIds(database, advisoryLocks.token());
        this.database = database;
        this.statistics = statistics;
        this.settings = settings;
        this.deadline = deadline;
    }

    TransactionStatus status() {
        return status;
    }

    boolean isInBlock() {
        return status != TransactionStatus.IDLE;
    }

    @Nullable SqlTransaction started() {
        return started;
    }

    DeferredChecks deferredChecks() {
        return deferredChecks;
    }

    AdvisoryLocks advisoryLocks() {
        return advisoryLocks;
    }

    TableLocks tableLocks() {
        return tableLocks;
    }

    SessionParts parts() {
        return parts;
    }

    LargeObjects largeObjects(SqlTransaction transaction) {
        database.waitLimit().requireThread();
        transaction.levels().requireSnapshot();
        if (largeObjects == null || !largeObjects.belongTo(transaction))
            largeObjects = new LargeObjects(transaction);
        return largeObjects;
    }

    SessionNotifications notifications() {
        return notifications;
    }

    DatabaseCounters counters() {
        return statistics.counters();
    }

    ImplicitBlock implicitBlock() {
        return implicitBlock;
    }

    SagaStarts sagas() {
        return sagas;
    }

    PastReads pastReads() {
        return pastReads;
    }

    Cursors cursors() {
        return cursors;
    }

    long startMicros() {
        if (startMicros == null) startMicros = deadline.startMicros();
        return startMicros;
    }

    /// The next transaction gets the time and the `xmin` of an earlier one.
    void repeat(long earlierStartMicros, long rowVersion) {
        startMicros = earlierStartMicros;
        ids.useRowVersion(rowVersion);
    }

    TransactionIds ids() {
        return ids;
    }

    SessionEvent.Response responseTo(SessionEvent event) {
        return event.in(status).response();
    }

    /// The response to the event has succeeded.
    void follow(SessionEvent event) {
        Invariant.check(
                responseTo(event) != SessionEvent.Response.REFUSE,
                "%s has run in the state %s",
                event,
                status);
        status = event.in(status).next();
        if (isInBlock()) startMicros = startMicros();
    }

    /// Fails if a failed block refuses the event.
    void admit(SessionEvent event) {
        if (status == TransactionStatus.FAILED && responseTo(event) == SessionEvent.Response.REFUSE)
            throw new SqlException(
                    SqlState.IN_FAILED_SQL_TRANSACTION,
                    "current transaction is aborted, commands ignored until end of transaction block");
    }

    /// Whether it is too late to choose the transaction's snapshot.
    boolean hasSnapshotOrSavepoint() {
        return started != null || !savepoints.isEmpty();
    }

    /// For a statement that no rollback can undo.
    void requireNoBlock(String command) {
        if (isInBlock()) throw refusalInBlock(command);
    }

    /// For a statement that commits by itself, and so must not follow others of a transaction.
    void requireNoTransaction(String command) {
        if (isInBlock() || started != null || !tableLocks.isEmpty()) throw refusalInBlock(command);
    }

    static SqlException refusalInBlock(String command) {
        return new SqlException(
                SqlState.ACTIVE_SQL_TRANSACTION,
                command + " cannot run inside a transaction block");
    }

    void noteRevocation() {
        revokes = true;
    }

    /// Returns the store's transaction, and starts it if necessary for this kind of statement.
    SqlTransaction start(StatementRunner.Mode mode) {
        LevelChoice before = level;
        level = settings.parsed().level();
        if (started != null) {
            if (!Objects.equals(before, level)) started.levels().choose(level);
            return started;
        }
        if (mode == StatementRunner.Mode.PLANNING) {
            started =
                    new SqlTransaction(
                            parts, Isolation.READ_COMMITTED, true, settings.parsed().level());
            return started;
        }
        settings.fixTransactionModes();
        startMicros = startMicros();
        // Only READ COMMITTED can build an index that is larger than a transaction.
        Isolation isolation =
                mode == StatementRunner.Mode.SINGLE_SCHEMA_CHANGE
                        ? Isolation.READ_COMMITTED
                        : settings.isolation();
        started =
                new SqlTransaction(
                        parts,
                        isolation,
                        settings.isReadOnly() || mode == StatementRunner.Mode.SINGLE_READ,
                        mode == StatementRunner.Mode.SINGLE_SCHEMA_CHANGE
                                ? null
                                : mode != StatementRunner.Mode.ONE_OF_SEVERAL
                                                && database.reads().hint() != null
                                        ? database.reads().hint()
                                        : settings.parsed().level());
        if (mode == StatementRunner.Mode.ONE_OF_SEVERAL) started.protection().protectTables();
        noteDump(started);
        if (!savepoints.isEmpty()) atStart = started.savepoint();
        return started;
    }

    void startWith(SqlTransaction transaction) {
        settings.fixTransactionModes();
        started = transaction;
        noteDump(transaction);
    }

    private void noteDump(SqlTransaction transaction) {
        if (isInBlock() && settings.isReadOnly() && settings.isDumping()) transaction.beDump();
    }

    /// Rolls back the store's transaction; the session's transaction goes on.
    void abandonStore() {
        SqlTransaction abandoned = started;
        started = null;
        atStart = null;
        if (abandoned != null) abandoned.rollback();
        sagas.endTransaction(false);
    }

    /// After a failure the transaction is still to be rolled back, or its statement repeated.
    void commit() {
        if (started != null && (roles.roles().hasPending() || !notifications.pending().isEmpty()))
            started.quorumWrites().noteOtherWrites();
        if (started != null && started.schema().isChanging())
            started.publishedWrites().prepareCommit(started.database());
        tableLocks.verify();
        advisoryLocks.verifyFor(started, isInBlock());
        if (started != null && started.database().temporary().exist())
            started.database().temporary().beforeCommit(started);
        boolean hasRevoked =
                revokes
                        || (started != null
                                && started.schema().isChanging()
                                && Revocations.include(started.schema().changes()));
        BucketShards buckets =
                started != null && started.schema().isChanging() ? BucketShards.of(started) : null;
        RoleCommit changedRoles = roles.beforeCommit();
        try {
            if (notifications.pending().isEmpty()) commitStore();
            else notifications.commit(started, this::commitStore);
        } catch (KvException | SqlException failure) {
            if (started != null) roles.afterFailure(changedRoles, failure);
            throw failure;
        }
        end(true);
        roles.afterCommit(changedRoles);
        if (hasRevoked) Revocations.announce(roles.context());
        if (buckets != null) buckets.split(roles.context());
    }

    /// The part of [#commit] that waits, unless the session holds table locks or advisory locks.
    void commitStore() {
        cursors.requireNoSurplusWrites();
        // A suspended commit comes here again, and may have taken effect by then.
        if (started != null && !started.hasBegunCommit() && started.writesOrLocks())
            roles.context().side().requireSameSide();
        roles.context().side().beforeStoreCommit();
        if (started != null) started.commit(settings::commitProtocol);
        started = null;
    }

    /// Whether the next statement, commit or rollback waits for nothing but the store's
    /// transaction.
    boolean canSuspend() {
        return tableLocks.isEmpty()
                && advisoryLocks.isEmpty()
                && pastReads.isEmpty()
                && !revokes
                && !roles.roles().hasPending()
                && notifications.pending().isEmpty()
                && !cursors.isComputing()
                && !statistics.waitsAtCommit()
                && (started == null || started.canSuspend());
    }

    void rollback() {
        abandonStore();
        end(false);
    }

    /// Undoes what can never commit now, so that others need not wait for its locks.
    void fail() {
        if (responseTo(SessionEvent.ERROR) == SessionEvent.Response.ROLL_BACK) {
            rollback();
            return;
        }
        follow(SessionEvent.ERROR);
        cursors.abandonRunning();
        if (savepoints.isEmpty()) {
            releaseAll();
            return;
        }
        try {
            undoSince(savepoints.getLast());
        } catch (KvException | SqlException _) {
            // The store has ended the transaction, and ROLLBACK TO will say so.
            undo.undoWithLocks(savepoints.getLast().session().mark());
        }
    }

    private void releaseAll() {
        abandonStore();
        tableLocks.releaseAll();
        advisoryLocks.unlockAll(AdvisoryLocks.Scope.TRANSACTION);
    }

    void close() {
        cursors.rollbackTo(0);
        notifications.close();
        pastReads.close();
        deferredChecks.close();
        abandonStore();
        tableLocks.releaseAll();
        for (var scope : AdvisoryLocks.Scope.values()) advisoryLocks.unlockAll(scope);
        roles.context().database().temporary().locks().releaseAllBut(List.of());
    }

    void savepoint(String name) {
        Invariant.check(isInBlock() || started != null, "a savepoint without a transaction");

        if (savepoints.size() == MAX_SAVEPOINTS)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a transaction can have at most %s savepoints",
                    MAX_SAVEPOINTS);
        cursors.detachRunning(settings.parsed().statementMemoryBytes());
        settings.fixTransactionModes();
        SessionCheckpoint session = checkpoints.get();
        savepoints.add(
                new NamedSavepoint(name, started == null ? null : started.savepoint(), session));
    }

    void release(String name) {
        settings.restoreReadOnly(savepoints.get(indexOf(name)).session().settings());
        savepoints.subList(indexOf(name), savepoints.size()).clear();
    }

    /// Ends the savepoint of a block with exception handlers, which needs no transaction block.
    void endSubtransaction(String name, boolean undoes) {
        if (undoes) rollbackTo(name);
        release(name);
    }

    /// Returns to the modes that the transaction had outside all savepoints.
    void forgetModesOfSavepoints() {
        if (!savepoints.isEmpty())
            settings.restoreReadOnly(savepoints.getFirst().session().settings());
    }

    void rollbackTo(String name) {
        savepoints.subList(indexOf(name) + 1, savepoints.size()).clear();
        undoSince(savepoints.getLast());
    }

    private void undoSince(NamedSavepoint savepoint) {
        savepoint.session().rollBack();
        if (started != null)
            started.rollbackToNamed(Objects.requireNonNullElse(savepoint.data(), atStart));
        undo.undoWithLocks(savepoint.session().mark());
    }

    private int indexOf(String name) {
        for (int i = savepoints.size() - 1; i >= 0; i--) {
            if (savepoints.get(i).name().equals(name)) return i;
        }
        throw SqlErrors.of(
                SqlState.INVALID_SAVEPOINT_SPECIFICATION, "savepoint \"%s\" does not exist", name);
    }

    private void end(boolean committed) {
        Invariant.check(started == null, "a transaction ends before that of its store");

        if (startMicros != null)
            statistics
                    .counters()
                    .add(
                            committed
                                    ? DatabaseCounters.Counter.COMMITS
                                    : DatabaseCounters.Counter.ROLLBACKS,
                            1);
        follow(committed ? SessionEvent.COMMIT : SessionEvent.ROLLBACK);
        if (!committed) undo.undoChanges(0);
        undo.clear();
        largeObjects = null;
        atStart = null;
        startMicros = null;
        implicitBlock.endTransaction();
        ids.endTransaction();
        revokes = false;
        roles.roles().endTransaction();
        deferredChecks.close();
        deferredChecks = new DeferredChecks();
        savepoints.clear();
        cursors.endTransaction(committed);
        pastReads.close();
        tableLocks.releaseAll();
        advisoryLocks.unlockAll(AdvisoryLocks.Scope.TRANSACTION);
        settings.endTransaction(committed);
        statistics.endTransaction(committed);
        sagas.endTransaction(committed);
        roles.context().activity().forgetExports();
        roles.context().side().endTransaction();
    }
}
