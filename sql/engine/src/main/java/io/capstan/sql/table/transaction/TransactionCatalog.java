package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.format.Feature;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.CatalogChanges;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The catalog of a [SqlTransaction]: the committed one that it relies on, its own edits of that,
/// and the locks that these need.
///
/// Invariant: the edits are always those of the committed catalog. They are
/// [merged][CatalogEdits#applyTo] into a newer one only between two schema statements.
public final class TransactionCatalog {
    private final Database database;
    private final KvTransaction store;
    private final Isolation isolation;
    private final SchemaChecks checks;
    private final TableLocks tableLocks;
    private final TableDependencies dependencies;
    private final OidSet usedTableOids = new OidSet();
    private final UndoLog undo;
    private final CatalogLock catalogLock;
    private SqlCatalog committed;
    private @Nullable SqlCatalog edited;
    private @Nullable SchemaChange schemaChange;
    private boolean loadsInStatement;
    private boolean loadsIntoEarlierStorage;
    private boolean statementAdmitsOthers;
    private boolean hasUnlockedEdits;
    private int switches;

    /// The catalog with which the running schema statement has begun; null if none runs.
    private @Nullable SqlCatalog editBase;

    /// The same with the temporary objects.
    private SqlCatalog sessionsEditBase = SqlCatalog.INITIAL;

    TransactionCatalog(
            Database database,
            KvTransaction store,
            Isolation isolation,
            SchemaChecks checks,
            TableLocks tableLocks,
            TableDependencies dependencies,
            UndoLog undo) {
        this.undo = undo;
        this.database = database;
        this.store = store;
        this.isolation = isolation;
        this.checks = checks;
        this.tableLocks = tableLocks;
        this.dependencies = dependencies;
        catalogLock = new CatalogLock(database, store, undo);
        committed = database.cachedCatalog();
    }

    public SqlCatalog committed() {
        return committed;
    }

    @Nullable SqlCatalog edited() {
        return edited;
    }

    /// The objects of a database's first transaction do not make it an old one.
    public boolean hasEarlierRules() {
        return !database.store().allows(Feature.CURRENT_SQL_RULES)
                || EarlierRules.areOn(EarlierRules.hasSetting(catalog()) ? catalog() : committed);
    }

    public boolean isChanging() {
        return schemaChange != null;
    }

    /// What its commit would change, without temporary objects.
    public CatalogChanges changes() {
        return permanentCatalog().changesSince(committed);
    }

    /// A schema statement that runs without the catalog's lock ends here, and starts again with it.
    public SchemaChange change() {
        database.temporary().requireAttemptFor(false);
        return Objects.requireNonNull(schemaChange);
    }

    void unlockCounter(SequenceDefinition sequence) {
        if (schemaChange != null) schemaChange.unlockCounter(sequence);
    }

    boolean loadsInStatement() {
        return loadsInStatement;
    }

    void readFromSnapshot() {
        committed = database.readCatalog(store);
    }

    /// Whether the running schema statement has made this entry.
    public boolean isCreating(int oid) {
        return editBase != null && sessionsEditBase.entry(oid).isEmpty();
    }

    /// Whether the table and its rows are what other sessions see.
    public boolean isUntouched(TableDefinition table) {
        return !hasUsed(table) && committed.entry(table.oid()).equals(Optional.of(table));
    }

    /// Whether the transaction has created the table, and has not used its rows since.
    public boolean isNewAndEmpty(TableDefinition table) {
        return !hasUsed(table)
                && committed.entry(table.oid()).isEmpty()
                && hasCreated(table.storage().id())
                && table.storage().keyspace().transactional();
    }

    public boolean hasUsed(TableDefinition table) {
        return usedTableOids.contains(table.oid());
    }

    void useRows(TableDefinition table) {
        usedTableOids.add(table.oid());
        if (schemaChange != null)
            schemaChange.excludeWritersIfChanged(table.oid(), permanentCatalog());
    }

    SqlCatalog permanentCatalog() {
        return edited == null ? committed : edited;
    }

    /// It is done before a statement, because one that loads rows could not start again.
    void followOtherSchemaChanges(boolean holdsSnapshot) {
        if (schemaChange == null || !catalogLock.isShared()) return;
        if (holdsSnapshot) tolerate(store.get(database.keyspace(), StorageKeys.CATALOG_VERSION));
        else if (editBase == null)
            adopt(store.get(database.keyspace(), StorageKeys.CATALOG_VERSION));
        checks.catalogLocked();
    }

    boolean tolerate(@Nullable Bytes version) {
        if (StoredCatalog.version(version) <= checks.expectedVersion(committed)) return false;
        checks.tolerate(database.readCatalog(store, version));
        return true;
    }

