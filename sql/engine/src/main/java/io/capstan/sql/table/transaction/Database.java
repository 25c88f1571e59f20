package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.DatabaseLocale;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvReplicas;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.PinnedKeyspace;
import io.capstan.sql.store.ReadSession;
import io.capstan.sql.store.WaitLimit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// One database as a session reaches it: its stored catalog, its ids, and short transactions that
/// commit independently of the session's own.
public final class Database {
    /// A database is dropped in place if the cluster is too old, too full, or has too many of its
    /// tables to rename them.
    private static final List<KvException.Kind> WITHOUT_RENAME =
            List.of(
                    KvException.Kind.UNSUPPORTED,
                    KvException.Kind.DISK_FULL,
                    KvException.Kind.TOO_LARGE);

    /// As in PostgreSQL, smaller oids belong to built-in objects.
    public static final int FIRST_ID = 16_384;

    private static final int IDS_PER_RESERVATION = 64;

    /// A session that uses up its ids reserves twice as many, up to these.
    private static final int MAX_IDS_PER_RESERVATION = 1024;

    /// After this many conflicts, a separate transaction fails the statement with 40001.
    private static final int MAX_ATTEMPTS = 20;

    /// A cycle that comes back so often runs through the session's other locks, which only its
    /// statement can give up.
    private static final int MAX_DEADLOCKS = 3;

    /// How many of the last written tables a session remembers.
    private static final int MAX_RECENT_TABLES = 8;

    private final KvDatabase cluster;
    private final CatalogCache cacheOfNode;
    private KvDatabase store;
    private final String name;
    private final String keyspace;
    private CatalogCache cache;
    private final WaitLimit waitLimit;
    private final LongSupplier unixMicros;
    private final UnaryOperator<KvTransaction> tracking;
    private final SequencedSet<TableVersionRow> recentlyWritten = new LinkedHashSet<>();
    private final TemporaryObjects temporary;
    private final ReadSession reads = new ReadSession();
    final ReadableKeyspaces readable;
    final VersionedTables versioned = new VersionedTables();
    private BooleanSupplier isReplaced = () -> false;
    Predicate<WaitLimit> othersFollow = _ -> false;
    private SqlCatalog lastCached = SqlCatalog.INITIAL;
    private boolean isConnected;
    private long publishedVersion = -1;
    private Set<LocalSequences.Change> unannounced = Collections.emptySet();
    private long locksTaken;
    private int knownClusterVersion;
    private int nextId;
    private int reservedUntil;
    private int reservationSize = IDS_PER_RESERVATION;

    /// The [CatalogHistory] that this session has written last, whether that committed or not.
    @Nullable Bytes writtenHistory;

    public Database(
            KvDatabase store,
            String name,
            CatalogCache cache,
            WaitLimit waitLimit,
            LongSupplier unixMicros) {
        this(store, name, cache, waitLimit, unixMicros, UnaryOperator.identity());
    }

    /// `tracking` wraps each transaction of the store, so that the session can report its locks.
    public Database(
            KvDatabase store,
            String name,
            CatalogCache cache,
            WaitLimit waitLimit,
            LongSupplier unixMicros,
            UnaryOperator<KvTransaction> tracking) {
        this.tracking = tracking;
        this.store = store;
        cluster = store;
        cacheOfNode = cache;
        this.name = name;
        this.keyspace = KeyspaceNames.ofDatabase(name);
        this.readable = new ReadableKeyspaces(keyspace);
        this.cache = cache;
        this.waitLimit = waitLimit;
        this.unixMicros = unixMicros;
        temporary = new TemporaryObjects(this);
    }

    /// See [KvReplicas#awaitCatalogLeases].
    public void announceChangesBy(Predicate<WaitLimit> announcement) {
        othersFollow = announcement;
    }

    /// Between two transactions: the later ones use a side's view of the database.
    public void useView(KvDatabase view, CatalogCache itsCatalogs) {
        store = view;
        cache = itsCatalogs;
        forgetWritten();
    }

    public void useCluster() {
        useView(cluster, cacheOfNode);
    }

    /// Those of the cluster, also on a side. They have no row of a tentative commit.
    public KvReplicas replicasOfCluster() {
        return cluster.replicas();
    }

    /// Whether its commits can be tentative.
    public boolean isOnSide() {
        return !store.equals(cluster);
    }

    /// Creates an empty database unless it exists.
    public static void create(KvDatabase store, String name) {
        store.createKeyspace(
                KeyspaceNames.ofDatabase(name), Collections.singletonMap("partitioning", "range"));
    }

