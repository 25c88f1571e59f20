package io.capstan.sql.table.cleaner;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableFence;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.BucketStarts;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KeyBuckets;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvShards;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.PinnedKeyspace;
import io.capstan.sql.table.available.AvailableStorage;
import io.capstan.sql.table.transaction.CatalogDifference;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.LoadHeartbeat;
import io.capstan.sql.table.transaction.PartitionedScan;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/// Removes the rows that DROP, TRUNCATE, table rewrites and aborted loads leave behind. It can stop
/// at any point, and several can run at once.
///
/// Invariant: it deletes only while its claim holds, however long it was delayed. Only a restore
/// makes claimed storage useful again, and a restore first deletes the [StorageKeys#CLEANER_EPOCH].
///
/// The garbage record alone would not do. Say the cleaner claims storage 7 and pauses. A restore
/// brings back an equal record, or a new database of that name records a 7 that it is loading.
public final class StorageCleaner {

    /// With more records than this it reports no times, and so is not slowed down: garbage must not
    /// grow faster than it is removed.
    private static final int MAX_RECORDS_FOR_PAUSES = 32;

    /// Fewer rows are deleted one by one: clearing a range empties its shard's caches.
    public static final int MIN_ROWS_TO_CLEAR = 1_000;

    /// Half of a full page, which has fewer rows if they are wide.
    private static final int MIN_BYTES_TO_CLEAR = 512 << 10;

    private final Database database;
    private final int minRowsToClear;

    public StorageCleaner(Database database) {
        this(database, MIN_ROWS_TO_CLEAR);
    }

    public StorageCleaner(Database database, int minRowsToClear) {
        this.database = database;
        this.minRowsToClear = minRowsToClear;
    }

    /// The garbage records, and the catalog and the epoch at the same moment.
    private record Garbage(List<KvPage.Entry> records, SqlCatalog catalog, Bytes epoch) {}

    /// The right to remove the storage that one record names.
    private record Claim(KvPage.Entry record, Bytes epoch) {
        int storageId() {
            return record.key().intAt(StorageKeys.GARBAGE.length());
        }

        String keyspace() {
            return record.value().utf8();
        }
    }

    /// Returns whether nothing is left for a later run.
    public boolean run() {
        return run(false);
    }

    /// If it `searches`, it first looks for [UnrecordedStorage].
    public boolean run(boolean searches) {
        boolean allDue = database.computeSeparately(this::releaseRetired);
        return removeGarbage(true, searches) && allDue;
    }

    /// Returns whether all is removed. It stops while a schema change runs, because that may be
    /// loading recorded storage, and during a restore or rename.
    public boolean removeGarbage() {
        return removeGarbage(false, true);
    }

    private boolean removeGarbage(boolean inBackground, boolean searches) {
        try {
            if (searches) new UnrecordedStorage(database).record(!inBackground);
            while (!database.computeSeparately(this::records).isEmpty())
                remove(database.computeSeparately(separate -> claim(separate, inBackground)));
            if (searches && inBackground) {
                splitBuckets();
                noteUnfinishedBuilds();
            }
            return true;
        } catch (KvException failure) {
            if (failure.kind() == KvException.Kind.LOCK_NOT_AVAILABLE) return false;
            throw failure;
        } catch (SqlException error) {
            if (error.state() == SqlState.CANNOT_CONNECT_NOW
                    || error.state() == SqlState.INVALID_CATALOG_NAME) return false;
            throw error;
        }
    }

    /// For the schema changes that could not do so after their commit.
    private void splitBuckets() {
        try {
            BucketStarts.of(database.cachedCatalog().tables())
                    .forEach((keyspace, keys) ->
                            database.store()
                                    .shards()
                                    .splitAll(keyspace, keys, database.waitLimit()));
        } catch (KvException _) {
            // The next search tries again, and garbage must not wait for that.
        }
    }

    /// All nodes that knew of a build may have stopped.
    private void noteUnfinishedBuilds() {
        if (database.cachedCatalog().tables().stream()
                .flatMap(table -> table.indexes().stream())
                .anyMatch(index -> !index.isValid())) database.noteBuild();
    }

    /// Records the retired keyspaces whose time is over as garbage. Returns whether that was all.
    private boolean releaseRetired(KvTransaction transaction) {
        String main = database.keyspace();
        boolean allDue = true;
        for (KvPage.Entry row : firstPage(transaction, StorageKeys.RETIRED)) {
            boolean isDue = row.value().longAt(0) <= database.unixMicros();
            allDue &= isDue;
            if (!isDue) continue;
            Bytes locked = transaction.lock(main, row.key(), KvTransaction.LockMode.EXCLUSIVE);
            if (locked == null || !locked.equals(row.value())) continue;
            transaction.delete(main, row.key());
            Bytes suffix = row.key().slice(StorageKeys.RETIRED.length(), row.key().length());
            transaction.put(
                    main, StorageKeys.garbage(database.newId()), Bytes.utf8(main).concat(suffix));
        }
        return allDue;
    }