    /// Switches to the catalog of this version. Returns whether it is another one.
    boolean adopt(@Nullable Bytes versionRow) {
        if (StoredCatalog.version(versionRow) == committed.version()) return false;
        SqlCatalog found = database.readCatalog(store, versionRow);
        if (!checks.written().stream().allMatch(row -> row.isCurrentIn(found)))
            throw SchemaChange.conflict();
        if (schemaChange != null) {
            // A running schema statement would take the others' changes for its own.
            if (editBase != null || !catalogLock.mayMerge(committed, found))
                throw SchemaChange.conflict();
            if (edited != null) edited = new CatalogEdits(committed, edited).applyTo(found);
            schemaChange.rebase(found);
        }
        committed = found;
        switches++;
        return true;
    }

    /// How often it has adopted another catalog.
    int switches() {
        return switches;
    }

    /// Runs a schema statement. If the first one `admitsOthers`, the transaction shares the
    /// [gate][CatalogLock].
    public <T> T runSchemaStatement(boolean admitsOthers, Supplier<T> statement) {
        boolean outer = statementAdmitsOthers;
        statementAdmitsOthers = admitsOthers;
        try {
            return statement.get();
        } finally {
            statementAdmitsOthers = outer;
        }
    }

    /// Runs its part after [#lockCatalog], in which only its own edits change the catalog.
    public <T> T runEdits(Supplier<T> edits) {
        SqlCatalog outer = editBase;
        if (outer == null) {
            editBase = permanentCatalog();
            sessionsEditBase = catalog();
        }
        try {
            T result = edits.get();
            if (hasUnlockedEdits
                    && catalogLock.isShared()
                    && !database.temporary().areBeingEdited()) lockEdits();
            return result;
        } finally {
            editBase = outer;
        }
    }

    /// Waits for the schema changes that cannot run beside this one, and switches to the newest
    /// catalog.
    SchemaChange lockCatalog() {

        adopt(catalogLock.acquire(statementAdmitsOthers && isolation == Isolation.READ_COMMITTED));
        if (schemaChange == null) {
            database.beginSchemaChange(committed);
            schemaChange =
                    new SchemaChange(
                            database,
                            store,
                            committed,
                            isolation,
                            tableLocks,
                            undo,
                            this::requireNoConflictingChange);
            undo.addLock(this::abandonChange);
            dependencies.beginSchemaChange(committed);
            catalogLock.keepPrivileges(tableLocks);
        }
        checks.catalogLocked();
        return schemaChange;
    }

    /// Whether [#lockCatalog] will not wait, if it admits others.
    boolean tryShareGate() {
        return catalogLock.tryGate(KvTransaction.LockMode.SHARED);
    }

    void editCatalog(SqlCatalog changed) {
        if (database.temporary().areBeingEdited()) {
            var _ = database.temporary().takeFrom(changed, permanentCatalog());
            return;
        }
        Invariant.check(schemaChange != null, "the catalog is edited without its lock");
        edited = database.temporary().takeFrom(changed, permanentCatalog());
        hasUnlockedEdits = true;
    }

    /// Whether a commit of this catalog could be merged with what others have committed until
    /// `newest`.
    public boolean couldCommit(SqlCatalog proposed, SqlCatalog newest) {
        return !new CatalogEdits(catalog(), proposed)
                .conflictsWith(new CatalogEdits(committed, newest));
    }

    void lockChangedTables(boolean inBlock) {
        if (database.temporary().areBeingEdited()) return;
        SchemaChange change = Objects.requireNonNull(schemaChange);
        lockEdits();
        for (TableDefinition table :
                committed.among(TableDefinition.class, statementChanges().withAffected().oids())) {
            if (usedTableOids.contains(table.oid())
                    || (inBlock && (takesRowsFromNameOf(table) || replacesDefaultOf(table))))
                change.excludeWritersIfChanged(table.oid(), catalog());
            if (inBlock && TableVersionRow.existsFor(table) && changesRulesOf(table))
                change.excludeWriters(table);
        }
        for (TableDefinition table : SchemaLocks.detached(statementChanges().from(committed)))
            if (TableVersionRow.existsFor(table)) change.excludeWriters(table);
    }

    /// Its row-level security, policies or triggers.
    private boolean changesRulesOf(TableDefinition table) {
        return !committed
                .childrenConcerningWriters(table.oid())
                .equals(permanentCatalog().childrenConcerningWriters(table.oid()));
    }

    /// Earlier statements have locked what they changed.
    private CatalogChanges statementChanges() {
        return permanentCatalog().changesSince(Objects.requireNonNullElse(editBase, committed));
    }

    private void lockEdits() {
        Objects.requireNonNull(schemaChange).lockChanged(statementChanges());
        if (!catalogLock.isShared()) return;
        catalogLock.lock(
                new CatalogEdits(
                                Objects.requireNonNullElse(editBase, committed), permanentCatalog())
                        .claims(),
                committed,
                tableLocks);
        hasUnlockedEdits = false;
        requireNoConflictingChange();
    }

    /// After a lock that may have waited for another schema change: starts the statement again if
    /// that has changed what this one relies on.
    private void requireNoConflictingChange() {
        if (!catalogLock.isShared()) return;
        catalogLock.keepPrivileges(tableLocks);
        SqlCatalog newest = database.computeSeparately(database::readCatalog);
        if (newest.version() == committed.version()) return;
        if (tableLocks.lockedOids().stream()
                        .allMatch(oid -> newest.entry(oid).equals(committed.entry(oid)))
                && !new CatalogEdits(committed, permanentCatalog())
                        .conflictsWith(new CatalogEdits(committed, newest))) return;
        throw loadsIntoEarlierStorage
                ? SchemaChange.conflict()
                : new KvException(KvException.Kind.EXPECTATION_FAILED, "the schema has changed");
    }

