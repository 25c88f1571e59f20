package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvSnapshot;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.ReadLevel;
import io.capstan.sql.syntax.TableLockMode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction of the store with the catalog that it sees.
///
/// It starts with the cached catalog. If that is out of date, or a table is fenced, a read fails
/// with `EXPECTATION_FAILED`; the session then calls [#recover] and runs the statement again.
public final class SqlTransaction {
    /// A state to which the transaction can return.
    public static final class Savepoint {
        private final int writes;
        private final int dependencies;
        private long rowLocks;
        private final boolean hadTableLocks;
        private final SqlCatalog base;
        private final @Nullable SqlCatalog edited;
        private final TemporaryObjects.Savepoint temporary;
        private final @Nullable HeldWrite held;
        private final int availableRows;
        private final int chunks;

        private Savepoint(SqlTransaction transaction) {
            temporary = transaction.database.temporary().savepoint();
            held = transaction.quorumWrites.held;
            availableRows =
                    transaction.available == null ? 0 : transaction.available.held().savepoint();
            chunks = transaction.chunks == null ? 0 : transaction.chunks.savepoint();
            writes = transaction.store.savepoint();
            dependencies = transaction.checks.written().size();
            base = transaction.schema.committed();
            edited = transaction.schema.edited();
            hadTableLocks = !transaction.tableLocks.isEmpty();
        }
    }

    private final Database database;
    private final KvTransaction store;
    private final Isolation isolation;

    private final ReadLevels levels;
    private final SchemaChecks checks;
    private final LocalChecks local;
    private final StatementReads reads;
    private final TableLocks tableLocks;
    private final TableDependencies dependencies;
    private final Map<Keyspace, QuorumRows> quorumRows = new LinkedHashMap<>();
    private final QuorumWrites quorumWrites;
    private final OpenRemovals removals;
    private final TransactionCatalog schema;
    private final SkippedLocks skipped = new SkippedLocks();
    private boolean needsNoCatalogRead;
    private @Nullable AvailableWrites available;
    private @Nullable TransactionChunks chunks;
    private @Nullable LargeObjects largeObjects;
    private boolean inBlock;
    private boolean protectsTables;
    private boolean hasFixedSnapshot;
    private boolean readsThePast;
    private boolean isDump;
    private int heldSnapshots;

    public SqlTransaction(
            Database database,
            TableLocks tableLocks,
            Isolation isolation,
            boolean readOnly,
            @Nullable LevelChoice choice) {
        this.database = database;
        this.isolation = isolation;

        this.levels = new ReadLevels(this, database, isolation, readOnly, choice);

        this.store = levels.store;
        this.checks = new SchemaChecks(database, store, isolation, tableLocks);
        this.tableLocks = tableLocks;
        this.quorumWrites = new QuorumWrites(this, isolation);
        this.removals = new OpenRemovals(database, store);

        this.dependencies = new TableDependencies(database, checks, tableLocks);
        this.schema =
                new TransactionCatalog(
                        database, store, isolation, checks, tableLocks, dependencies);
        this.local =
                new LocalChecks(
                        database,
                        store,
                        checks,
                        schema,
                        tableLocks,
                        isolation == Isolation.READ_COMMITTED);
        this.reads = new StatementReads(database.waitLimit());
        store.freshness().cover(this::readableKeyspaces);
    }

    /// Those in which its snapshots are fresh.
    public List<String> readableKeyspaces() {
        List<String> regional = local.keyspacesToCover();
        return regional.isEmpty() ? database.readable.with(schema.permanentCatalog()) : regional;
    }

    public ReadLevels levels() {
        return levels;
    }

    /// Whether the statement could start again in another transaction of the store.
    boolean mayLeaveSnapshot() {
        return !writesOrLocks()
                && tableLocks.isEmpty()
                && !readsThePast
                && (database.waitLimit().maySuspend() || tableLocks.mayRepeatStatement())
                && (isolation == Isolation.READ_COMMITTED || !checks.wasEverVerified());
    }