    private void remove(Garbage garbage) {
        Map<Integer, String> used = StoredCatalog.storageOf(garbage.catalog());
        for (int id : database.temporary().locks().storageInUse(garbage.catalog()))
            used.put(id, database.keyspace());
        Map<String, TableDefinition> available = new TreeMap<>();
        for (TableDefinition table : garbage.catalog().tables())
            if (table.hasCells()) available.put(table.storage().keyspace().name(), table);
        List<String> withBatches =
                available.isEmpty() ? List.of() : emptyBatchLogs(garbage, available.keySet());
        boolean keepsSome = !withBatches.isEmpty();
        for (KvPage.Entry record : garbage.records()) {
            var claim = new Claim(record, garbage.epoch());
            String keyspace = claim.keyspace();
            if (withBatches.contains(keyspace)) continue;
            if (!keyspace.equals(database.keyspace()) && !used.containsValue(keyspace)) {
                if (!dropKeyspace(claim)) {
                    keepsSome = true;
                    continue;
                }
            } else if (available.containsKey(keyspace) && !used.containsKey(claim.storageId()))
                new AvailableStorage(database, available.get(keyspace))
                        .remove(claim.storageId(), () -> pinIfHeld(claim).isPresent());
            else if (!used.containsKey(claim.storageId()))
                removeStorage(claim, garbage.records().size() <= MAX_RECORDS_FOR_PAUSES);
            deleteIfHeld(
                    claim,
                    database.keyspace(),
                    used.containsKey(claim.storageId())
                            ? List.of(record)
                            : List.of(
                                    record,
                                    new KvPage.Entry(
                                            StorageKeys.indexBuild(claim.storageId()),
                                            Bytes.EMPTY)));
        }
        if (keepsSome)
            throw new KvException(
                    KvException.Kind.LOCK_NOT_AVAILABLE, "a replica is away, or a job is behind");
    }

    /// The shards of a dropped table may have batches with rows of other tables. Returns the
    /// keyspaces that must stay for now.
    private List<String> emptyBatchLogs(Garbage garbage, Set<String> used) {
        List<String> dropped =
                database.store().keyspaces().stream()
                        .filter(Keyspace::hasCells)
                        .map(Keyspace::name)
                        .filter(name ->
                                !used.contains(name)
                                        && garbage.records().stream()
                                                .anyMatch(record ->
                                                        record.value().utf8().equals(name)))
                        .filter(name ->
                                database.store().conversions().fence(name).stage()
                                        != TableFence.Stage.REPLACED)
                        .toList();
        if (dropped.isEmpty()) return dropped;
        try {
            KvCells cells = database.store().cells(database.keyspace(), database.waitLimit());
            cells.excludeEarlierWriters(dropped, garbage.catalog().version());
            cells.completeBatches();
            return List.of();
        } catch (KvException _) {
            return dropped;
        }
    }

    private List<KvPage.Entry> records(KvTransaction transaction) {
        return firstPage(transaction, StorageKeys.GARBAGE);
    }

    private List<KvPage.Entry> firstPage(KvTransaction transaction, Bytes prefix) {
        KvScan scan = KvScan.ofPrefix(database.keyspace(), prefix, KvCursor.MAX_PAGE_ROWS);
        return new KvCursor(transaction::scan, scan).nextPage();
    }

    /// Raises the catalog's version. A schema change that has lost its lock but is still loading
    /// then cannot commit, so all recorded storage is really unused.
    private Garbage claim(KvTransaction transaction, boolean inBackground) {
        transaction.lockNoWait(
                database.keyspace(), StorageKeys.SCHEMA_GATE, KvTransaction.LockMode.EXCLUSIVE);
        Bytes version =
                transaction.lockNoWait(
                        database.keyspace(),
                        StorageKeys.CATALOG_VERSION,
                        KvTransaction.LockMode.EXCLUSIVE);
        transaction.beginStatement();
        SqlCatalog catalog = database.readCatalog(transaction, version);
        SqlCatalog raised = CatalogDifference.write(database, transaction, catalog, catalog);
        var rows =
                transaction.getAll(
                        database.keyspace(), List.of(StorageKeys.CLEANER_EPOCH, LoadHeartbeat.KEY));
        if (inBackground && LoadHeartbeat.isRecent(rows.getLast(), database.unixMicros()))
            throw new KvException(KvException.Kind.LOCK_NOT_AVAILABLE, "a load is running");
        Bytes epoch = rows.getFirst();
        if (epoch == null) {
            epoch = Bytes.ofLong(raised.version());
            transaction.put(database.keyspace(), StorageKeys.CLEANER_EPOCH, epoch);
        }
        return new Garbage(records(transaction), raised, epoch);
    }

    /// False if it must stay for now: its old versions would go with it.
    private boolean dropKeyspace(Claim claim) {
        Optional<PinnedKeyspace> pinned = pinIfHeld(claim);
        if (pinned.isPresent()
                && pinned.get().isFollowedFromBefore(database.keyspace(), claim.record().key()))
            return false;
        pinned.ifPresent(PinnedKeyspace::drop);
        return true;
    }