    /// The block may go on to read the sequence that the old default draws from.
    private boolean replacesDefaultOf(TableDefinition table) {
        for (TableColumn now : catalog().table(table.oid()).columns())
            for (TableColumn old : table.columns())
                if (old.number() == now.number()
                        && !old.defaultValue().equals(ColumnDefault.NONE)
                        && !old.defaultValue().equals(now.defaultValue())) return true;
        return false;
    }

    private boolean takesRowsFromNameOf(TableDefinition table) {
        return !(catalog().entry(table.oid()).orElse(null) instanceof TableDefinition now
                && now.storage().id() == table.storage().id()
                && now.name().equals(table.name())
                && now.schemaOid() == table.schemaOid());
    }

    /// The commit will verify that there is no row at or just after this key, so a load must not
    /// put one there from outside the transaction.
    void relyOnAbsence(Bytes key) {
        if (schemaChange != null && key.length() >= StorageKeys.PREFIX_BYTES)
            schemaChange.forbidLoading(List.of(key.intAt(0)));
    }

    Optional<BulkLoad> load(TableDefinition table, List<Integer> storageIds) {
        if (schemaChange == null) return Optional.empty();

        Optional<BulkLoad> load = schemaChange.load(table.storage().keyspace(), storageIds);
        loadsInStatement |= load.isPresent();
        loadsIntoEarlierStorage |=
                load.isPresent()
                        && (editBase == null
                                || !Collections.disjoint(
                                        StoredCatalog.storageOf(
                                                        editBase.among(
                                                                TableDefinition.class,
                                                                List.of(table.oid())))
                                                .keySet(),
                                        storageIds));
        return load;
    }

    public SqlCatalog catalog() {
        return database.temporary().over(permanentCatalog());
    }

    void beginStatement() {
        loadsInStatement = false;
        loadsIntoEarlierStorage = false;
    }

    /// Returns whether the rows go to storage without isolation that nobody can see yet.
    boolean prepareWrite(TableDefinition table, List<Integer> storageIds) {
        if (schemaChange == null) return false;
        schemaChange.forbidLoading(storageIds);
        if (schemaChange.movesRowsOf(table)) schemaChange.recordAsGarbage(storageIds);
        return schemaChange.movesRowsOf(table);
    }

    void dependOn(VersionedTables.Table stored) {
        boolean mayWaitForChange =
                catalogLock.isShared() && tableLocks.mode(stored.row().tableOid()) == null;
        dependencies.add(stored);
        if (mayWaitForChange) requireNoConflictingChange();
    }

    void keepPrivileges() {
        catalogLock.keepPrivileges(tableLocks);
    }

    void forbidAllLoading() {
        if (schemaChange != null) schemaChange.forbidAllLoading();
    }

    /// Returns to the edits that once led from `base` to `earlier`.
    void rollbackTo(SqlCatalog base, @Nullable SqlCatalog earlier) {
        edited =
                earlier == null || base.version() == committed.version()
                        ? earlier
                        : new CatalogEdits(base, earlier).applyTo(committed);
    }

    /// After a rollback of the transaction, or of all its schema statements.
    void abandonChange() {
        if (schemaChange != null) schemaChange.renewGarbageRecords();
        schemaChange = null;
        hasUnlockedEdits = false;
    }

    public boolean hasCreated(int storageId) {
        return schemaChange != null && schemaChange.hasCreated(storageId);
    }

    /// From here on no other schema change can commit.
    public void lockVersion() {
        adopt(catalogLock.acquireVersion());
    }

    /// Commits the transaction, which has changed the schema.
    void commit() {
        SchemaChange change = Objects.requireNonNull(schemaChange);
        lockVersion();
        checks.catalogLocked();
        CatalogChanges changes = changes();
        database.temporary().requireNoUseIn(changes);
        Invariant.check(
                !catalogLock.isShared(), "a schema change commits without the lock on the version");
        change.lockChanged(changes);
        dependencies.requireVersions(store);
        tableLocks.fences().endWithCommit(store);
        SqlCatalog published = change.publish(permanentCatalog());
        Invariant.check(
                published.version() > committed.version(),
                "the catalog goes from version %d to %d",
                committed.version(),
                published.version());
        catalogLock.recordCommit(committed, published);
        boolean affectsLeases = new CatalogLeases(database).areAffected(committed, published);
        store.commit();
        tableLocks.fences().committed();
        tableLocks.shared.ended(store);
        database.endSchemaChange(committed, published);
        database.temporary().commit(published);
        if (affectsLeases) database.store().replicas().awaitCatalogLeases(database.othersFollow);
        // Statements that a fence has held back must find the new catalog when they start again.
        change.committed(published);
    }
}
