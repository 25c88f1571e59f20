package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.PartialCatalog;
import io.capstan.backup.cluster.SavedUsers;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.SqlDatabase;
import io.capstan.backup.compat.EarlierBackups;
import io.capstan.backup.format.SavedPlacement;
import io.capstan.backup.row.SavedRow;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ManySplits;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.locality.JournalName;
import io.capstan.core.request.Row;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.layout.BucketStarts;
import io.capstan.sql.layout.HeldTotals;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.LargeObject;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.StoredTableNames;
import io.capstan.sql.layout.TemporaryDatabase;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.compat.NewFormats;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The part of a [RestoreJob] that concerns one SQL database: its catalog before and after.
final class DatabaseRestore {
    private final CapstanClient client;
    private final String name;
    private final List<String> warnings = new ArrayList<>();
    private final Set<String> keptTables = new TreeSet<>();
    private StoredCatalog saved;
    private StoredCatalog present;
    private volatile @Nullable SqlDatabase live;

    /// `savedTables` are those of the backup, by their new names.
    DatabaseRestore(
            CapstanClient client, StoredCatalog complete, Set<String> savedTables, boolean exists) {
        this.client = client;
        name = complete.keyspace();
        if (complete.stage() == StoredCatalog.Stage.OVERWRITING)
            throw new BackupException(
                    "%s was saved in the middle of a restore; use another backup or time", name);
        if (NewFormats.areUsedIn(complete.catalog())
                && Snapshot.clusterVersion(client) < Feature.SQL_OBJECTS.since())
            throw new BackupException(
                    "%s has SQL objects that need cluster version %d; nothing was changed. Finish the upgrade first",
                    name, Feature.SQL_OBJECTS.since());
        if (complete.catalog().tables().stream().anyMatch(TableDefinition::hasBuckets)
                && Snapshot.clusterVersion(client) < Feature.SPREAD_KEYS.since())
            throw new BackupException(
                    "%s has indexes with buckets, which need cluster version %d; nothing was changed. Finish the upgrade first",
                    name, Feature.SPREAD_KEYS.since());
        if (complete.catalog().tables().stream()
                        .anyMatch(table -> needsVersion16(table, complete.catalog()))
                && Snapshot.clusterVersion(client) < Feature.AVAILABLE_PARENTS.since())
            throw new BackupException(
                    "%s has keys or indexes of available tables that need cluster version %d; nothing was changed. Finish the upgrade first",
                    name, Feature.AVAILABLE_PARENTS.since());
        if (NewFormats.hasVectors(complete.catalog())
                && Snapshot.clusterVersion(client) < Feature.VECTORS.since())
            throw new BackupException(
                    "%s has the extension vector, which needs cluster version %d; nothing was changed. Finish the upgrade first",
                    name, Feature.VECTORS.since());
        present = exists ? live().read() : new StoredCatalog(name, Collections.emptyMap());
        var partial = new PartialCatalog(complete.catalog(), savedTables);
        partial.lostTables().forEach(this::requireGone);
        warnings.addAll(partial.warnings());
        saved = complete.with(partial.catalog());
        var roles = new RestoredRoles(name, saved.catalog());
        roles.requireNamesOfPolicies(present.catalog());
        SavedUsers.of(client, _ -> {})
                .flatMap(users -> roles.warning(users.roles()))
                .ifPresent(warnings::add);
        warnOfMissingSides();
        if (exists) warnOfHeldTransactions();
    }

    private void warnOfHeldTransactions() {
        HeldTotals held =
                HeldTotals.decode(
                        client.table(name)
                                .get(StorageKeys.HELD_TOTALS)
                                .map(Row::value)
                                .orElse(null));
        if (held.count() > 0)
            warnings.add(
                    name
                            + " has "
                            + held.describe()
                            + " in capstan_tentative; only those that the backup has too will remain");
    }