    public LocalChecks local() {
        return local;
    }

    /// Whether the present statement would start again after a stale snapshot. Schema changes do
    /// not, because they load rows outside the transaction.
    public void allowRestart(boolean isAllowed) {
        store.freshness().allowRestart(isAllowed && !schema.isChanging());
    }

    /// A read-only transaction that sees the catalog and the rows of an earlier time.
    public static SqlTransaction asOf(Database database, TableLocks tableLocks, long unixMillis) {
        return reading(database, tableLocks, store -> store.readBefore(unixMillis));
    }

    /// The same for a snapshot that a transaction of any session has [exported][#exportSnapshot].
    public static SqlTransaction withSnapshot(
            Database database, TableLocks tableLocks, long exported) {
        return reading(database, tableLocks, store -> store.useSnapshot(exported));
    }

    public long exportSnapshot() {
        var _ = read(reader -> reader.getAll(database.keyspace(), List.of(StorageKeys.prefix(0))));
        store.freshness().settle();
        return store.exportSnapshot();
    }

    /// Lets a dump with a shared snapshot read tables without transactions as they are now.
    public void beDump() {
        isDump = true;
    }

    private static SqlTransaction reading(
            Database database, TableLocks tableLocks, Consumer<KvTransaction> choice) {
        var past = new SqlTransaction(database, tableLocks, Isolation.SNAPSHOT, true, null);
        try {
            choice.accept(past.store);
            past.schema.readFromSnapshot();
            past.readsThePast = true;
            return past;
        } catch (RuntimeException failure) {
            past.rollback();
            throw failure;
        }
    }

    public boolean readsThePast() {
        return readsThePast;
    }

    public Database database() {
        return database;
    }

    public TransactionCatalog schema() {
        return schema;
    }

    public QuorumWrites quorumWrites() {
        return quorumWrites;
    }

    public AvailableWrites availableWrites() {
        if (available == null) available = new AvailableWrites(this, isolation);
        return available;
    }

    public TransactionChunks chunks() {
        if (chunks == null) chunks = new TransactionChunks(this);
        return chunks;
    }

    public LargeObjects largeObjects() {
        database.waitLimit().requireThread();
        levels.requireSnapshot();
        if (largeObjects == null) largeObjects = new LargeObjects(this);
        return largeObjects;
    }

    /// False if none of the table's rows that it has locked or written refers to chunks.
    public boolean hasMetChunks(TableDefinition table) {
        return chunks != null && chunks.hasNotedReferences(table);
    }

    boolean holdsAvailableRows() {
        return available != null && !available.held().all().isEmpty();
    }

    public boolean isInBlock() {
        return inBlock;
    }

    ReadLevel level() {
        return levels.outsideSnapshots();
    }

    SkippedLocks skippedLocks() {
        return skipped;
    }

    public long heapBytes() {
        return store.heapBytes()
                + (available == null ? 0 : available.heapBytes())
                + (chunks == null ? 0 : chunks.heapBytes());
    }

    /// The catalog, with the transaction's own changes.
    public SqlCatalog catalog() {
        return schema.catalog();
    }

    /// Starts a statement, and returns the state before it.
    public Savepoint beginStatement(boolean insideBlock) {
        levels.beginAttempt();
        inBlock = insideBlock;
        protectsTables |= insideBlock;
        checks.tolerate(null);
        schema.beginStatement();
        skipped.beginStatement();
        hasFixedSnapshot = isolation == Isolation.SNAPSHOT && dependencies.holdsRowLocks();
        reads.clear();
        needsNoCatalogRead = false;
        checks.beginStatement();
        local.beginStatement();
        quorumRows.clear();
        if (available != null) available.endStatement();
        store.beginStatement();
        allowRestart(true);
        schema.followOtherSchemaChanges(heldSnapshots > 0);
        return new Savepoint(this);
    }

