package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.shard.PartitionFormat;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.CatalogChanges;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TablePartitions;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.syntax.TableLockMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a transaction holds once it changes the schema: the catalog's lock, table locks, and
/// storage that nobody else can see yet. A rollback to a savepoint releases the later locks.
///
/// The catalog's rows are written only at the commit; until then the changes are in memory.
public final class SchemaChange {
    /// After this wait for a lock, a rollback leaves its garbage records as they are.
    private static final long RENEWAL_TIMEOUT_MILLIS = 1_000;

    private final Database database;
    private final KvTransaction transaction;
    private final Runnable afterTableLock;
    private SqlCatalog base;
    private final boolean seesLaterCommits;
    private final TableLocks locks;
    private final UndoLog undo;
    private final LoadHeartbeat heartbeat;
    private final Set<Integer> fencedOids = new TreeSet<>();
    private final Set<Integer> lockedCounters = new TreeSet<>();
    private final Set<Integer> onlineOids = new TreeSet<>();
    private final Set<Integer> readableOids = new TreeSet<>();
    private final Map<Integer, String> newStorage = new LinkedHashMap<>();
    private final Set<Integer> recordedAsGarbage = new TreeSet<>();
    private final Map<Integer, Bytes> highestLoadedKeys = new LinkedHashMap<>();

    /// Storage that is newer than every savepoint, and has no writes in the transaction's buffer.
    private final Set<Integer> loadable = new TreeSet<>();

    private final List<Consumer<SqlCatalog>> afterCommit = new ArrayList<>();
    private boolean hasGarbage;
    private int unpublishedId = -1;
    private @Nullable List<String> keyspaceNames;

    SchemaChange(
            Database database,
            KvTransaction transaction,
            SqlCatalog base,
            Isolation isolation,
            TableLocks locks,
            UndoLog undo,
            Runnable afterTableLock) {
        this.undo = undo;
        this.afterTableLock = afterTableLock;
        this.locks = locks;
        this.database = database;
        this.transaction = transaction;
        this.base = base;
        this.heartbeat = new LoadHeartbeat(database);
        this.seesLaterCommits = isolation == Isolation.READ_COMMITTED;
    }

    /// The commits of others were merged into the edits.
    void rebase(SqlCatalog later) {
        base = later;
    }

    /// For keys that belong to no partition.
    public int newStorageId(Keyspace keyspace) {
        return newStorageId(keyspace, Optional.empty());
    }

    /// `partitions`: the type of the first value of its keys, if that names their partition.
    public int newStorageId(Keyspace keyspace, Optional<PartitionFormat> partitions) {
        int id = database.newId();
        if (keyspace.equals(TableStorage.temporary(id).keyspace())) return id;
        while (KeyspaceNames.isDirectory(keyspace.name())
                && !PartitionedKeys.formatOf(keyspace.name(), id).equals(partitions))
            id = database.newId();
        newStorage.put(id, keyspace.name());
        if (seesLaterCommits && keyspace.transactional()) loadable.add(id);
        return id;
    }

    /// For an index of the table.
    public int newStorageId(TableDefinition table, List<IndexDefinition.Part> parts) {
        return newStorageId(table.storage().keyspace(), new TablePartitions(table).formatOf(parts));
    }

    /// The table with empty storage for its rows and all its indexes.
    public TableDefinition withNewStorage(TableDefinition table) {
        int id = newStorageId(table.storage().keyspace(), new TablePartitions(table).format());
        TableDefinition moved = table.withStorage(table.storage().withId(id));
        for (IndexDefinition index : table.allIndexes()) {
            if (!index.isPrimary())
                moved = moved.with(index.withStorageId(newStorageId(table, index.parts())));
        }
        return moved;
    }

    /// It lists the cluster's tables once, since a statement chooses many names.
    public boolean mayBeKeyValueTable(String name) {
        if (keyspaceNames == null)
            keyspaceNames =
                    database.store().keyspacesAtHand().stream().map(Keyspace::name).toList();
        return keyspaceNames.contains(name);
    }