    /// A backup has no journals, and this cluster may be unable to have any.
    private void warnOfMissingSides() {
        String database = KeyspaceNames.databaseOf(name).orElseThrow();
        if (OnPartition.hasSides(saved.catalog())
                && !database.startsWith(TemporaryDatabase.NAME_PREFIX)
                && client.tables().stream()
                        .flatMap(table -> JournalName.of(table.name()).stream())
                        .noneMatch(journal -> journal.database().equals(database)))
            warnings.add(
                    OnPartition.lacksSides(database)
                            + ". It gets them within minutes if each node or region has a replica of every shard. Check the view capstan_sides; if it stays empty, the nodes' logs say what to do");
    }

    /// Otherwise the restore would drop a table that the user wants back.
    private void requireGone(TableDefinition lost) {
        if (!(present.catalog().entry(lost.oid()).orElse(null) instanceof TableDefinition table))
            return;
        if (!lost.storage().keyspace().transactional()
                && !table.storage().keyspace().transactional()) throw misfit(table);
        throw new BackupException(
                "SQL table %s has moved since, and its old versions are gone; nothing was"
                        + " changed. Name a later time, or restore under another name",
                table.name());
    }

    SqlDatabase live() {
        if (live == null) live = new SqlDatabase(client, name);
        return live;
    }

    List<String> warnings() {
        return warnings;
    }

    /// Leaves the rows of tables without isolation as they are. `isNewer` tells of a keyspace
    /// whether it is to stay by [NontransactionalRows#KEEP_NEWER].
    Set<String> keep(NontransactionalRows rule, Predicate<String> isNewer) {
        for (UnversionedRows rows : UnversionedRows.between(saved.catalog(), present.catalog())) {
            if (rule == NontransactionalRows.KEEP_NEWER) {
                if (rows.wereTruncatedOrConverted()) {
                    warnings.add(
                            "table "
                                    + rows.name()
                                    + " gets the saved rows and loses its present ones: it was truncated, converted or rewritten since");
                    continue;
                }
                if (!rows.haveMoved() && !isNewer.test(rows.keyspace())) continue;
            }
            keptTables.add(rows.keyspace());
            adopt(rows);
        }
        return keptTables;
    }

    private void adopt(UnversionedRows rows) {
        if (!rows.fit()) throw misfit(rows.old());
        saved = saved.with(saved.catalog().with(rows.definition()));
    }

    /// Call it after [#keep]. `removesKeys` tells whether the restore deletes a row of that
    /// keyspace with one of these storage ids.
    void requireParentsOfKeptRows(BiPredicate<String, List<Integer>> removesKeys) {
        for (TableDefinition child : saved.catalog().tables())
            for (ForeignKey key : child.foreignKeys()) {
                TableDefinition parent =
                        present.catalog()
                                .object(TableDefinition.class, key.parentOid())
                                .orElse(null);
                if (parent == null || !keptTables.contains(child.storage().keyspace().name()))
                    continue;
                String keyspace = parent.storage().keyspace().name();
                List<Integer> ids = new ArrayList<>(List.of(parent.storage().id()));
                for (IndexDefinition index : parent.indexes())
                    if (index.oid() == key.parentIndexOid() && !index.isPrimary())
                        ids.add(index.storageId());
                if (!keptTables.contains(keyspace)
                        && (parent.hasCells() || removesKeys.test(keyspace, ids)))
                    throw new BackupException(
                            "table %s has no old versions, and its present rows could lose their parents in %s; nothing was changed. Restore under another name (table restore --as, backup restore --rename), or take a backup's rows with backup restore --replace --nontransactional replace",
                            child.name(), parent.name());
            }
    }

    private static BackupException misfit(TableDefinition table) {
        return new BackupException(
                "table %s has no old versions, and its present rows may not fit the types, constraints and policy that it had; nothing was changed. Restore under another name, or take a backup's rows with backup restore --replace --nontransactional replace",
                table.name());
    }

