package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableFence.Stage;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvConversions;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.PinnedKeyspace;
import io.capstan.sql.syntax.TableLockMode;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Stops the users of a table whose rows a schema change is copying to other storage. A table with
/// isolation has [Fences] for that. Any other gets a [io.capstan.core.catalog.TableFence], which
/// every node must confirm.
///
/// Invariants
/// 1. The schema change commits only after all nodes have confirmed `CLOSED`. So no node writes the
///    old storage afterwards, however old its schema is.
/// 2. Whoever lifts the fence of another first changes a row that the other's commit verifies, and
///    then finds that the catalog still has the old storage.
public final class TableSwitch {
    /// How long a step may take before writers go on again. It doubles up to the second limit.
    private static final long FIRST_STEP_MILLIS = 1_500;

    private static final long LONGEST_STEP_MILLIS = 6_000;
    private static final long POLL_MILLIS = 10;
    private static final long LONGEST_POLL_MILLIS = 250;
    private static final long HEARTBEAT_MICROS = 10_000_000;

    private final SqlTransaction transaction;
    private final Database database;
    private final SchemaChange change;
    private final TableDefinition table;
    private final String keyspace;
    private final Consumer<String> onWait;
    private KvConversions.@Nullable Fence fence;
    private long stepMillis = FIRST_STEP_MILLIS;
    private long lastStepMicros;

    /// `onWait` gets words that follow "waiting for".
    public TableSwitch(
            SqlTransaction transaction,
            SchemaChange change,
            TableDefinition table,
            Consumer<String> onWait) {
        this.transaction = transaction;
        this.change = change;
        this.table = table;
        this.onWait = onWait;
        database = transaction.database();
        keyspace = table.storage().keyspace().name();
    }

    /// Call it before the first row is read.
    public void begin() {
        if (table.storage().keyspace().transactional()) return;
        endAbandoned(database, keyspace);
        KvConversions.Fence found = database.store().conversions().fence(keyspace);
        if (found.stage() != Stage.OPEN) throw SchemaChange.conflict();
        fence = found;
        awaitAllNodes();
    }

    /// Lets writers go on, and returns once every node answers.
    private void awaitAllNodes() {
        while (!reaches(Stage.COPYING)) database.waitLimit().check();
    }

    /// Shows other nodes that the fence still has its owner.
    public void keepAlive() {
        if (fence == null
                || fence.stage() != Stage.COPYING
                || database.unixMicros() - lastStepMicros < HEARTBEAT_MICROS) return;
        lastStepMicros = database.unixMicros();
        fence.set(Stage.COPYING);
    }

    /// Returns whether all acknowledged writes are at all replicas, and no further one can follow.
    /// Otherwise the writers go on.
    public boolean stopWriters() {
        // To wait without its other locks, the statement would have to copy everything again.
        change.lock(table, TableLockMode.ACCESS_EXCLUSIVE, TableLocks.Wait.AT_ONCE);
        if (fence == null) {
            change.excludeWriters(table);
            return true;
        }
        // Not earlier, because the lock would end with any leader during the copy.
        holdGuard();
        if (reaches(Stage.COPYING) && stopsBatches() && reaches(Stage.NO_WRITES)) return true;
        resume();
        return false;
    }

    private void holdGuard() {
        Bytes guard = StorageKeys.conversion(keyspace);
        transaction.store().lock(database.keyspace(), guard, KvTransaction.LockMode.EXCLUSIVE);
        transaction.store().delete(database.keyspace(), guard);
    }

    /// For a transaction that has run further statements since [#stopWriters]. A savepoint may have
    /// undone its write of the guard.
    public void closeForCommit() {
        holdGuard();
        stepMillis = LONGEST_STEP_MILLIS;
        if (!stopReaders()) throw interrupted();
        endWithCommit();
    }

    /// Lets users go on for a while. With isolation, only a new attempt of the statement does that.
    public void resume() {
        if (fence == null) throw interrupted();
        awaitAllNodes();
        database.store().conversions().pause(stepMillis);
        stepMillis = Math.min(2 * stepMillis, LONGEST_STEP_MILLIS);
    }

    public static KvException interrupted() {
        return new KvException(
                KvException.Kind.SERIALIZATION,
                "a node has failed while the table was switching, and the table is unchanged; run the statement again");
    }

    /// A transaction that logs a batch with its commit reads a row, then looks at the fence, and
    /// then expects that row. So one that has missed the fence cannot commit after this.
    private boolean stopsBatches() {
        if (!table.hasCells()) return true;
        if (!reaches(Stage.NO_BATCHES)) return false;
        var _ = database.getAndUpdate(StorageKeys.BATCH_GUARD, TableSwitch::increment);
        return true;
    }

    public static Bytes increment(@Nullable Bytes count) {
        return Bytes.ofLong(count == null ? 1 : count.longAt(0) + 1);
    }

    /// Returns whether all nodes have stopped. One with the old schema would go on reading the old
    /// rows.
    public boolean stopReaders() {
        return reaches(Stage.CLOSED);
    }

    /// Call it last.
    public void endWithCommit() {
        change.afterCommit(published -> end(lastStage(published, keyspace, Stage.CLOSED)));
    }

    /// For a statement that has failed.
    public void cancel() {
        end(Stage.OPEN);
    }

    private void end(Stage last) {
        if (fence == null) return;
        try {
            Optional<PinnedKeyspace> old =
                    last == Stage.REPLACED ? database.store().pin(keyspace) : Optional.empty();
            fence.set(last);
            // A restore that needs the keyspace again must not find it fenced.
            old.ifPresent(PinnedKeyspace::drop);
        } catch (KvException _) {
            // Some node ends the stalled fence, and the cleaner drops the keyspace.
        }
    }

    private boolean reaches(Stage stage) {
        if (fence == null) return true;
        fence.set(stage);
        lastStepMicros = database.unixMicros();
        while (true) {
            Optional<String> obstacle = fence.obstacle();
            if (obstacle.isEmpty()) return true;
            database.waitLimit().check();
            long waitedMillis = Math.abs(database.unixMicros() - lastStepMicros) / 1000;
            if (waitedMillis > stepMillis) {
                onWait.accept(obstacle.get());
                return false;
            }
            database.store()
                    .conversions()
                    .pause(Math.clamp(waitedMillis / 4, POLL_MILLIS, LONGEST_POLL_MILLIS));
        }
    }

    /// Ends the fence of the keyspace, unless its owner still holds its lock.
    public static void endAbandoned(Database database, String keyspace) {
        KvConversions.Fence found = database.store().conversions().fence(keyspace);
        if (!found.stage().isRunning()) return;
        Bytes guard = StorageKeys.conversion(keyspace);
        boolean ownerCannotCommit =
                database.trySeparately(
                        0,
                        separate -> {
                            Bytes count =
                                    separate.lockNoWait(
                                            database.keyspace(),
                                            guard,
                                            KvTransaction.LockMode.EXCLUSIVE);
                            separate.put(database.keyspace(), guard, increment(count));
                        });
        if (ownerCannotCommit)
            found.set(
                    lastStage(
                            database.computeSeparately(database::readCatalog),
                            keyspace,
                            found.stage()));
    }

    private static Stage lastStage(SqlCatalog catalog, String keyspace, Stage reached) {
        return reached == Stage.CLOSED && !StoredCatalog.storageOf(catalog).containsValue(keyspace)
                ? Stage.REPLACED
                : Stage.OPEN;
    }
}