    /// One atomic rename makes it an abandoned [draft][DatabaseCreation], so that no interruption
    /// or other rename leaves half a database. Returns false if another session has taken its name
    /// first.
    public static boolean drop(KvDatabase store, String name, long random) {
        PinnedKeyspace main = store.pin(KeyspaceNames.ofDatabase(name)).orElse(null);
        if (main == null) return false;
        String draft = KeyspaceNames.draft(0, random);
        String keyspace = KeyspaceNames.ofDatabase(draft);
        try {
            main.requireRenamable();
            if (!main.rename(keyspace) || !main.presentName().orElse(keyspace).equals(keyspace))
                return false;
        } catch (KvException failure) {
            if (!WITHOUT_RENAME.contains(failure.kind())) throw failure;
            draft = name;
        }
        dropKeyspaces(store, draft);
        return true;
    }

    /// The main keyspace goes last, so that an interrupted drop can be repeated.
    public static void dropKeyspaces(KvDatabase store, String name) {
        String main = KeyspaceNames.ofDatabase(name);
        store.keyspaces().stream()
                .map(Keyspace::name)
                .filter(keyspace -> keyspace.startsWith(main + "."))
                .toList()
                .forEach(store::dropKeyspace);
        store.dropKeyspace(main);
    }

    public KvDatabase store() {
        return store;
    }

    public String name() {
        return name;
    }

    public String keyspace() {
        return keyspace;
    }

    public ReadSession reads() {
        return reads;
    }

    public TemporaryObjects temporary() {
        return temporary;
    }

    /// The newest catalog known without a read. It may be out of date.
    public SqlCatalog cachedCatalog() {
        SqlCatalog newest = cache.get(name, isConnected);
        if (!isReplaced.getAsBoolean()) lastCached = newest;
        return lastCached;
    }

    /// Ties the session to the database that has its name now. It never gets the catalog of a later
    /// one.
    public void connect() {
        isReplaced = store.watchName(keyspace);
        isConnected = true;
        var _ = cachedCatalog();
    }

    /// Ends a session whose database has lost its name. Its client connects anew, as after
    /// PostgreSQL's `DROP DATABASE … WITH (FORCE)`.
    private void requireNotReplaced() {
        if (isReplaced.getAsBoolean())
            throw SqlErrors.of(
                    SqlState.ADMIN_SHUTDOWN,
                    "terminating connection because database \"%s\" was dropped or was replaced by another of that name",
                    name);
    }

    /// A catalog that is new enough for tables without isolation. It seldom needs a request, and
    /// never a leader.
    public SqlCatalog recentCatalog() {
        requireNotReplaced();
        if (new CatalogLeases(this).recentVersion() <= cachedCatalog().version())
            return cachedCatalog();
        waitLimit.requireThread();
        return computeSeparately(this::readCatalog);
    }

    /// Whether the catalog's leader was silent when the node last asked it.
    public boolean isCutOff() {
        return store.replicas().isCutOff(keyspace);
    }

    /// The level at which the engine's own rows can be read now: null unless the node is cut off.
    public @Nullable Consistency levelAtHand() {
        var _ = store.replicas().newestCatalogVersion(keyspace);
        return isCutOff() ? Consistency.EVENTUAL : null;
    }

    /// Whether any node may run local statements.
    boolean hasLocalStatements() {
        if (store.replicas().equals(KvReplicas.NONE)) return false;
        try {
            store.require(Feature.LOCAL_STATEMENTS, "local statements");
            return true;
        } catch (KvException failure) {
            return failure.kind() != KvException.Kind.UNSUPPORTED;
        }
    }

    public Database named(String database) {
        return database.equals(name)
                ? this
                : new Database(store, database, cache, waitLimit, this::unixMicros, tracking);
    }

    /// Another database, whose catalog stays out of the node's cache.
    Database uncached(String database) {
        return new Database(store, database, new CatalogCache(), waitLimit, unixMicros, tracking);
    }

    /// That of any database, read in a transaction of its own.
    public SqlCatalog newestCatalogOf(String database) {
        Database other = named(database);
        return other.computeSeparately(other::readCatalog);
    }

    /// A number for an oid, storage id or counter. It is never given out again, even after a
    /// rollback, because rows may already have been written under it.
    public int newId() {
        if (temporary.areBeingEdited()) return temporary.newId();
        if (nextId == reservedUntil) {
            nextId = computeSeparately(this::reserveIds);
            reservedUntil = nextId + reservationSize;
            reservationSize = Math.min(2 * reservationSize, MAX_IDS_PER_RESERVATION);
        }
        return nextId++;
    }