    /// Whether `table restore` can bring back the present state. The keyspace of a table that the
    /// restore drops stays for that, but a table cannot go back over a conversion.
    boolean canBeUndoneFromVersions() {
        return present.catalog().tables().stream()
                .allMatch(now ->
                        !(saved.catalog().entry(now.oid()).orElse(null)
                                        instanceof TableDefinition old)
                                || (keptTables.contains(now.storage().keyspace().name())
                                        && new UnversionedRows(
                                                        present.catalog(),
                                                        /* old= */ now,
                                                        saved.catalog(),
                                                        /* now= */ old)
                                                .fit())
                                || (now.storage().keyspace().transactional()
                                        && old.storage().keyspace().transactional()));
    }

    /// Whether a SQL table has its present rows in this key-value table.
    boolean uses(String table) {
        return present.keyspaces().contains(table);
    }

    /// Whether the rows of this key-value table are to be restored.
    boolean restores(String table) {
        return saved.keyspaces().contains(table) && !keptTables.contains(table);
    }

    /// The key-value tables whose SQL tables the restore drops.
    Set<String> abandonedTables() {
        Set<String> names = present.keyspaces();
        names.removeAll(saved.keyspaces());
        return names;
    }

    /// A cleaner may have claimed the saved rows of a quorum table that no longer uses them.
    /// Nothing can stop its deletes there, so the table needs a new id. Returns whether it was
    /// dropped.
    boolean dropIfClaimable(TableEntry table) {
        if (table.policy().has(Trait.TRANSACTIONS) || !hasOtherStorage(table.name())) return false;
        live().drop(table);
        return true;
    }

    private boolean hasOtherStorage(String table) {
        return !storageIn(table, present).equals(storageIn(table, saved));
    }

    private static List<Integer> storageIn(String table, StoredCatalog stored) {
        return stored.catalog().tables().stream()
                .filter(found -> found.storage().keyspace().name().equals(table))
                .map(found -> found.storage().id())
                .toList();
    }

    boolean hasOtherDefinitions() {
        return !saved.includes(present);
    }

    /// The index entries in this key-value table that the cleaner writes anew once a restore has
    /// opened the database.
    Predicate<SavedRow> refilledIn(String table) {
        List<Bytes> prefixes =
                saved.catalog().tables().stream()
                        .filter(each -> each.storage().keyspace().name().equals(table))
                        .flatMap(each -> StoredCatalog.indexesToFill(each).stream())
                        .map(index -> StorageKeys.prefix(index.storageId()))
                        .toList();
        return row ->
                prefixes.stream()
                        .anyMatch(prefix -> CellLayout.sqlKey(row.routingKey()).startsWith(prefix));
    }

    boolean mayHaveRows() {
        return !present.catalog().tables().isEmpty() || live().hasLargeObjects();
    }

    /// Whether sessions may have written since it was checked.
    boolean wasOpen() {
        return present.stage() == StoredCatalog.Stage.OPEN;
    }

    /// Whether its rows are a state to which a user may want to return.
    boolean isConsistent() {
        return present.stage() != StoredCatalog.Stage.OVERWRITING;
    }

    void close() {
        live().close();
        present = live().read();
        if (keptTables.stream().anyMatch(this::hasOtherStorage))
            throw new BackupException(
                    "a non-transactional table of %s was just truncated or dropped; nothing was changed, so"
                            + " run the command again",
                    name);
        // A migration may have run since the checks.
        for (UnversionedRows rows : UnversionedRows.between(saved.catalog(), present.catalog()))
            if (keptTables.contains(rows.keyspace())) adopt(rows);
        // The rows that stay may have any value that a sequence has given out.
        if (!keptTables.isEmpty()) saved = saved.withFurtherCountersOf(present);
    }

    void reopen() {
        if (live != null) live.reopen();
    }

    /// Gives each bucket of an index its own shard, before the rows come.
    void splitBuckets(Progress progress) {
        try {
            BucketStarts.of(saved.catalog().tables())
                    .forEach((keyspace, keys) -> {
                        var _ =
                                new ManySplits(client, client.table(keyspace).id(), () -> {})
                                        .run(keys);
                    });
        } catch (CapstanException failure) {
            progress.notice(
                    "some buckets in "
                            + name
                            + " have no shard of their own yet, and VACUUM tries again: "
                            + failure.getMessage());
        }
    }