    /// Whether no other transaction knows the storage.
    public boolean hasCreated(int storageId) {
        return newStorage.containsKey(storageId);
    }

    /// Makes sure that the storage, and its keyspace if nothing else uses it, are removed if this
    /// transaction never commits.
    public void recordAsGarbage(List<Integer> storageIds) {
        if (recordedAsGarbage.containsAll(storageIds)) return;
        database.runSeparately(separate ->
                storageIds.forEach(id ->
                        putGarbage(separate, id, Objects.requireNonNull(newStorage.get(id)))));
        recordedAsGarbage.addAll(storageIds);
    }

    /// After a rollback. If the transaction had lost its lock, a cleaner may have removed its
    /// storage with the records while it went on writing. Never fails.
    void renewGarbageRecords() {
        if (hasGarbage) database.noteGarbage();
        if (recordedAsGarbage.isEmpty()) return;
        try {
            var _ = database.trySeparately(RENEWAL_TIMEOUT_MILLIS, this::putMissingRecords);
        } catch (KvException | SqlException _) {
            // The database is unreachable, dropped or being restored.
        }
    }

    private void putMissingRecords(KvTransaction separate) {
        String main = database.keyspace();
        List<Bytes> keys = recordedAsGarbage.stream().map(StorageKeys::garbage).toList();
        if (separate.getAll(main, keys).stream().allMatch(Objects::nonNull)) return;
        Bytes version = separate.get(main, StorageKeys.CATALOG_VERSION);
        Bytes nextId = separate.get(main, StorageKeys.NEXT_ID);
        if (version == null || nextId == null) return;
        // A commit with an unknown outcome may have published the storage. And a new database of
        // this name may still give out the same ids.
        Set<Integer> used =
                StoredCatalog.storageOf(database.readCatalog(separate, version)).keySet();
        for (int id : recordedAsGarbage) {
            if (used.contains(id) || id >= nextId.longAt(0)) continue;
            String keyspace = Objects.requireNonNull(newStorage.get(id));
            // The cleaner would drop at once what a restore has kept for its undo.
            if (separate.get(main, StorageKeys.retired(keyspace)) == null)
                putGarbage(separate, id, keyspace);
        }
        separate.expect(main, StorageKeys.CATALOG_VERSION, version);
    }

    /// Keeps other transactions from committing writes to the table, and moves the snapshot past
    /// all writes that they have committed.
    public void excludeWriters(TableDefinition table) {
        if (table.hasCells() && hasCreated(table.storage().id())) return;
        if (!table.storage().keyspace().transactional()) {
            throw SqlException.unsupported(
                            "checking or rewriting the rows of non-transactional table \""
                                    + table.name()
                                    + "\"")
                    .withDetail("This change can pause only the writers of a table with isolation.")
                    .withHint(
                            "Convert it with ALTER TABLE ... SET (replication = 'raft'), change it, and convert it back.");
        }
        int oid = table.oid();
        if (base.entry(oid).isEmpty() || fencedOids.contains(oid)) return;
        // This transaction has converted the table, and its TableSwitch keeps the writers away.
        if (!base.table(oid).storage().keyspace().transactional()) return;
        TableLockMode held = locks.mode(oid);
        locks.lock(base.table(oid), TableLockMode.EXCLUSIVE, TableLocks.Wait.ALONE_IF_POSSIBLE);
        if (locks.mode(oid) != held) afterTableLock.run();
        TableVersionRow row = TableVersionRow.of(base.table(oid));
        locks.fences().set(row, TableLockMode.EXCLUSIVE);
        locks.fences().requireOwn(oid, transaction);
        fencedOids.add(oid);
        undo.addLock(() -> {
            fencedOids.remove(oid);
            transaction.locks().release(row.keyspace(), List.of(row.key()));
        });
        transaction.beginStatement();
    }