    /// Drops the reserved ids unless this session made the catalog. Otherwise the database may have
    /// been dropped and created again, and have given them to others.
    void beginSchemaChange(SqlCatalog base) {
        if (base.version() == publishedVersion) return;
        nextId = reservedUntil;
        reservationSize = IDS_PER_RESERVATION;
    }

    boolean allowsParallelSchemaChanges() {
        return allows(Feature.PARALLEL_SCHEMA_CHANGES);
    }

    /// For what a statement can also do without.
    public boolean allows(Feature feature) {
        if (feature.since() <= knownClusterVersion) return true;
        try {
            store.require(feature, "this statement");
        } catch (KvException | SqlException _) {
            return false;
        }
        knownClusterVersion = feature.since();
        return true;
    }

    public long publishedVersion() {
        return publishedVersion;
    }

    /// What the session's schema change since the last call means for other nodes.
    public Set<LocalSequences.Change> takeChange() {
        Set<LocalSequences.Change> taken = unannounced;
        unannounced = Collections.emptySet();
        return taken;
    }

    /// Caches a newer catalog if a read at this level finds one.
    public void refreshCatalog(Consistency level) {
        if (StoredCatalog.version(store.get(keyspace, StorageKeys.CATALOG_VERSION, level))
                > cachedCatalog().version()) {
            var _ = computeSeparately(this::readCatalog);
        }
    }

    /// Replaces a cached catalog with another locale. It may be that of a dropped database with
    /// this name.
    public void requireCachedLocale(DatabaseLocale locale) {
        if (DatabaseLocale.of(cachedCatalog()).equals(locale)) return;
        cache.forget(name);
        var _ = recentCatalog();
    }

    void endSchemaChange(SqlCatalog base, SqlCatalog published) {
        unannounced = LocalSequences.between(base, published);
        publishedVersion = published.version();
        cache.offer(name, published);
    }

    /// Makes this node's cleaner visit the database.
    void noteGarbage() {
        cache.withGarbage.add(name);
    }

    /// Makes this node watch the database's index builds until none is running.
    public void noteBuild() {
        cache.withBuilds.add(name);
    }

    /// Makes this node look after the vector index with this storage.
    public void noteOutgrown(int storageId, boolean needsCentres) {
        cache.outgrownIndexes.add(new OutgrownIndexes.Report(name, storageId, needsCentres));
    }

    CatalogCache nodeCache() {
        return cache;
    }

    private int reserveIds(KvTransaction transaction) {
        Bytes stored =
                transaction.lock(keyspace, StorageKeys.NEXT_ID, KvTransaction.LockMode.EXCLUSIVE);
        long first = stored == null ? FIRST_ID : stored.longAt(0);
        transaction.put(keyspace, StorageKeys.NEXT_ID, Bytes.ofLong(first + reservationSize));
        return Math.toIntExact(first);
    }

    public WaitLimit waitLimit() {
        return waitLimit;
    }

    /// For all transactions that use the rows of tables.
    public KvTransaction begin(
            Isolation isolation, boolean readOnly, @Nullable Consistency level, WaitLimit limit) {
        requireNotReplaced();
        return new PartitionedTransaction(beginOnStoredKeys(isolation, readOnly, level, limit));
    }

    /// Every transaction of a session begins here.
    KvTransaction beginOnStoredKeys(
            Isolation isolation, boolean readOnly, @Nullable Consistency level, WaitLimit limit) {
        return tracking.apply(store.begin(isolation, readOnly, level, limit));
    }

    /// The catalog in the transaction's snapshot.
    public SqlCatalog readCatalog(KvTransaction transaction) {
        return readCatalog(transaction, transaction.get(keyspace, StorageKeys.CATALOG_VERSION));
    }

    /// The catalog whose version row has this value in the transaction's snapshot.
    public SqlCatalog readCatalog(KvTransaction transaction, @Nullable Bytes versionRow) {
        requireNotReplaced();
        Optional<SqlCatalog> advanced =
                new CatalogHistory(this, transaction)
                        .advance(cachedCatalog(), StoredCatalog.version(versionRow));
        advanced.ifPresent(catalog -> cache.offer(name, catalog));
        return advanced.orElseGet(() -> loadCatalog(transaction::scan, versionRow));
    }