    /// A load writes chunks before their rows, so storage without rows may have some.
    private void removeStorage(Claim claim, boolean mayPause) {
        Optional<Keyspace> keyspace =
                database.store().keyspaces().stream()
                        .filter(found -> found.name().equals(claim.keyspace()))
                        .findFirst();
        if (keyspace.filter(found -> found.ordered() && found.transactional()).isPresent())
            releaseBuckets(claim);
        boolean quorum = keyspace.filter(found -> !found.transactional()).isPresent();
        removeRows(claim, claim.storageId(), quorum, mayPause);
        if (!quorum && keyspace.map(Keyspace::ordered).orElse(true))
            removeRows(claim, StorageKeys.chunksOf(claim.storageId()), false, mayPause);
    }

    /// The balancer then merges their shards. No catalog says any more whether the storage had
    /// buckets.
    private void releaseBuckets(Claim claim) {
        KvShards shards = database.store().shards();
        Bytes prefix = StorageKeys.prefix(claim.storageId());
        if (database.allows(Feature.SPREAD_KEYS)
                && shards.list(claim.keyspace()).stream()
                        .map(shard -> shard.range().from())
                        .anyMatch(start ->
                                start.length() == KeyBuckets.HEAD_BYTES
                                        && start.startsWith(prefix)))
            shards.releaseBounds(claim.keyspace(), new KeyRange(prefix, prefix.prefixEnd()));
    }

    private void removeRows(Claim claim, int storageId, boolean quorum, boolean mayPause) {
        KvDatabase store = database.store();
        String keyspace = claim.keyspace();

        Optional<PinnedKeyspace> pinned = quorum ? pinIfHeld(claim) : Optional.empty();
        if (quorum && pinned.isEmpty()) return;
        KvScan all =
                KvScan.ofPrefix(keyspace, StorageKeys.prefix(storageId), KvCursor.MAX_PAGE_ROWS);
        Function<KvScan, KvPage> source =
                scan -> {
                    database.waitLimit().check();
                    return store.scan(scan, quorum ? null : Consistency.LINEARIZABLE);
                };
        var rows = new KvCursor(scan -> PartitionedScan.read(scan, source), all);
        while (true) {
            long startMicros = database.unixMicros();
            List<KvPage.Entry> page = rows.nextPage();
            if (page.isEmpty()) return;
            if (quorum) page.forEach(row -> pinned.orElseThrow().delete(row.key()));
            else if (!clears(claim, page) && !deleteIfHeld(claim, keyspace, page)) return;
            database.waitLimit()
                    .batchEnded(mayPause ? database.unixMicros() - startMicros : 0, page.size());
        }
    }

    /// Tries to delete the page together with the storage's later rows in its shard.
    private boolean clears(Claim claim, List<KvPage.Entry> page) {
        KvDatabase store = database.store();
        String keyspace = claim.keyspace();
        int bytes = page.stream().mapToInt(row -> row.key().length() + row.value().length()).sum();
        if ((page.size() < minRowsToClear && bytes < MIN_BYTES_TO_CLEAR)
                || KeyspaceNames.isDirectory(keyspace)
                || store.policy(keyspace).partitioning() != Partitioning.RANGE) return false;
        store.shards()
                .clear(
                        keyspace,
                        new KeyRange(
                                page.getFirst().key(),
                                StorageKeys.prefix(page.getFirst().key().intAt(0)).prefixEnd()),
                        new KvShards.Guard(
                                database.keyspace(), StorageKeys.CLEANER_EPOCH, claim.epoch()));
        return store.get(keyspace, page.getLast().key(), Consistency.LINEARIZABLE) == null;
    }

    /// For deletes that no transaction can guard. The claim holds after the keyspace is pinned, so
    /// any restore comes later; and if it needs what was claimed, it creates the keyspace anew.
    private Optional<PinnedKeyspace> pinIfHeld(Claim claim) {
        KvDatabase store = database.store();
        return store.pin(claim.keyspace())
                .filter(_ ->
                        Objects.equals(
                                store.get(
                                        database.keyspace(),
                                        StorageKeys.CLEANER_EPOCH,
                                        Consistency.LINEARIZABLE),
                                claim.epoch()));
    }

    private boolean deleteIfHeld(Claim claim, String keyspace, List<KvPage.Entry> rows) {
        return database.computeSeparately(separate -> {
            if (!requireHeld(claim, separate)) return false;
            rows.forEach(row -> separate.delete(keyspace, row.key()));
            return true;
        });
    }

    /// Returns whether the claim holds, and lets the transaction commit only in the same epoch.
    private boolean requireHeld(Claim claim, KvTransaction transaction) {
        KvPage.Entry record = claim.record();
        if (!transaction
                .getAll(database.keyspace(), List.of(StorageKeys.CLEANER_EPOCH, record.key()))
                .equals(List.of(claim.epoch(), record.value()))) return false;
        transaction.expect(database.keyspace(), StorageKeys.CLEANER_EPOCH, claim.epoch());
        return true;
    }
}