    /// Gets the lock for [#excludeWriters] if nobody else writes or changes the table. It waits for
    /// no holder, so it is part of no deadlock.
    public boolean tryLockOutWriters(TableDefinition table) {
        return locks.tryExclusive(table);
    }

    /// Call it before [#excludeWriters] if the change will need this lock: otherwise it would
    /// deadlock with a reader that writes next.
    public void excludeReaders(TableDefinition table) {
        if (locks.mode(table.oid()) != TableLockMode.ACCESS_EXCLUSIVE)
            lock(table, TableLockMode.ACCESS_EXCLUSIVE, TableLocks.Wait.ALONE_IF_POSSIBLE);
    }

    /// Keeps other schema changes away from the table, but not its writers.
    public void reserve(TableDefinition table) {
        lock(table, TableLockMode.SHARE_UPDATE_EXCLUSIVE, TableLocks.Wait.ALONE_IF_POSSIBLE);
    }

    void lock(TableDefinition table, TableLockMode mode, TableLocks.Wait wait) {
        if (base.entry(table.oid()).isEmpty()) return;
        locks.lock(base.table(table.oid()), mode, wait);
        afterTableLock.run();
    }

    /// Returns the row of a sequence's counter, which others can then no longer advance. Drawing
    /// takes no lock, so it waits for the writers of the sequence's tables instead.
    @Nullable Bytes lockCounter(SequenceDefinition sequence) {
        unlockCounter(sequence);
        LocalSequences.possibleUsers(sequence, base)
                .filter(TableVersionRow::existsFor)
                .forEach(this::excludeWriters);
        Bytes row =
                transaction.lock(
                        database.keyspace(),
                        Sequences.key(sequence),
                        KvTransaction.LockMode.EXCLUSIVE);
        lockedCounters.add(sequence.counterId());
        undo.addLock(() -> unlockCounter(sequence));
        return row;
    }

    /// After a repeated statement the session uses the counter again, and must not wait for itself.
    void unlockCounter(SequenceDefinition sequence) {
        if (lockedCounters.remove(sequence.counterId()))
            transaction.locks().release(database.keyspace(), List.of(Sequences.key(sequence)));
    }

    /// Shows the cleaner that a load has got further.
    public void keepAlive(long loadedBytes) {
        heartbeat.loaded(loadedBytes);
    }

    /// The action gets the new catalog, and must not throw.
    public void afterCommit(Consumer<SqlCatalog> action) {
        afterCommit.add(action);
    }

    void committed(SqlCatalog published) {
        // The cleaner may have come before the commit.
        if (hasGarbage) database.noteGarbage();
        afterCommit.forEach(action -> action.accept(published));
    }

    /// Lets the open writers of the table commit although its indexes change. The transaction must
    /// change nothing else of it.
    public void keepWriters(TableDefinition table) {
        locks.lock(
                base.table(table.oid()),
                TableLockMode.SHARE_UPDATE_EXCLUSIVE,
                TableLocks.Wait.ALONE_IF_POSSIBLE);
        onlineOids.add(table.oid());
    }

    /// Lets others read a materialized view while it gets new rows.
    public void keepReaders(TableDefinition view) {
        if (readableOids.add(view.oid())) undo.addChange(() -> readableOids.remove(view.oid()));
    }

    public boolean keepsWriters(int tableOid) {
        return onlineOids.contains(tableOid);
    }

    /// Locks the tables and views that have changed. That stops only those who hold or ask for a
    /// table lock.
    void lockChanged(CatalogChanges changes) {
        SchemaLocks.modesFor(changes.from(base))
                .forEach((oid, mode) ->
                        locks.lock(
                                (RelationDefinition) base.entry(oid).orElseThrow(),
                                readableOids.contains(oid) ? TableLockMode.EXCLUSIVE : mode,
                                TableLocks.Wait.ALONE_IF_POSSIBLE));
    }