    /// `change` may only edit the options of a table.
    void publish(UnaryOperator<TableDefinition> change) {
        SqlCatalog catalog = saved.catalog();
        for (TableDefinition table : saved.catalog().tables())
            catalog = catalog.with(change.apply(table));
        live().publish(saved.with(catalog));
    }

    /// The name under which people know one of its key-value tables.
    String shownName(String table) {
        return StoredTableNames.of(KeyspaceNames.databaseOf(name).orElseThrow(), saved.catalog())
                .getOrDefault(table, table);
    }

    /// Counts the rows that the catalog before or after shows, whether or not they are stored.
    BiConsumer<SavedRow, SavedRow> counter(TablePolicy policy, RestoreChanges into) {
        Map<Integer, String> before = rowStorage(present);
        Map<Integer, String> after = rowStorage(saved);
        Predicate<SavedRow> exists =
                row ->
                        !row.isDeleted()
                                && (!TablePlan.hasCells(policy)
                                        || RowCells.marker(
                                                        Cells.decode(
                                                                row.values().getFirst().bytes()))
                                                != null);
        return (current, wanted) -> {
            int storageId = storageIdOf(wanted, policy);
            into.count(
                    before.getOrDefault(storageId, ""),
                    before.containsKey(storageId) && exists.test(current),
                    after.containsKey(storageId) && exists.test(wanted),
                    current.equals(wanted));
        };
    }

    /// The same for rows that a node has compared.
    ObjLongConsumer<RestoreTask.RowKind> counterOfKinds(RestoreChanges into) {
        Map<Integer, String> before = rowStorage(present);
        Map<Integer, String> after = rowStorage(saved);
        return (kind, rows) ->
                into.count(
                        before.getOrDefault(kind.storageId(), ""),
                        before.containsKey(kind.storageId()) && kind.existed(),
                        after.containsKey(kind.storageId()) && kind.isSaved(),
                        kind.isEqual(),
                        rows);
    }

    static int storageIdOf(SavedRow row, TablePolicy policy) {
        Bytes key =
                policy.keepsPrefixes()
                        ? CellLayout.sqlKey(row.routingKey())
                        : PartitionedKeys.original(policy.partitioning().key(row.routingKey()));
        return key.length() < Integer.BYTES ? 0 : key.intAt(0);
    }

    /// The names of the tables by their storage ids.
    private Map<Integer, String> rowStorage(StoredCatalog stored) {
        Map<Integer, String> names =
                new TreeMap<>(Map.of(LargeObject.STORAGE_ID, "the large objects of " + name));
        stored.catalog()
                .tables()
                .forEach(table ->
                        names.put(
                                table.storage().id(),
                                PartialCatalog.name(stored.catalog(), table) + " of " + name));
        return names;
    }

    List<String> droppedTables() {
        return tablesOnlyIn(present.catalog(), saved.catalog());
    }

    List<String> returningTables() {
        return tablesOnlyIn(saved.catalog(), present.catalog());
    }

    private static List<String> tablesOnlyIn(SqlCatalog one, SqlCatalog other) {
        return one.tables().stream()
                .filter(table -> other.entry(table.oid()).isEmpty())
                .map(table -> PartialCatalog.name(one, table))
                .toList();
    }

    SavedPlacement withLayout(String table, SavedPlacement placement) {
        return EarlierBackups.withLayout(saved.catalog(), table, placement);
    }

    private static boolean needsVersion16(TableDefinition table, SqlCatalog catalog) {
        return table.indexes().stream().anyMatch(IndexDefinition::tiesColumns)
                || !MergedColumns.tiedIn(table).isEmpty()
                || table.foreignKeys().stream()
                        .anyMatch(key ->
                                key.onDelete() != ForeignKey.Action.CASCADE
                                        && catalog.object(TableDefinition.class, key.parentOid())
                                                .filter(TableDefinition::hasCells)
                                                .isPresent());
    }
}
