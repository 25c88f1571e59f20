package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.Replacements;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.ReadLevel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction of the store with the catalog that it sees. It holds the parts of a transaction,
/// and takes them from one statement to the next.
///
/// It starts with the cached catalog. If that is out of date, or a table is fenced, a read fails
/// with `EXPECTATION_FAILED`; the session then calls [#recover] and runs the statement again.
public final class SqlTransaction {
    final Isolation isolation;
    final SchemaChecks checks;
    final TableLocks tableLocks;
    final TableDependencies dependencies;
    final UncommittedWrites pending;
    final ReadTables readTables;
    final UndoLog undo;
    private final long firstMark;
    private final Database database;
    private final KvTransaction store;
    private final ReadLevels levels;
    private final LocalChecks local;
    private final StatementReads reads;
    private @Nullable Map<Keyspace, QuorumRows> quorumRows;
    private final QuorumWrites quorumWrites;
    private final PublishedWrites publishedWrites;
    private final TransactionCatalog schema;
    private final SkippedLocks skipped = new SkippedLocks();
    private final Replacements replacements = new Replacements();
    private final CatalogVerifier verifier;
    private final TableProtection protection;
    private final RowLocker rowLocks;
    private final NestedSnapshots nested;
    private @Nullable OutdatedChildren outdatedChildren;
    private boolean inBlock;
    private boolean readsThePast;
    private boolean isDump;
    private boolean isSagaStep;
    private boolean hasBegunCommit;
    private @Nullable AccessList pastDatabaseAccess;

