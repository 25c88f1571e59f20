package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.CurrentRows;
import io.capstan.backup.cluster.RedisDatabase;
import io.capstan.backup.cluster.RestoredPartitions;
import io.capstan.backup.cluster.SavedSqlCatalog;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.cluster.TableWriter;
import io.capstan.backup.cluster.UndoHolds;
import io.capstan.backup.cluster.UndoPoint;
import io.capstan.backup.format.SavedPlacement;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.saga.wire.SagaRows;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.GatewayTables;
import io.capstan.core.version.ConflictRule;
import io.capstan.kernel.cell.RestoreMark;
import io.capstan.kernel.program.Deadline;
import io.capstan.kernel.program.LoadingMark;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.VersionCopy;
import io.capstan.sql.store.Keyspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Makes tables of a cluster equal to saved ones. It writes only differences and keeps no state, so
/// running it again continues an interrupted restore.
///
/// Invariants
/// 1. [#prepare] makes all checks and changes nothing.
/// 2. Without `replace`, an existing table may hold only rows that the backup holds too.
/// 3. A SQL database refuses all statements from before its first row changes until its catalog is
///    published, also if the restore is interrupted.
/// 4. Before it changes a row, each [Undo] is known; together they bring back all that it replaces.
public final class RestoreJob {

    private static final String CQL = "cql.*";

    /// How far a timestamp can be ahead of another node's clock, at the default `clock.max_error`.
    private static final Duration CLOCK_LEAD = Duration.ofMillis(750);

    private final CapstanClient client;
    private final BackupLocation target;
    private final RestoreOptions options;
    private final Progress progress;

    // All by their names in the cluster.
    private final Map<String, TableEntry> existing;
    private final Map<String, SavedTable> tables = new TreeMap<>(GatewayRestore.ORDER);
    private final Map<String, TablePlan> plans = new TreeMap<>();
    private final Map<String, DatabaseRestore> databases = new TreeMap<>();

    /// The state that each database of Redis had before its rows were checked, if any.
    private final Map<String, Bytes> checkedStates = new TreeMap<>();

    private final PlacementRestore placements;
    private final List<String> warnings = new ArrayList<>();
    private final List<String> keptTables = new ArrayList<>();
    private final RestoreChanges changes = new RestoreChanges();
    private final Set<String> created = new TreeSet<>();
    private long writtenRows;
    private boolean isIncomplete;
    private boolean givesUpUndo;
    private boolean savesAllForUndo;
    private boolean keepsEqualTable;