    /// Starts a statement inside a routine, which sees what has been committed by now.
    public void beginNestedStatement() {
        if (available != null) available.beginNestedStatement();
        if (isolation != Isolation.READ_COMMITTED) return;
        needsNoCatalogRead = false;
        checks.beginNestedStatement();
        local.beginSnapshot();
        store.beginStatement();
        schema.followOtherSchemaChanges(heldSnapshots > 0);
    }

    /// Keeps the snapshot of a statement that goes on reading after such a statement. Returns what
    /// resumes it; empty if the two can only share it.
    public Optional<Runnable> holdSnapshot(StatementView view) {
        if (isolation != Isolation.READ_COMMITTED || levels.readsAtReplicas())
            return Optional.empty();
        if (!checks.wasVerifiedInStatement() && !needsNoCatalogRead && !local.verifyTables())
            verifyCatalogInSnapshot();
        store.freshness().settle();
        KvSnapshot held = store.holdSnapshot().orElse(null);
        if (held == null) return Optional.empty();
        view.readFrom(held);
        heldSnapshots++;
        boolean wasVerified = checks.wasVerifiedInStatement();
        return Optional.of(() -> {
            heldSnapshots--;
            held.resume();
            local.beginSnapshot();
            checks.resumeStatement(wasVerified);
        });
    }

    /// [#recover] while a snapshot is held. The running plans need their catalog, so it stays, and
    /// only tables that have not changed can be used. False if a newer catalog was not the cause.
    public boolean tolerateNewerCatalog(Savepoint beforeStatement) {
        rollbackTo(beforeStatement);
        store.beginStatement();
        store.freshness().pause();
        return schema.tolerate(store.get(database.keyspace(), StorageKeys.CATALOG_VERSION));
    }

    /// Runs a step of an earlier query, which has verified its tables and could not start again.
    public boolean continueQuery(BooleanSupplier step) {
        boolean wasVerified = checks.wasVerifiedInStatement();
        checks.resumeStatement(true);
        try {
            return step.getAsBoolean();
        } finally {
            checks.resumeStatement(wasVerified);
        }
    }

    /// The state before a statement inside a routine.
    public Savepoint stateNow() {
        return new Savepoint(this);
    }

    /// Under READ COMMITTED, lets the rest of the statement see what has been committed by now.
    public void advanceSnapshot() {
        if (reads.takesNewSnapshot()) store.beginStatement();
    }

    /// Lets the store forget the snapshot of a statement that has computed all its rows.
    public void endStatement() {
        reads.clear();
        store.beginStatement();
    }

    /// Undoes the writes of a suspended statement, which then runs again with the same snapshot and
    /// gets the same [answers][StatementReads].
    public void rewind(Savepoint beforeStatement) {
        store.rollbackTo(beforeStatement.writes);
        if (chunks != null) chunks.rollbackTo(beforeStatement.chunks);
        quorumWrites.held = beforeStatement.held;
        if (available != null) available.held().rollbackTo(beforeStatement.availableRows);
        database.temporary().rollbackTo(beforeStatement.temporary);
        reads.rewind();
    }

    StatementReads reads() {
        return reads;
    }

    /// For the only statement of a transaction: lets it read the rows that it would lock for
    /// writing. The commit verifies those that it then writes, and waits for their holders. A plain
    /// INSERT does not even read its unique keys.
    public void beOptimistic(boolean isPlainInsert) {
        if (isolation == Isolation.READ_COMMITTED) skipped.beOptimistic(isPlainInsert);
    }

    /// From here on the statement takes its locks and makes its checks. Returns false if it has
    /// skipped a lock, and so must start again.
    public boolean stopBeingOptimistic() {
        return skipped.stopBeingOptimistic();
    }

    /// Under REPEATABLE READ, a later snapshot looks like a later start only until others can have
    /// met the transaction's locks.
    boolean hasFixedSnapshot() {
        return hasFixedSnapshot;
    }

    /// Whether its reads, locks and commit can be suspended.
    public boolean canSuspend() {
        return !schema.isChanging()
                && quorumWrites.held == null
                && levels.canSuspend()
                && (chunks == null || !chunks.hasWorkAtCommit());
    }