    public SqlTransaction(
            SessionParts session,
            Isolation isolation,
            boolean readOnly,
            @Nullable LevelChoice choice) {
        undo = session.undo();
        firstMark = undo.newMark();
        database = session.database();
        tableLocks = session.tableLocks();
        this.isolation = isolation;
        this.levels = new ReadLevels(this, database, isolation, readOnly, choice);
        this.store = levels.store;
        this.checks = new SchemaChecks(database, store, isolation, tableLocks);
        this.quorumWrites = new QuorumWrites(this, isolation);
        this.dependencies = new TableDependencies(database, checks, tableLocks, undo);
        this.schema =
                new TransactionCatalog(
                        database, store, isolation, checks, tableLocks, dependencies, undo);
        this.publishedWrites = new PublishedWrites(undo, schema);
        this.local =
                new LocalChecks(
                        database,
                        store,
                        checks,
                        schema,
                        tableLocks,
                        isolation == Isolation.READ_COMMITTED);
        this.reads = new StatementReads(database.waitLimit());
        this.verifier = new CatalogVerifier(this);
        this.protection = new TableProtection(this);
        this.readTables = new ReadTables(this, !readOnly);
        this.rowLocks = new RowLocker(this);
        this.nested = new NestedSnapshots(this);
        this.pending = new UncommittedWrites(this, session.available());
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

    public PublishedWrites publishedWrites() {
        return publishedWrites;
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
    public static SqlTransaction asOf(SessionParts session, long unixMillis) {
        return reading(session, store -> store.readBefore(unixMillis));
    }

    /// The same for a snapshot that a transaction of any session has exported.
    public static SqlTransaction withSnapshot(SessionParts session, long exported) {
        return reading(session, store -> store.useSnapshot(exported));
    }

    /// Lets a dump with a shared snapshot read tables without isolation as they are now.
    public void beDump() {
        isDump = true;
    }

    /// A step is SERIALIZABLE for the sake of its saga's rows, and may still write available
    /// tables. Call it before the first statement.
    public void beSagaStep() {
        isSagaStep = true;
        quorumWrites.noteOtherWrites();
    }

    public boolean isSagaStep() {
        return isSagaStep;
    }

    private static SqlTransaction reading(SessionParts session, Consumer<KvTransaction> choice) {
        var past = new SqlTransaction(session.withOwnUndoLog(), Isolation.SNAPSHOT, true, null);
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

    /// Only if it [#readsThePast].
    public HybridTime pastTime() {
        return new HybridTime(store.exportSnapshot());
    }

    /// The privileges on the database at that time.
    public AccessList pastDatabaseAccess() {
        if (pastDatabaseAccess == null)
            pastDatabaseAccess =
                    DatabaseAccess.in(
                            StoredSettings.decode(
                                    store.get(database.keyspace(), StoredSettings.KEY)));
        return pastDatabaseAccess;
    }

    public UndoLog undoLog() {
        return undo;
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

    public CatalogVerifier verifier() {
        return verifier;
    }

    public TableProtection protection() {
        return protection;
    }

    public ReadTables readTables() {
        return readTables;
    }

    public OutdatedChildren outdatedChildren() {
        if (outdatedChildren == null) outdatedChildren = new OutdatedChildren();
        return outdatedChildren;
    }

    public Replacements replacements() {
        return replacements;
    }

    public RowLocker rowLocks() {
        return rowLocks;
    }

    public NestedSnapshots nested() {
        return nested;
    }

    public AvailablePart available() {
        return pending.available();
    }

    public TransactionChunks chunks() {
        return pending.chunks();
    }

    /// For a row of the database's keyspace that many writers delete. They then conflict at no
    /// isolation level, and a transaction that stages its writes does not hold the row meanwhile.
    public void deleteWithCommit(Bytes key) {
        pending.deleteWithCommit(key);
    }

    public long heapBytes() {
        return pending.heapBytes();
    }

    /// False if none of the table's rows that it has locked or written refers to chunks.
    public boolean hasMetChunks(TableDefinition table) {
        return pending.hasMetChunks(table);
    }

    public Isolation isolation() {
        return isolation;
    }

    public boolean isInBlock() {
        return inBlock;
    }

    public ReadLevel level() {
        return levels.outsideSnapshots();
    }

    SkippedLocks skippedLocks() {
        return skipped;
    }

    /// The catalog, with the transaction's own changes.
    public SqlCatalog catalog() {
        return schema.catalog();
    }

    /// Starts a statement, and returns the state before it.
    public Savepoint beginStatement(boolean insideBlock) {
        levels.beginAttempt();
        inBlock = insideBlock;
        if (insideBlock) protection.protectTables();
        checks.tolerate(null);
        schema.beginStatement();
        rowLocks.beginStatement();
        reads.clear();
        verifier.beginStatement();
        checks.beginStatement();
        local.beginStatement();
        quorumRows = null;
        quorumWrites.beginStatement();
        pending.endStatement();
        store.beginStatement();
        allowRestart(true);
        schema.followOtherSchemaChanges(nested.holdsAny());
        return new Savepoint(this);
    }

    /// The state to which a statement inside a routine returns if it is repeated.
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
        undoWrites(beforeStatement);
        reads.rewind();
    }

    StatementReads reads() {
        return reads;
    }

    /// Whether its reads, locks and commit can be suspended.
    public boolean canSuspend() {
        return !schema.isChanging()
                && !database.temporary().locks().holdsAny()
                && !tableLocks.fences().hasRemovedAny()
                && levels.canSuspend()
                && pending.canSuspend();
    }

    /// Notes that the statement reads or writes the table's rows. If the transaction has changed
    /// the table, that keeps its writers out, and may move the snapshot.
    public void useRows(TableDefinition table) {
        if (!schema.hasUsed(table) && table.storage().hasSnapshots()) {
            String keyspace = table.storage().keyspace().name();
            if (!KeyspaceNames.belongsToSql(keyspace)) database.readable.add(keyspace);
        }
        announce(table);
        schema.useRows(table);
    }

    /// Lets the statement choose where it verifies the catalog.
    public void announce(TableDefinition table) {
        if (!levels.readsAtReplicas(table)) local.use(table);
    }

    /// For a schema statement: locks what it has changed, and keeps out the writers where the rows
    /// were used earlier. In a block that includes dropped, truncated and renamed tables, where a
    /// write would vanish.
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
            throw SqlException.unsupported("AS OF SYSTEM TIME for a table without isolation");
        return verifier.atAnyReplica(() -> rowsWithoutTransactions(table));
    }

    private RowStore rowsWithoutTransactions(TableDefinition table) {
        Keyspace keyspace = table.storage().keyspace();
        if (keyspace.hasCells()) return available().rows(table);
        if (quorumRows == null) quorumRows = new LinkedHashMap<>();
        return quorumRows.computeIfAbsent(
                keyspace, _ -> new QuorumRows(this, table, level(), inBlock));
    }

    /// Where to write to this storage of the table within the transaction.
    public WriteTarget writeTarget(TableDefinition table, List<Integer> storageIds) {
        if (!schema.prepareWrite(table, storageIds)) return rows(table);
        return table.hasCells()
                ? available().unpublished(table)
                : new UnpublishedRows(database.store(), table.storage().keyspace().name());
    }

    /// A way past the transaction's buffer, if nobody else can see this storage of the table and no
    /// savepoint can undo the write.
    public Optional<BulkLoad> load(TableDefinition table, List<Integer> storageIds) {
        if (!schema.isChanging()) return Optional.empty();
        useRows(table);
        return schema.load(table, storageIds);
    }

    /// Whether a statement would get a newer snapshot by starting again, and can undo its writes.
    public boolean canRestartStatement() {
        return isolation == Isolation.READ_COMMITTED && !schema.loadsInStatement();
    }

    public boolean holdsRowLocks() {
        return dependencies.holdsRowLocks();
    }

    /// For a lock that is taken past the table's rows.
    public void noteRowLock() {
        dependencies.noteRowLock();
    }

    public boolean writesOrLocks() {
        return holdsRowLocks() || schema.isChanging() || !checks.written().isEmpty();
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

    /// Returns to the state before a statement whose expectation failed, and removes the cause.
    public void recover(Savepoint beforeStatement) {
        List<TableVersionRow> suspects = checks.unverified();
        outdatedChildren = null;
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

    /// The same for a statement that can do without: empty if it would have to wait.
    public Optional<SchemaChange> tryLockCatalog() {
        return schema.tryShareGate()
                ? Optional.of(schema.runSchemaStatement(true, this::lockCatalog))
                : Optional.empty();
    }

    /// For a statement that changes only temporary objects, and so needs no lock.
    public SchemaChange changeTemporaryObjects() {
        return new SchemaChange(
                database, store, schema.committed(), isolation, tableLocks, undo, () -> {});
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

    /// For a statement that runs again. It keeps its locks.
    public void rollbackTo(Savepoint savepoint) {
        undoWrites(savepoint);
        schema.rollbackTo(savepoint.base, savepoint.edited);
        checks.keepFirstWritten(savepoint.writtenTables);
        readTables.keepFirst(savepoint.readTables);
    }

    private void undoWrites(Savepoint savepoint) {
        store.rollbackTo(savepoint.writes);
        quorumWrites.held = savepoint.held;
        database.temporary().rollbackTo(savepoint.temporary);
        undo.undoChanges(savepoint.mark);
    }

    /// ROLLBACK TO SAVEPOINT. Table locks are released only afterwards, because a fence can be
    /// removed only once its row is unlocked.
    public void rollbackToNamed(Savepoint savepoint) {
        rollbackTo(savepoint);
        store.locks().undoSince(savepoint.rowLocks);
    }

    public boolean writesBesideAvailableRows() {
        return writesOrLocks() || quorumWrites.mayHaveOtherWrites();
    }

    /// After a failure, the caller rolls back.
    public void commit(Supplier<Optional<CommitProtocol>> protocol) {
        hasBegunCommit = true;
        levels.beginCommit();
        pending.commit(protocol);
    }

    public boolean hasBegunCommit() {
        return hasBegunCommit;
    }

    public void rollback() {
        pending.rollback();
        undo.undoChanges(firstMark);
    }
}
