package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.CurrentRows;
import io.capstan.backup.cluster.RedisDatabase;
import io.capstan.backup.cluster.RestoredPartitions;
import io.capstan.backup.cluster.SavedSqlCatalog;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.cluster.TableWriter;
import io.capstan.backup.cluster.UndoPoint;
import io.capstan.backup.format.SavedPlacement;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.saga.wire.SagaRows;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.GatewayTables;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.version.ConflictRule;
import io.capstan.kernel.program.Deadline;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.VersionCopy;
import io.capstan.sql.store.Keyspace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Makes tables of a cluster equal to saved ones. It writes only differences and keeps no state, so
/// running it again continues an interrupted restore.
///
/// Invariants
/// 1. [#prepare] makes all checks and changes nothing.
/// 2. Without `replace`, an existing table may hold only rows that the backup holds too.
/// 3. A SQL database refuses all statements from before its first row changes until its catalog is
///    published, also if the restore is interrupted.
public final class RestoreJob {
    /// The options that decide how rows are ordered and written.
    private static final List<String> FIXED_OPTIONS =
            List.of("partitioning", "replication", "conflict");

    /// How far a timestamp can be ahead of another node's clock, at the default `clock.max_error`.
    private static final Duration CLOCK_LEAD = Duration.ofMillis(750);

    private final CapstanClient client;
    private final BackupLocation target;
    private final RestoreOptions options;
    private final Progress progress;

    // All by their names in the cluster.
    private final Map<String, TableEntry> existing;
    private final Map<String, SavedTable> tables = new TreeMap<>(GatewayRestore.ORDER);
    private final Map<String, TablePolicy> policies = new TreeMap<>();
    private final Map<String, DatabaseRestore> databases = new TreeMap<>();

    /// The state that each database of Redis had before its rows were checked, if any.
    private final Map<String, Bytes> checkedStates = new TreeMap<>();

    private final PlacementRestore placements;
    private final RestoreChanges changes = new RestoreChanges();
    private long writtenRows;
    private boolean isIncomplete;

    private RestoreJob(
            CapstanClient client,
            BackupLocation target,
            RestoreOptions options,
            Progress progress) {
        this.client = client;
        this.target = target;
        this.options = options;
        this.progress = progress;
        existing = existingTables();
        placements = new PlacementRestore(client, options.skipPlacement());
    }

    public static RestoreJob prepare(
            CapstanClient client,
            BackupLocation target,
            List<SavedTable> tables,
            RestoreOptions options,
            Progress progress) {
        options.checkNames(tables);
        RestoreJob job = new RestoreJob(client, target, options, progress);
        int nodes = client.nodes().size();
        if (nodes == 0) throw new BackupException("the cluster is still being created; try again");
        for (SavedTable table : tables)
            if (!GatewayRestore.staysAsItIs(table)
                    && KeyspaceNames.draftedAtMicros(table.name()).isEmpty())
                job.tables.put(options.newName(table.name()), table);
        job.tables.forEach(job::addDatabase);
        job.removeTablesThatStay();
        job.tables.forEach((name, saved) -> job.check(name, saved, nodes));
        if (!options.replace())
            for (String name : job.surplusTables())
                if (!GatewayTables.isOwnName(name)) throw job.hasOtherData(name);
        return job;
    }

    private Map<String, TableEntry> existingTables() {
        Map<String, TableEntry> byName = new TreeMap<>();
        client.tables().forEach(table -> byName.put(table.name(), table));
        return byName;
    }

    private void addDatabase(String name, SavedTable saved) {
        if (!SavedSqlCatalog.isIn(name)) return;
        StoredCatalog catalog = SavedSqlCatalog.read(saved.read(target), name);
        databases.put(
                name,
                new DatabaseRestore(client, catalog, tables.keySet(), existing.containsKey(name)));
    }

    private Optional<DatabaseRestore> databaseOf(String table) {
        return Optional.ofNullable(databases.get(TableSelection.nameFor(table)));
    }

    private void removeTablesThatStay() {
        tables.keySet()
                .removeIf(name -> !databaseOf(name).map(db -> db.restores(name)).orElse(true));
    }

    private List<String> surplusTables() {
        return GatewayRestore.surplus(existing.values(), tables);
    }

    private boolean isRedisInMemory(String name) {
        return Snapshot.omitsRows(Objects.requireNonNull(existing.get(name)));
    }