    /// Notes that the statement reads or writes the table's rows. If the transaction has changed
    /// the table, that keeps its writers out, and may move the snapshot.
    public void useRows(TableDefinition table) {
        Keyspace keyspace = table.storage().keyspace();
        if (!schema.hasUsed(table)
                && keyspace.transactional()
                && !table.storage().isTemporary()
                && !KeyspaceNames.belongsToSql(keyspace.name()))
            database.readable.add(keyspace.name());
        announce(table);
        schema.useRows(table);
    }

    /// Lets the statement choose where it verifies the catalog.
    public void announce(TableDefinition table) {
        if (!levels.readsAtReplicas(table)) local.use(table);
    }

    /// For a schema statement: locks what it has changed, and keeps out the writers where the rows
    /// were used earlier. In a block that includes dropped and truncated tables, where a write
    /// would vanish.
    public void lockChangedTables() {
        schema.lockChangedTables(inBlock);
    }

    public RowStore rows(TableDefinition table) {
        if (table.storage().isTemporary()) return database.temporary().rows();
        useRows(table);
        Keyspace keyspace = table.storage().keyspace();
        checks.addRead(table);
        checks.requireTolerable(table, schema.committed());
        if (keyspace.transactional()) return levels.rows(table);
        if (readsThePast && !isDump)
            throw SqlException.unsupported("AS OF SYSTEM TIME for a table without transactions");
        verifyCatalogAtAnyReplica();
        if (keyspace.hasCells()) return availableWrites().rows(table);
        return quorumRows.computeIfAbsent(
                keyspace, _ -> new QuorumRows(this, table, level(), inBlock));
    }

    /// Where to write to this storage of the table within the transaction.
    public WriteTarget writeTarget(TableDefinition table, List<Integer> storageIds) {
        WriteTarget unpublished = schema.prepareWrite(table, storageIds);
        if (unpublished != null) return unpublished;
        return rows(table);
    }

    /// A way past the transaction's buffer, if nobody else can see this storage of the table and no
    /// savepoint can undo the write.
    public Optional<BulkLoad> load(TableDefinition table, List<Integer> storageIds) {
        if (!schema.isChanging()) return Optional.empty();
        useRows(table);
        return schema.load(table, storageIds);
    }

    /// For a transaction that cannot be repeated: makes schema changes wait for its writes, as for
    /// those of a block.
    public void protectTables() {
        protectsTables = true;
    }

    /// Empty where nobody needs to hear of removals, or the store cannot release single locks.
    Optional<OpenRemovals> openRemovals(TableDefinition table, boolean toAnnounce) {
        return (toAnnounce ? protectsTables : isolation == Isolation.READ_COMMITTED)
                        && TableVersionRow.existsFor(table)
                        && database.allowsParallelSchemaChanges()
                ? Optional.of(removals)
                : Optional.empty();
    }

    /// For a write: lets the commit fail if the table has changed or is fenced by then.
    public void dependOn(TableDefinition table) {
        dependencies.noteWrite(table);
        dependOnLocks(table);
    }

    /// The same for row locks, which conflict with fewer table locks.
    public void dependOnLocks(TableDefinition table) {
        if (TableVersionRow.existsFor(table)) levels.requireSnapshot();
        local.use(table);
        if (table.storage().keyspace().transactional() && !table.storage().isTemporary())
            quorumWrites.noteTransactionalWrite();
        if (readsThePast) throw SqlException.unsupported("locking rows AS OF SYSTEM TIME");
        if (!TableVersionRow.existsFor(table)
                || !(schema.committed().entry(table.oid()).orElse(null)
                        instanceof TableDefinition stored)
                || !TableVersionRow.existsFor(stored)) return;
        schema.dependOn(stored);
        if (!tableLocks.areInPartitions(stored)) protect(stored, Bytes.EMPTY);
    }

    /// The transaction is about to lock or write this key. A directory table is protected only now,
    /// in the key's shard.
    void dependOnKey(TableDefinition table, Bytes key) {
        if (!tableLocks.areInPartitions(table)) return;
        local.visit(table, key);
        if (schema.committed().entry(table.oid()).orElse(null) instanceof TableDefinition stored
                && TableVersionRow.existsFor(stored)) protect(stored, key);
    }