    /// Whether it has begun to change rows, or was cancelled.
    private final AtomicBoolean isDecided = new AtomicBoolean();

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
        new TreeMap<>(job.tables).forEach(job::addDatabase);
        if (options.replace() && options.nontransactional() != NontransactionalRows.REPLACE)
            job.keepNontransactionalRows();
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
        if (catalog.isTemporary() || catalog.isBeingCreated()) {
            warnings.add(saved.name() + " is left out: a restore was still creating or using it");
            tables.keySet().removeIf(other -> TableSelection.nameFor(other).equals(name));
            return;
        }
        databases.put(
                name,
                new DatabaseRestore(client, catalog, tables.keySet(), existing.containsKey(name)));
    }

    private Optional<DatabaseRestore> databaseOf(String table) {
        return Optional.ofNullable(databases.get(TableSelection.nameFor(table)));
    }

    private void keepNontransactionalRows() {
        for (DatabaseRestore database : databases.values())
            database.keep(options.nontransactional(), this::stays)
                    .forEach(name -> keptTables.add(database.shownName(name)));
        for (String name : List.copyOf(tables.keySet()))
            if (databaseOf(name).isEmpty() && !isOfCql(name) && stays(name)) {
                tables.remove(name);
                keptTables.add(name);
            }
        if (cqlStays()) {
            tables.keySet().removeIf(this::isOfCql);
            keptTables.add(CQL);
        }
    }

    private boolean stays(String name) {
        TableEntry table = existing.get(name);
        SavedTable saved = Objects.requireNonNull(tables.get(name));
        if (table == null
                || table.policy().has(Trait.TRANSACTIONS)
                || saved.omitsRows()
                || options.savedPolicy(saved).has(Trait.TRANSACTIONS)
                || TablePlan.obstacle(table, saved, options).isPresent()) return false;
        if (options.nontransactional() == NontransactionalRows.KEEP) return true;
        RowDifference difference = difference(name);
        boolean isEqual = !difference.hasOthers() && !difference.onlyLacksSome();
        keepsEqualTable |= isEqual;
        return isEqual || isNewer(name, difference);
    }

    /// A table that existed at the moment may lack rows because they were deleted before it. A
    /// later one, as in a new cluster or after an interrupted restore, has never had them.
    private boolean isNewer(String name, RowDifference difference) {
        return difference.hasOthers()
                || (difference.onlyLacksSome()
                        && client.systemTable()
                                .get(CatalogKeys.table(name))
                                .filter(row -> options.moment().isAfter(row.version()))
                                .isPresent());
    }

    /// Its tables must fit its schema, so all stay or none.
    private boolean cqlStays() {
        if (!GatewayRestore.hasCql(tables)
                || !existing.containsKey(RestoreMark.TABLE)
                || GatewayRestore.hasBegun(client)) return false;
        return existing.keySet().stream()
                .filter(name -> isOfCql(name) && !GatewayTables.isOwnName(name))
                .anyMatch(name ->
                        options.nontransactional() == NontransactionalRows.KEEP
                                || isNewer(name, difference(name)));
    }

    private boolean isOfCql(String name) {
        return groupOf(name).equals(CQL);
    }

    /// The name by which users select a present or saved table.
    private String groupOf(String name) {
        return TableSelection.nameFor(savedOrEmpty(name).withName(name).groupName());
    }

    private SavedTable savedOrEmpty(String name) {
        return Objects.requireNonNullElseGet(
                tables.get(name), () -> SavedTable.empty(name, policyOf(name)));
    }

    private RowDifference difference(String name) {
        var difference = new RowDifference(policyOf(name));
        compare("comparing", name, savedOrEmpty(name), difference);
        return difference;
    }

    private void removeTablesThatStay() {
        tables.keySet()
                .removeIf(name -> !databaseOf(name).map(db -> db.restores(name)).orElse(true));
    }

    private List<String> surplusTables() {
        return GatewayRestore.surplus(existing.values(), tables).stream()
                .filter(name -> !keptTables.contains(name))
                .toList();
    }

    private boolean isRedisInMemory(String name) {
        return Snapshot.omitsRows(Objects.requireNonNull(existing.get(name)));
    }

    private void discard(String name) {
        if (isRedisInMemory(name)) emptyRedisInMemory(name);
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
        TablePlan plan = TablePlan.of(table, saved, options, nodes);
        plans.put(name, plan);
        String shown = databaseOf(name).map(db -> db.shownName(name)).orElse(name);
        SavedPlacement placement =
                databaseOf(name)
                        .map(db -> db.withLayout(name, saved.placement()))
                        .orElse(saved.placement());
        if (table == null) {
            placements.planNew(name, shown, policyOf(name), placement);
            return;
        }
        if (!plan.policy().equals(table.policy()))
            warnings.add(
                    shown
                            + " cannot take the saved rows, and is created anew with the saved policy");

        if (plan.step() == TablePlan.Step.RECREATE)
            placements.planNew(name, shown, plan.policy(), placement);
        else placements.planExisting(table, shown, placement);
        if (options.replace()) return;
        if (GatewayRestore.hasKeysOfRedis(saved))
            redis(name).state().ifPresent(state -> checkedStates.put(name, state));
        requireNoOtherData(name, saved);
    }

    private TablePlan planOf(String name) {
        return Objects.requireNonNull(plans.get(name));
    }

    private void requireNoOtherData(String name, SavedTable saved) {
        DatabaseRestore database = databases.get(name);
        if (database != null && database.hasOtherDefinitions()) throw hasOtherData(name);
        var difference = new RowDifference(policyOf(name));
        compare(
                "checking",
                name,
                saved,
                (current, wanted) -> {
                    if (GatewayRestore.isLoadingMark(saved, current)) return;
                    difference.accept(current, wanted);
                    if (difference.hasOthers()) throw hasOtherData(name);
                });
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

    /// The tables without transactions that stay as they are, by the names that people know.
    public List<String> keptTables() {
        return keptTables;
    }

    /// Whether it leaves all tables out, or as they are although they differ.
    public boolean isEmpty() {
        return tables.isEmpty() && !keepsEqualTable;
    }

    /// What the backup cannot bring back.
    public List<String> warnings() {
        return Stream.concat(
                        databases.values().stream().flatMap(each -> each.warnings().stream()),
                        Stream.concat(placements.warnings().stream(), warnings.stream()))
                .toList();
    }

    /// What [#run] would change now. It reads all rows, and writes none.
    public RestoreChanges preview() {
        var expected = new RestoreChanges();
        tables.keySet().forEach(name -> count(name, expected));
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
        return run(Optional.empty(), _ -> {});
    }

    /// Creates the missing databases, still empty. [#run] does that too.
    public void createDatabases() {
        for (String name : databases.keySet())
            if (!existing.containsKey(name) && created.add(name)) create(name);
    }

    /// Tells `beforeChanges` how to get back what it is about to replace. What old versions will
    /// not have is first saved in `undoTarget`, which it opens only then; without one, that is
    /// lost.
    public long run(Optional<Supplier<BackupLocation>> undoTarget, Consumer<Undo> beforeChanges) {
        var backups = new UndoBackups(client, progress, beforeChanges);
        givesUpUndo = undoTarget.isEmpty();
        try {
            createDatabases();
            databases.forEach(this::close);
            if (options.replace()) prepareUndo(undoTarget, backups, beforeChanges);
            for (String name : tables.keySet()) if (mayBeDropped(name)) count(name, changes);
            countAbandoned(changes);
        } catch (CapstanException | BackupException e) {
            isIncomplete = true;
            databases.values().forEach(DatabaseRestore::reopen);
            isIncomplete = e instanceof CapstanException failure && failure.isUnknown();
            throw e;
        }
        if (isDecided.getAndSet(true))
            throw new BackupException("interrupted; nothing was changed");
        isIncomplete = true;
        databases.values().forEach(database -> database.live().beginOverwriting());
        createTables();
        tables.forEach(this::closeRedis);
        if (options.replace())
            surplusTables().forEach(name -> closeRedis(name, savedOrEmpty(name)));
        backups.addLastWrites();
        GatewayRestore.begin(client, tables);
        tables.keySet().forEach(name -> placements.addEntries(name, progress));
        tables.forEach(this::writeRows);
        awaitClocks();
        if (options.replace()) surplusTables().forEach(this::discard);
        GatewayRestore.finish(client, tables);
        databases.values().forEach(database -> database.publish(placements::withPresentPlacement));
        isIncomplete = false;
        if (options.replace()) shortenHolds();
        return writtenRows;
    }

    private void shortenHolds() {
        try {
            new UndoHolds(client).shorten(tables.keySet());
        } catch (CapstanException e) {
            progress.notice("old versions may stay for a day: " + e.getMessage());
        }
    }

    /// From another thread: opens the databases again, unless [#run] has begun to change them.
    /// Returns false if that is too late.
    public boolean cancel() {
        if (isDecided.getAndSet(true)) return false;
        databases.values().forEach(DatabaseRestore::reopen);
        return true;
    }

    /// Lets no undo depend on old versions.
    public void saveAllForUndo() {
        savesAllForUndo = true;
    }

    private void emptyRedisInMemory(String name) {
        if (givesUpUndo) redis(name).flush();
        progress.notice(
                name
                        + (givesUpUndo
                                ? " is emptied"
                                : " keeps its keys, which may not fit the restored data: no undo could bring back a database in memory. FLUSHDB or --no-undo empties it"));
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

    private void prepareUndo(
            Optional<Supplier<BackupLocation>> undoTarget,
            UndoBackups backups,
            Consumer<Undo> out) {
        Map<String, List<String>> groups =
                Stream.concat(tables.keySet().stream(), surplusTables().stream())
                        .filter(name ->
                                existing.containsKey(name)
                                        && databaseOf(name).map(db -> db.uses(name)).orElse(true))
                        .collect(
                                Collectors.groupingBy(
                                        this::groupOf, TreeMap::new, Collectors.toList()));
        // The restore that was interrupted has told how to undo it.
        groups.values().removeIf(names -> names.stream().anyMatch(this::isHalfRestored));
        // A copy takes the old versions when it ends.
        List<String> copied =
                undoTarget.isEmpty()
                        ? List.of()
                        : client.catalog(ReadOptions.DEFAULT).copies().stream()
                                .filter(TableCopy::isRunning)
                                .map(copy -> TableSelection.nameFor(copy.source()))
                                .toList();
        List<String> fromVersions = new ArrayList<>();
        List<String> fromBackup = new ArrayList<>();
        groups.forEach((group, names) ->
                (!savesAllForUndo
                                        && !copied.contains(group)
                                        && names.stream().allMatch(this::keepsVersions)
                                ? fromVersions
                                : fromBackup)
                        .add(group));
        if (!fromBackup.isEmpty()) undoTarget.ifPresent(its -> backups.save(fromBackup, its));
        Optional<UndoPoint> point = UndoPoint.take(client, fromVersions);
        if (undoTarget.isPresent()) point.ifPresent(new UndoHolds(client)::place);
        point.map(Undo.FromVersions::new).ifPresent(out);
        for (String group : groups.keySet())
            if (!databases.containsKey(group) && !group.equals(UndoBackups.REDIS))
                progress.notice(
                        group
                                + " stays open; what clients write to it during the restore may be lost, and is in no undo");
    }

    private boolean isHalfRestored(String name) {
        if (GatewayRestore.hasKeysOfRedis(savedOrEmpty(name)))
            return redis(name).state().filter(LoadingMark.VALUE::equals).isPresent();
        if (name.equals(RestoreMark.TABLE) && isOfCql(name)) return GatewayRestore.hasBegun(client);
        return !databaseOf(name).map(DatabaseRestore::isConsistent).orElse(true);
    }

    /// `table restore` takes no gateway.
    private boolean keepsVersions(String name) {
        return savedOrEmpty(name).gateway().isEmpty()
                && planOf(name).keepsVersions()
                && databaseOf(name).map(DatabaseRestore::canBeUndoneFromVersions).orElse(true);
    }

    /// The changes of such a table are counted beforehand, and those of others while they are
    /// written.
    private boolean mayBeDropped(String name) {
        return switch (planOf(name).step()) {
            case CREATE -> false;
            case OVERWRITE -> databaseOf(name).isPresent() && !planOf(name).keepsVersions();
            case RECREATE -> true;
        };
    }

    private void createTables() {
        Map<String, TableEntry> now = existingTables();
        for (String name : tables.keySet()) {
            TableEntry table = now.get(name);
            boolean isRecreated =
                    planOf(name).step() == TablePlan.Step.RECREATE
                            || (table != null
                                    && options.replace()
                                    && TablePlan.hasCells(table.policy()));
            if (table != null && isRecreated) client.dropTable(name);
            if (table == null
                    || isRecreated
                    || databaseOf(name).map(db -> db.dropIfClaimable(table)).orElse(false))
                create(name);
        }
        existing.putAll(existingTables());
        // A gateway's client may have created a table since the checks.
        tables.forEach((name, saved) -> {
            if (saved.gateway().isPresent())
                TablePlan.requireFit(Objects.requireNonNull(existing.get(name)), saved, options);
        });
    }

    private void create(String name) {
        placements.create(
                name,
                planOf(name).policy(),
                options.declared(Objects.requireNonNull(tables.get(name))));
    }

    /// Deadlines go first and come last, so that none runs its program on a half-restored
    /// partition. The row that opens a database of Redis comes with them.
    private void writeRows(String name, SavedTable saved) {
        if (saved.omitsRows()) {
            if (options.replace()) emptyRedisInMemory(name);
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
                        counter(name, policy, mayBeDropped(name) ? new RestoreChanges() : changes)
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
                if (!isRedisInMemory(name)) {
                    into.droppedTables.add(name);
                    count(name, into);
                }
        for (DatabaseRestore database : databases.values()) {
            into.droppedTables.addAll(database.droppedTables());
            into.returningTables.addAll(database.returningTables());
            for (String name : database.abandonedTables())
                if (existing.containsKey(name)) count(name, into);
        }
    }

    private void count(String name, RestoreChanges into) {
        TablePolicy before = policyOf(name);
        TablePolicy after = plans.containsKey(name) ? planOf(name).policy() : before;
        SavedTable saved = savedOrEmpty(name);
        // The rows of a table that does not fit cannot be compared: all go, and all saved ones
        // come.
        compare(
                "comparing",
                name,
                after.equals(before) ? saved : SavedTable.empty(name, before),
                counter(name, before, into));
        if (!after.equals(before))
            RowCursor.empty().compareWith(saved.read(target), counter(name, after, into));
    }

    private BiConsumer<SavedRow, SavedRow> counter(
            String table, TablePolicy policy, RestoreChanges into) {
        DatabaseRestore database = databaseOf(table).orElse(null);
        if (database != null) return database.counter(policy, into);
        return (current, wanted) ->
                into.count(
                        table, !current.isDeleted(), !wanted.isDeleted(), current.equals(wanted));
    }

    private TablePolicy policyOf(String name) {
        TableEntry table = existing.get(name);
        return table != null ? table.policy() : planOf(name).policy();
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