    private void discard(String name) {
        if (isRedisInMemory(name)) redis(name).flush();
        else client.dropTable(name);
    }

    private void check(String name, SavedTable saved, int nodes) {
        int version = saved.needs().clusterVersion();
        if (version > 0 && Snapshot.clusterVersion(client) < version)
            throw new BackupException(
                    "%s needs cluster version %d; nothing was changed. Upgrade all nodes, then run: capstan upgrade finish",
                    saved.groupName(), version);
        GatewayRestore.requireWhole(saved, target);
        TableEntry table = existing.get(name);
        policies.put(name, table == null ? options.newPolicy(saved, nodes) : table.policy());
        String shown = databaseOf(name).map(db -> db.shownName(name)).orElse(name);
        SavedPlacement placement =
                databaseOf(name)
                        .map(db -> db.withLayout(name, saved.placement()))
                        .orElse(saved.placement());
        if (table == null) {
            placements.planNew(name, shown, policyOf(name), placement);
            return;
        }
        requireSameKind(table, saved);
        if (isCreatedAnew(table)) placements.planNew(name, shown, policyOf(name), placement);
        else placements.planExisting(table, shown, placement);
        if (options.replace()) return;
        if (GatewayRestore.hasKeysOfRedis(saved))
            redis(name).state().ifPresent(state -> checkedStates.put(name, state));
        requireNoOtherData(name, saved);
    }

    /// No write can take back a cell with a later timestamp.
    private boolean isCreatedAnew(TableEntry table) {
        return options.replace()
                && table.policy()
                        .quorum()
                        .filter(its -> its.conflict() == ConflictRule.CELLS)
                        .isPresent();
    }

    private static void requireSameKind(TableEntry table, SavedTable saved) {
        if (Snapshot.omitsRows(table) != saved.omitsRows() && saved.gateway().isPresent())
            throw new BackupException(
                    "table %s exists, and its option durability is not the saved one; drop it",
                    table.name());
        Map<String, String> actual = PolicyOptions.toOptions(table.policy());
        for (String option : FIXED_OPTIONS)
            if (!Objects.equals(actual.get(option), saved.options().get(option)))
                throw new BackupException(
                        "table %s exists, and its option %s is not the saved one; drop it, or"
                                + " restore under another name",
                        table.name(), option);
    }

    private void requireNoOtherData(String name, SavedTable saved) {
        DatabaseRestore database = databases.get(name);
        if (database != null && database.hasOtherDefinitions()) throw hasOtherData(name);
        compare(
                "checking",
                name,
                saved,
                (current, wanted) -> {
                    if (GatewayRestore.isLoadingMark(saved, current)) return;
                    if (!current.isDeleted()
                            && !valueBytes(wanted).containsAll(valueBytes(current)))
                        throw hasOtherData(name);
                });
    }

    /// Without expiries, which a value may have got anew from the table's ttl.
    private static List<Bytes> valueBytes(SavedRow row) {
        return row.values().stream().map(SavedRow.Value::bytes).toList();
    }

    private BackupException hasOtherData(String table) {
        String name = TableSelection.nameFor(table);
        if (Optional.ofNullable(existing.get(table)).flatMap(TableEntry::gateway).isPresent())
            return new BackupException(
                    "%s holds data that the backup lacks; nothing was changed. Discard that data with --replace, or restore in another cluster",
                    name);
        return new BackupException(
                "%s holds data that the backup lacks; nothing was changed. Discard that data with"
                        + " --replace, or use --rename %s=NEW",
                name, name);
    }

    /// For a backup of the past: its quorum tables are only a copy of the present, and writing that
    /// back would undo the writes since.
    public void keepQuorumTables() {
        databases.values().forEach(DatabaseRestore::keepQuorumTables);
        removeTablesThatStay();
    }

    /// What the backup cannot bring back.
    public List<String> warnings() {
        return Stream.concat(
                        databases.values().stream().flatMap(each -> each.warnings().stream()),
                        placements.warnings().stream())
                .toList();
    }

    /// What [#run] would change now. It reads all rows, and writes none.
    public RestoreChanges preview() {
        var expected = new RestoreChanges();
        tables.forEach((name, saved) -> compare("comparing", name, saved, counter(name, expected)));
        countAbandoned(expected);
        return expected;
    }

    /// What [#run] has changed.
    public RestoreChanges changes() {
        return changes;
    }

    /// Whether [#run] has begun to change something, and has not ended.
    public boolean isIncomplete() {
        return isIncomplete;
    }