    SqlCatalog loadCatalog(Function<KvScan, KvPage> source, @Nullable Bytes versionRow) {
        requireNotReplaced();
        if (versionRow == null) return SqlCatalog.INITIAL;
        SqlCatalog cached = cachedCatalog();
        if (cached.version() == StoredCatalog.version(versionRow)) return cached;
        KvScan scan =
                KvScan.ofPrefix(keyspace, StorageKeys.CATALOG_ENTRIES, KvCursor.MAX_PAGE_ROWS);
        List<CatalogEntry> entries = definitions(new KvCursor(source, scan).readAll());
        var catalog = new SqlCatalog(StoredCatalog.version(versionRow), entries);
        // No history leads over a restore, which leaves garbage and runs on no node's engine.
        if (cached.version() > 0 && catalog.version() > cached.version()) noteGarbage();
        cache.offer(name, catalog);
        return catalog;
    }

    /// The session has got a table lock or an advisory lock, and so follows its last holder.
    void noteLock() {
        locksTaken++;
    }

    long locksTaken() {
        return locksTaken;
    }

    public long unixMicros() {
        return unixMicros.getAsLong();
    }

    /// Only tables in the catalog's keyspace, which one request can read together.
    Set<TableVersionRow> recentlyWritten() {
        return recentlyWritten;
    }

    void noteWritten(TableVersionRow table) {
        if (table.keyspace().equals(keyspace)) recentlyWritten.addLast(table);
        if (recentlyWritten.size() > MAX_RECENT_TABLES) recentlyWritten.removeFirst();
    }

    void forgetWritten() {
        recentlyWritten.clear();
    }

    /// Versions follow the clock, so a database that is dropped and created again does not repeat a
    /// version that some node has cached. They rise by at least two, so that only an online change
    /// gives a table its version plus one.
    long versionAfter(SqlCatalog catalog) {
        return Math.max(catalog.version() + 2, unixMicros.getAsLong());
    }

    /// Runs `work` in a transaction of its own. It runs again after a conflict or an unknown
    /// commit, so a repetition must be harmless.
    public <T> T computeSeparately(Function<KvTransaction, T> work) {
        return repeat(() -> {
            KvTransaction transaction = begin(Isolation.READ_COMMITTED, false, null, waitLimit);
            try {
                T result = work.apply(transaction);
                transaction.commit();
                return result;
            } finally {
                transaction.rollback();
            }
        });
    }

    /// [KvDatabase#getAndUpdate] for a row of the catalog's keyspace, repeated in the same way.
    public @Nullable Bytes getAndUpdate(
            Bytes key, Function<@Nullable Bytes, @Nullable Bytes> change) {
        requireNotReplaced();
        return repeat(() ->
                        Optional.ofNullable(store.getAndUpdate(keyspace, key, change, waitLimit)))
                .orElse(null);
    }

    private <T> T repeat(Supplier<T> transaction) {
        for (int attempt = 1, deadlocks = 0; ; attempt++) {
            try {
                return transaction.get();
            } catch (KvException failure) {
                if (failure.kind() == KvException.Kind.DEADLOCK && ++deadlocks == MAX_DEADLOCKS)
                    throw failure;

                if (!failure.isConflict() && failure.kind() != KvException.Kind.UNKNOWN_COMMIT)
                    throw failure;
                // The user's transaction has not committed, so its outcome is not unknown.
                if (attempt == MAX_ATTEMPTS)
                    throw new KvException(KvException.Kind.SERIALIZATION, failure.getMessage());
            }
        }
    }

    /// [#computeSeparately] without a result.
    public void runSeparately(Consumer<KvTransaction> work) {
        var _ =
                computeSeparately(transaction -> {
                    work.accept(transaction);
                    return true;
                });
    }

    /// Runs optional `work` once, in a transaction of its own. Returns whether it surely committed.
    public boolean trySeparately(long lockTimeoutMillis, Consumer<KvTransaction> work) {
        var limit = new LockTimeout(lockTimeoutMillis);
        KvTransaction transaction = begin(Isolation.READ_COMMITTED, false, null, limit);
        try {
            work.accept(transaction);
            transaction.commit();
            return true;
        } catch (KvException _) {
            return false;
        } finally {
            transaction.rollback();
        }
    }

    /// Ignores cancellation, so that a cancelled statement can still clean up.
    public record LockTimeout(long lockTimeoutMillis) implements WaitLimit {
        @Override
        public void check() {}
    }

    /// The definitions among the rows that a session has found in the place of the entries.
    private List<CatalogEntry> definitions(List<KvPage.Entry> rows) {
        List<CatalogEntry> entries = new ArrayList<>();
        for (KvPage.Entry row : rows) {
            if (row.key().equals(StoredCatalog.RESTORE_MARK))
                throw StoredCatalog.beingRestored(name);
            if (StoredCatalog.isEntry(row.key())) entries.add(CatalogCodec.decode(row.value()));
            else DatabaseRename.requireOwnName(this, row.value());
        }
        return entries;
    }
}