    private void protect(TableDefinition stored, Bytes key) {
        if (!protectsTables || !dependencies.protect(stored, key, store)) return;
        // The statement must see what the holder has committed.
        if (canRestartStatement() && tableLocks.mayRepeatStatement())
            throw new KvException(KvException.Kind.EXPECTATION_FAILED, "the table was locked");
    }

    /// LOCK TABLE. The catalog is verified again after the waits; if it has changed, the statement
    /// is repeated, and finds what the names mean now.
    public void lockExplicitly(
            List<RelationDefinition> relations, TableLockMode mode, boolean waits) {
        dependencies.lockExplicitly(relations, mode, waits);
        schema.keepPrivileges();
        store.beginStatement();
        checks.beginStatement();
        verifyCatalog();
        for (RelationDefinition relation : relations) {
            if (schema.committed().entry(relation.oid()).orElse(null)
                    instanceof RelationDefinition stored) tableLocks.enforce(stored, mode);
        }
    }

    /// Runs a read that also verifies the catalog and new dependencies.
    <T extends @Nullable Object> T read(Function<KvTransaction, T> read) {
        return levels.await(() -> checks.verifyWith(schema.committed(), inBlock, read));
    }

    /// The same for the rows of a table, whose own shards may be enough.
    <T extends @Nullable Object> T read(TableDefinition table, Function<KvTransaction, T> read) {
        return local.readsRegionally() && local.trustsLease()
                ? levels.await(() -> local.read(TableVersionRow.of(table), read))
                : read(read);
    }

    /// The store has the rows that it has locked, so reading them needs no more checks than
    /// locking.
    List<@Nullable Bytes> getAll(TableDefinition table, List<Bytes> keys, Bytes rowPrefix) {
        String keyspace = table.storage().keyspace().name();
        if (!checks.trustsRows(table, keys, schema.committed()))
            return read(table, reader -> reader.getEntries(keyspace, keys, rowPrefix));
        needsNoCatalogRead = true;
        return store.getAll(keyspace, keys);
    }

    List<@Nullable Bytes> lockAll(
            TableDefinition table, List<Bytes> keys, KvTransaction.LockMode mode) {
        List<@Nullable Bytes> values =
                lock(
                        table,
                        locker -> locker.lockAll(table.storage().keyspace().name(), keys, mode));
        checks.noteLocked(keys);
        return values;
    }

    <T extends @Nullable Object> T lock(TableDefinition table, Function<KvTransaction, T> lock) {
        T result =
                checks.isTrusted(TableVersionRow.of(table), schema.committed())
                        ? lock.apply(store)
                        : read(table, lock);
        dependencies.noteRowLock();
        return result;
    }

    /// Call it when a locked row is missing, has other columns or violates a constraint. Under READ
    /// COMMITTED a lock returns the newest value, not that of the snapshot in which its table was
    /// verified. While it waits, a restore or a migration can commit, and the cleaner can remove
    /// the old rows.
    public void requireLockedTablesUnchanged() {
        if (isolation != Isolation.READ_COMMITTED || schema.isChanging() || skipped.isOptimistic())
            return;
        if (!checks.written().isEmpty() && !local.findsWrittenUnchanged())
            dependencies.requireUnchanged();
    }

    /// Call it before a check over several rows fails. A lock ends with its leader, and others may
    /// then take the values that this transaction has read under it. That is a conflict, which a
    /// retry resolves.
    public void confirmLocks(TableDefinition table) {
        if (!table.storage().isTemporary()) store.confirmLocks(table.storage().keyspace().name());
    }

    /// Whether a statement would get a newer snapshot by starting again, and can undo its writes.
    public boolean canRestartStatement() {
        return isolation == Isolation.READ_COMMITTED && !schema.loadsInStatement();
    }