    /// Returns how many rows it wrote or deleted.
    public long run() {
        return run(_ -> {});
    }

    /// Tells `beforeChanges` how to get back what it is about to replace, if that is possible.
    public long run(Consumer<UndoPoint> beforeChanges) {
        try {
            for (String name : databases.keySet()) if (!existing.containsKey(name)) create(name);
            databases.forEach(this::close);
            undoPoint().ifPresent(beforeChanges);
            countAbandoned(changes);
        } catch (CapstanException | BackupException e) {
            isIncomplete = true;
            databases.values().forEach(DatabaseRestore::reopen);
            isIncomplete = e instanceof CapstanException failure && failure.isUnknown();
            throw e;
        }
        isIncomplete = true;
        databases.values().forEach(database -> database.live().beginOverwriting());
        createTables();
        tables.forEach(this::closeRedis);
        GatewayRestore.begin(client, tables);
        tables.keySet().forEach(name -> placements.addEntries(name, progress));
        tables.forEach(this::writeRows);
        awaitClocks();
        if (options.replace()) surplusTables().forEach(this::discard);
        GatewayRestore.finish(client, tables);
        databases.values().forEach(database -> database.publish(placements::withPresentPlacement));
        isIncomplete = false;
        return writtenRows;
    }

    /// Where the last writer wins, a write just after the restore must not lose to a restored row.
    private void awaitClocks() {
        if (writtenRows > 0
                && tables.keySet().stream()
                        .flatMap(name -> policyOf(name).quorum().stream())
                        .anyMatch(policy -> policy.conflict() == ConflictRule.LWW))
            client.runtime().sleep(CLOCK_LEAD);
    }

    /// Sessions may have written since the database was checked, or even just created.
    private void close(String name, DatabaseRestore database) {
        progress.begin("closing " + name, "");
        boolean wasOpen = database.wasOpen();
        database.close();
        if (options.replace() || !wasOpen) return;
        if (database.hasOtherDefinitions()) throw hasOtherData(name);
        if (!database.mayHaveRows()) return;
        existing.putAll(existingTables());
        tables.forEach((table, saved) -> {
            if (TableSelection.nameFor(table).equals(name) && existing.containsKey(table))
                requireNoOtherData(table, saved);
        });
    }

    /// All are closed before the first row is written, so that none acknowledges a write meanwhile
    /// that the restore then deletes.
    private void closeRedis(String name, SavedTable saved) {
        if (!GatewayRestore.hasKeysOfRedis(saved)) return;
        if (options.replace()) redis(name).close();
        else if (!redis(name).closeIfUnchanged(Optional.ofNullable(checkedStates.get(name))))
            throw new BackupException(
                    "a client has written to %s since the restore began. Stop the clients, and discard their data with --replace",
                    name);
    }

    private RedisDatabase redis(String name) {
        return new RedisDatabase(client.table(name));
    }

    private Optional<UndoPoint> undoPoint() {
        if (!options.replace()) return Optional.empty();
        return UndoPoint.take(client, tables.keySet().stream().filter(this::canBeUndone).toList());
    }

    private boolean canBeUndone(String name) {
        TableEntry table = existing.get(name);
        return table != null
                && table.policy().has(Trait.TRANSACTIONS)
                && table.gateway().isEmpty()
                && TableSelection.nameFor(name).equals(name)
                && databaseOf(name).map(DatabaseRestore::isConsistent).orElse(true);
    }

    private void createTables() {
        Map<String, TableEntry> now = existingTables();
        for (String name : tables.keySet()) {
            TableEntry table = now.get(name);
            if (table != null && isCreatedAnew(table)) client.dropTable(name);
            if (table == null
                    || isCreatedAnew(table)
                    || databaseOf(name).map(db -> db.dropIfClaimable(table)).orElse(false))
                create(name);
        }
        existing.putAll(existingTables());
        // A gateway's client may have created a table since the checks.
        tables.forEach((name, saved) -> {
            if (saved.gateway().isPresent())
                requireSameKind(Objects.requireNonNull(existing.get(name)), saved);
        });
    }

    private void create(String name) {
        placements.create(
                name,
                Objects.requireNonNull(policies.get(name)),
                options.declared(Objects.requireNonNull(tables.get(name))));
    }