    /// [#excludeWriters] if `edited` has changed or dropped the table, or renamed its schema.
    /// Tables without isolation are left out, since no commit includes their rows.
    void excludeWritersIfChanged(int tableOid, SqlCatalog edited) {
        if (base.entry(tableOid).orElse(null) instanceof TableDefinition table
                && TableVersionRow.existsFor(table)
                && (differs(tableOid, edited) || differs(table.schemaOid(), edited)))
            excludeWriters(table);
    }

    private boolean differs(int oid, SqlCatalog edited) {
        return !keepsWriters(oid) && !base.entry(oid).equals(edited.entry(oid));
    }

    Optional<BulkLoad> load(Keyspace keyspace, List<Integer> storageIds) {
        if (storageIds.isEmpty() || !loadable.containsAll(storageIds)) return Optional.empty();
        recordAsGarbage(storageIds);
        Invariant.check(
                newStorage.keySet().containsAll(storageIds),
                "a load into %s, which others can see",
                storageIds);
        return Optional.of(new BulkLoad(database, keyspace.name(), heartbeat, highestLoadedKeys));
    }

    /// Whether the table's rows are being copied to new storage without isolation.
    boolean movesRowsOf(TableDefinition table) {
        return table.storage().id() == unpublishedId;
    }

    /// Runs the copy of a table's rows to its new storage, which may have no transactions.
    public void moveRows(TableDefinition table, Runnable copy) {
        if (!table.storage().keyspace().transactional()) unpublishedId = table.storage().id();
        try {
            copy.run();
        } finally {
            unpublishedId = -1;
        }
    }

    public void forbidLoading(List<Integer> storageIds) {
        storageIds.forEach(loadable::remove);
    }

    void forbidAllLoading() {
        loadable.clear();
    }

    /// Buffers the writes that publish `edited`, and returns the catalog that they store.
    SqlCatalog publish(SqlCatalog edited) {
        Map<Integer, String> unused = new LinkedHashMap<>(newStorage);
        CatalogChanges changes = edited.changesSince(base);
        Invariant.check(
                changes.later(CatalogEntry.class).stream()
                        .noneMatch(entry -> SchemaDefinition.isTemporary(entry.oid())),
                "a temporary object would be stored");

        unused.putAll(StoredCatalog.storageOf(changes.earlier(TableDefinition.class)));
        for (int id : StoredCatalog.storageOf(changes.later(TableDefinition.class)).keySet()) {
            unused.remove(id);
            if (recordedAsGarbage.contains(id)) deleteGarbage(id);
        }
        unused.forEach((id, keyspace) -> {
            if (!recordedAsGarbage.contains(id)) putGarbage(transaction, id, keyspace);
        });
        heartbeat.endWithCommit(transaction);
        // An earlier statement may have guessed a version, and the commit verifies what it
        // overwrites.
        if (seesLaterCommits) {
            var _ = transaction.getAll(database.keyspace(), lockedVersionRows());
        }
        return CatalogDifference.write(database, transaction, base, edited, onlineOids);
    }

    private List<Bytes> lockedVersionRows() {
        return base.among(TableDefinition.class, new TreeSet<>(locks.lockedOids())).stream()
                .map(TableVersionRow::of)
                .filter(row -> row.keyspace().equals(database.keyspace()))
                .map(TableVersionRow::key)
                .toList();
    }

    public static KvException conflict() {
        return new KvException(
                KvException.Kind.SERIALIZATION,
                "could not serialize access due to a concurrent schema change or table lock");
    }

    /// The record is newer than a snapshot above READ COMMITTED, and the lock moves that past it.
    private void deleteGarbage(int storageId) {
        Bytes key = StorageKeys.garbage(storageId);
        if (!seesLaterCommits)
            transaction.lock(database.keyspace(), key, KvTransaction.LockMode.EXCLUSIVE);
        transaction.delete(database.keyspace(), key);
    }

    private void putGarbage(KvTransaction writer, int storageId, String keyspace) {
        writer.put(database.keyspace(), StorageKeys.garbage(storageId), Bytes.utf8(keyspace));
        hasGarbage = true;
        database.noteGarbage();
    }
}