    public boolean writesOrLocks() {
        return dependencies.holdsRowLocks() || schema.isChanging() || !checks.written().isEmpty();
    }

    /// See [KeyMoves#watch]. Above READ COMMITTED the lock of a moved row fails by itself.
    public Predicate<Bytes> watchMoves(TableDefinition table, List<Bytes> keys) {
        if (isolation != Isolation.READ_COMMITTED
                || keys.isEmpty()
                || !TableVersionRow.existsFor(table)) return _ -> false;
        return new KeyMoves(this, table).watch(keys);
    }

    /// See [RowStore#locksWithoutRisk].
    boolean locksWithoutRisk(String keyspace, Bytes key, KvTransaction.LockMode mode) {
        if (!dependencies.holdsRowLocks()) return true;
        return isolation == Isolation.READ_COMMITTED
                && store.locks().reserve(keyspace, PartitionedKeys.stored(keyspace, key), mode);
    }

    /// Takes back the locks that a statement has just got on rows that it does not use.
    void undoLocks(String keyspace, List<Bytes> keys) {
        if (skipped.isOptimistic() || keys.isEmpty()) return;
        store.locks()
                .undo(
                        keyspace,
                        keys.stream().map(key -> PartitionedKeys.stored(keyspace, key)).toList());
    }

    /// For locks and writes of rows that belong to no SQL table.
    public KvTransaction storeForOtherWrites() {
        levels.requireSnapshot();
        quorumWrites.noteOtherWrites();
        dependencies.noteRowLock();
        return store;
    }

    public KvTransaction store() {
        return store;
    }

    /// Verifies the catalog with a read of its own, unless the statement has already done so.
    public void verifyCatalog() {
        if (isCatalogVerified()) return;
        if (!local.verifyCatalog()) verifyCatalogInSnapshot();
    }

    /// "No such table" and many other errors may only mean that the cached catalog is old.
    public void verifyCatalogAfter(SqlException error) {
        if (isCatalogVerified()) return;
        if (!local.confirms(error)) verifyCatalogInSnapshot();
    }

    private boolean isCatalogVerified() {
        // Only locks move the snapshot of REPEATABLE READ, in which a dump runs thousands of
        // statements.
        return needsNoCatalogRead
                || checks.isUpToDate()
                || levels.readsAtReplicas()
                || (isolation == Isolation.SNAPSHOT
                        && !tableLocks.isEmpty()
                        && checks.wasEverVerified()
                        && !writesOrLocks());
    }

    private void verifyCatalogInSnapshot() {
        // Reading a key that never exists adds no conflict under SERIALIZABLE.
        var _ = read(reader -> reader.getAll(database.keyspace(), List.of(StorageKeys.prefix(0))));
    }

    /// The same, but tables that were written since the statement's last check can wait.
    public void verifyCatalogVersion() {
        if (!checks.wasVerifiedInStatement()) verifyCatalog();
    }

    /// Verifies the catalog unless the transaction has already done so.
    public void verifyCatalogOnce() {
        if (!checks.wasEverVerified()) verifyCatalog();
    }

    /// For a statement that may have written without a read. It follows a change of its table now,
    /// where the commit could only fail; and the commit then needs no read of its own.
    public void verifyWrittenTables(boolean hasWritten) {
        if (skipped.isOptimistic() && hasWritten && checks.leaveToCommit(schema.committed()))
            return;
        if (isolation == Isolation.READ_COMMITTED && !checks.unverified().isEmpty())
            verifyCatalog();
        else verifyCatalogOnce();
    }

    /// Quorum tables must stay available while the catalog's shard has no leader.
    private void verifyCatalogAtAnyReplica() {
        if (isCatalogVerified()) return;
        if (!local.trustsLease()) verifyCatalogInSnapshot();
        needsNoCatalogRead = true;
    }