    /// Deadlines go first and come last, so that none runs its program on a half-restored
    /// partition. The row that opens a database of Redis comes with them.
    private void writeRows(String name, SavedTable saved) {
        if (saved.omitsRows()) {
            if (options.replace()) redis(name).flush();
            return;
        }
        TablePolicy policy = policyOf(name);
        boolean hasDeadlines = policy.keepsPrefixes() && policy.runsPrograms();
        Predicate<SavedRow> isDeadline = row -> hasDeadlines && Deadline.isKey(row.routingKey());
        Predicate<SavedRow> isLast = isDeadline.or(row -> GatewayRestore.opens(saved, row));
        if (hasDeadlines && options.replace())
            writeRows(name, SavedTable.empty(name, policy), isDeadline, (_, _) -> {});
        var partitions = new RestoredPartitions(client, client.table(name));
        boolean lacksLast =
                writeRows(
                        name,
                        saved,
                        isLast.negate(),
                        counter(name, changes)
                                .andThen((_, row) -> partitions.add(row.routingKey())));
        partitions.beginEpochs();
        if (lacksLast) writeRows(name, saved, isLast, (_, _) -> {});
    }

    /// Returns whether it has left out a row that differs.
    private boolean writeRows(
            String name,
            SavedTable saved,
            Predicate<SavedRow> which,
            BiConsumer<SavedRow, SavedRow> counter) {
        var database = databaseOf(name).map(DatabaseRestore::live);
        TableWriter writer = new TableWriter(client, client.table(name), database);
        boolean[] leftOut = {false};
        compare(
                "restoring",
                name,
                saved,
                counter.andThen((current, wanted) -> {
                    if (current.equals(wanted)) return;
                    if (!which.test(wanted)) {
                        leftOut[0] = true;
                        return;
                    }
                    progress.throttle();
                    writer.replace(current, wanted);
                    writtenRows++;
                }));
        writer.flush();
        return leftOut[0];
    }

    private void countAbandoned(RestoreChanges into) {
        if (options.replace())
            for (String name : surplusTables())
                if (!isRedisInMemory(name)) into.droppedTables.add(name);
        for (DatabaseRestore database : databases.values()) {
            into.droppedTables.addAll(database.droppedTables());
            into.returningTables.addAll(database.returningTables());
            for (String name : database.abandonedTables()) {
                if (!existing.containsKey(name)) continue;
                compare(
                        "comparing",
                        name,
                        SavedTable.empty(name, policyOf(name)),
                        counter(name, into));
            }
        }
    }

    private BiConsumer<SavedRow, SavedRow> counter(String table, RestoreChanges into) {
        DatabaseRestore database = databaseOf(table).orElse(null);
        if (database != null) return database.counter(policyOf(table), into);
        return (current, wanted) ->
                into.count(!current.isDeleted(), !wanted.isDeleted(), current.equals(wanted));
    }

    private TablePolicy policyOf(String name) {
        TableEntry table = existing.get(name);
        return table != null ? table.policy() : Objects.requireNonNull(policies.get(name));
    }

    /// Leaves out the SQL engine's own rows. Removes the leases of sagas, so that none runs on.
    private void compare(
            String step, String name, SavedTable saved, BiConsumer<SavedRow, SavedRow> action) {
        progress.begin(step + " " + name, saved.rows(), "rows");
        boolean isSql = databaseOf(name).isPresent();
        boolean hasCells = Keyspace.of(name, policyOf(name)).hasCells();
        RowCursor current =
                existing.containsKey(name)
                        ? new CurrentRows(client, client.table(name)).read()
                        : RowCursor.empty();
        current.compareWith(
                saved.read(target),
                (before, wanted) -> {
                    if (!wanted.isDeleted()) progress.advance();
                    Bytes key = saved.partitioning().key(wanted.routingKey());
                    if (GatewayRestore.staysAsItIs(saved, key)) return;
                    if (SagaRows.isLease(name, key)) {
                        if (!before.isDeleted())
                            action.accept(before, new SavedRow(wanted.routingKey(), List.of()));
                    } else if (!isSql
                            || !isEnginesOwn(hasCells ? CellLayout.sqlKey(key) : key, wanted))
                        action.accept(before, wanted);
                });
    }

    /// An earlier release saves the copies of version rows like any other row.
    private static boolean isEnginesOwn(Bytes key, SavedRow saved) {
        return key.startsWith(StoredCatalog.PREFIX)
                || saved.values().stream()
                        .anyMatch(value -> VersionCopy.isCopy(key, value.bytes()));
    }
}