    /// Returns to the state before a statement whose expectation failed, and removes the cause.
    public void recover(Savepoint beforeStatement) {
        List<TableVersionRow> suspects = checks.unverified();
        boolean guessed = checks.forgetGuesses();
        checks.tolerate(null);
        reads.clear();
        rollbackTo(beforeStatement);
        store.beginStatement();
        store.freshness().pause();
        if (local.adoptWithoutLeader()) return;
        if (schema.adopt(store.get(database.keyspace(), StorageKeys.CATALOG_VERSION))) return;
        if (!guessed) dependencies.awaitFences(suspects, schema.committed());
    }

    /// Waits for the schema changes that cannot run beside this one, and switches to the newest
    /// catalog.
    public SchemaChange lockCatalog() {
        levels.requireSnapshot();
        allowRestart(false);
        return schema.lockCatalog();
    }

    /// For a statement that changes only temporary objects, and so needs no lock.
    public SchemaChange changeTemporaryObjects() {
        verifyCatalog();
        return new SchemaChange(
                database, store, schema.committed(), isolation, tableLocks, () -> {});
    }

    public void editCatalog(SqlCatalog changed) {
        schema.editCatalog(changed);
    }

    /// Sets a savepoint for the user.
    public Savepoint savepoint() {
        schema.forbidAllLoading();
        var savepoint = new Savepoint(this);
        savepoint.rowLocks = store.locks().mark();
        return savepoint;
    }

    public void rollbackTo(Savepoint savepoint) {
        store.rollbackTo(savepoint.writes);
        if (chunks != null) chunks.rollbackTo(savepoint.chunks);
        quorumWrites.held = savepoint.held;
        if (available != null) available.held().rollbackTo(savepoint.availableRows);
        schema.rollbackTo(savepoint.base, savepoint.edited);
        database.temporary().rollbackTo(savepoint.temporary);
        checks.keepFirstWritten(savepoint.dependencies);
    }

    /// ROLLBACK TO SAVEPOINT. The store can release table locks only all together, so they stay if
    /// some are older than the savepoint or still needed.
    public void rollbackToNamed(Savepoint savepoint) {
        rollbackTo(savepoint);
        if (!schema.isChanging()) store.locks().undoSince(savepoint.rowLocks);
        dependencies.releaseUnneeded();
        if (!savepoint.hadTableLocks && !schema.isChanging() && !dependencies.needTableLocks())
            tableLocks.releaseAll();
    }

    /// After a failure, the caller rolls back.
    public void commit(Supplier<Optional<CommitProtocol>> protocol) {
        store.freshness().pause();
        if (writesOrLocks()) {
            quorumWrites.requireNoneHeld();
            protocol.get().ifPresent(store::useCommitProtocol);
        }
        if (protectsTables && isolation == Isolation.READ_COMMITTED)
            dependencies.passSharedFences(schema.committed(), store);
        dependencies.completeTableLocks(schema.committed());
        if (chunks != null) chunks.beforeCommit();
        if (largeObjects != null) largeObjects.beforeCommit();
        if (!schema.isChanging()) {
            commitWithAvailableRows(this::commitRows);
            quorumWrites.commit();
            tableLocks.ended(store);
            database.temporary().commit(schema.committed());
            return;
        }
        commitWithAvailableRows(schema::commit);
    }

    public boolean writesBesideAvailableRows() {
        return writesOrLocks() || quorumWrites.mayHaveOtherWrites();
    }

    private void commitWithAvailableRows(Runnable commitStore) {
        if (!holdsAvailableRows()) commitStore.run();
        else if (writesBesideAvailableRows()) availableWrites().commitWith(commitStore);
        else availableWrites().commitAlone(commitStore);
    }

    private void commitRows() {
        skipped.requireAtCommit(store);
        if (writesOrLocks()) tableLocks.fences().endWithCommit(store);
        List<TableVersionRow> expected = checks.expectAtCommit();
        try {
            store.commit();
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.EXPECTATION_FAILED) throw failure;
            dependencies.prepareRetry(expected, schema.committed(), inBlock);
            throw SchemaChange.conflict();
        }
    }

    public void rollback() {
        if (available != null) available.endStatement();
        database.temporary().rollback();
        tableLocks.ended(store);
        store.rollback();
    }
}
