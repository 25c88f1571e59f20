package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.ClosableTable;
import io.capstan.backup.cluster.RestoredPartitions;
import io.capstan.backup.cluster.SavedSqlCatalog;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.cluster.TableWriter;
import io.capstan.backup.cluster.UndoHolds;
import io.capstan.backup.format.SavedPlacement;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.ReadOptions;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.Feature;
import io.capstan.core.policy.GatewayTables;
import io.capstan.core.version.ConflictRule;
import io.capstan.kernel.program.Deadline;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.schema.compat.PublicKeyValueTables;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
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

    /// How far a timestamp can be ahead of another node's clock, at the default `clock.max_error`.
    private static final Duration CLOCK_LEAD = Duration.ofMillis(750);

    private final CapstanClient client;
    private final BackupLocation target;
    private final RestoreOptions options;
    private final Progress progress;

    private final RestoreScope scope;
    private final KeptTables kept;

    /// The states that each [ClosableTable] had before its rows were checked, or with `replace`
    /// before it was closed.
    private final Map<String, Map<Bytes, Optional<Bytes>>> checkedStates = new TreeMap<>();

    private final PlacementRestore placements;
    private final List<String> warnings = new ArrayList<>();

    private final RestoreChanges changes = new RestoreChanges();
    private final Set<String> created = new TreeSet<>();
    private final AtomicLong writtenRows = new AtomicLong();
    private Optional<CommandThreads> threads = Optional.empty();
    private Optional<SharedRestore> shared = Optional.empty();
    private boolean isIncomplete;
    private boolean givesUpUndo;
    private boolean savesAllForUndo;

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
        scope = new RestoreScope(client, target, progress, existingTables());
        kept = new KeptTables(client, scope, options);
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
        int nodes = client.catalog(ReadOptions.DEFAULT).nodesTakingReplicas();
        if (nodes == 0) throw new BackupException("the cluster is still being created; try again");
        for (SavedTable table : tables)
            if (!GatewayRestore.staysAsItIs(table)
                    && KeyspaceNames.draftedAtMicros(table.name()).isEmpty())
                job.scope.tables.put(options.newName(table.name()), table);
        new TreeMap<>(job.scope.tables).forEach(job::addDatabase);
        if (options.replace() && options.nontransactional() != NontransactionalRows.REPLACE)
            job.kept.choose();
        job.removeTablesThatStay();
        job.scope.tables.forEach((name, saved) -> job.check(name, saved, nodes));
        if (!options.replace())
            for (String name : job.surplusTables())
                if (!GatewayTables.isOwnName(name)) throw job.hasOtherData(name);
        job.warnOfDrops();
        return job;
    }

    private void warnOfDrops() {
        List<String> surplus = surplusTables();
        for (GatewayKind kind : GatewayKind.values())
            kind.description()
                    .warningOfDrop(surplus.stream().filter(kind.description()::claims).toList())
                    .ifPresent(warnings::add);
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
            scope.tables.keySet().removeIf(other -> TableSelection.nameFor(other).equals(name));
            return;
        }
        // An empty database of an earlier release must not get this cluster's default.
        if (catalog.isInitial()
                && saved.needs().clusterVersion() < Feature.KEY_VALUE_SCHEMA.since())
            catalog = catalog.withEntries(List.of(PublicKeyValueTables.setting(true)));
        scope.databases.put(
                name,
                new DatabaseRestore(
                        client, catalog, scope.tables.keySet(), scope.existing.containsKey(name)));
    }

    private void removeTablesThatStay() {
        scope.tables
                .keySet()
                .removeIf(
                        name -> !scope.databaseOf(name).map(db -> db.restores(name)).orElse(true));
    }

    private List<String> surplusTables() {
        return GatewayRestore.surplus(scope.existing.values(), scope.tables).stream()
                .filter(name -> !kept.names().contains(name))
                .toList();
    }

    private boolean isRedisInMemory(String name) {
        return Snapshot.omitsRows(Objects.requireNonNull(scope.existing.get(name)));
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
        TableEntry table = scope.existing.get(name);
        TablePlan plan = TablePlan.of(table, saved, options, nodes);
        // Nodes keep a definition as long as its storage has the same id.
        if (table != null
                && options.replace()
                && new DynamoDefinitions(client, scope).changeFor(name))
            plan = new TablePlan(TablePlan.Step.RECREATE, plan.policy());
        scope.plans.put(name, plan);
        String shown = scope.databaseOf(name).map(db -> db.shownName(name)).orElse(name);
        SavedPlacement placement =
                scope.databaseOf(name)
                        .map(db -> db.withLayout(name, saved.placement()))
                        .orElse(saved.placement());
        if (table == null) {
            placements.planNew(name, shown, scope.policyOf(name), placement);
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
        if (GatewayRestore.isClosable(saved))
            checkedStates.put(name, scope.closable(name).states());
        requireNoOtherData(name, saved);
    }

    private void requireNoOtherData(String name, SavedTable saved) {
        DatabaseRestore database = scope.databases.get(name);
        if (database != null && database.hasOtherDefinitions()) throw hasOtherData(name);
        lookForOtherData(
                name,
                saved,
                () -> {
                    throw hasOtherData(name);
                });
    }

    private boolean holdsOtherData(String name, SavedTable saved) {
        var isFound = new AtomicBoolean();
        lookForOtherData(name, saved, () -> isFound.set(true));
        return isFound.get();
    }

    private void lookForOtherData(String name, SavedTable saved, Runnable onOtherData) {
        var difference = new RowDifference(scope.policyOf(name));
        Predicate<SavedRow> isRefilled =
                scope.databaseOf(name).map(its -> its.refilledIn(name)).orElse(_ -> false);
        scope.compare(
                "checking",
                name,
                saved,
                (current, wanted) -> {
                    if (GatewayRestore.isLoadingMark(saved, current) || isRefilled.test(current))
                        return;
                    difference.accept(current, wanted);
                    if (difference.hasOthers()) onOtherData.run();
                });
    }

    private BackupException hasOtherData(String table) {
        String name = TableSelection.nameFor(table);
        if (Optional.ofNullable(scope.existing.get(table)).flatMap(TableEntry::gateway).isPresent())
            return new BackupException(
                    "%s holds data that the backup lacks; nothing was changed. Discard that data with --replace, or restore in another cluster",
                    name);
        return new BackupException(
                "%s holds data that the backup lacks; nothing was changed. Discard that data with"
                        + " --replace, or use --rename %s=NEW",
                name, name);
    }

    /// The tables without isolation that stay as they are, by the names that people know.
    public List<String> keptTables() {
        return kept.names();
    }

    /// Whether it leaves all tables out, or as they are although they differ.
    public boolean isEmpty() {
        return scope.tables.isEmpty() && !kept.hasEqualTable();
    }

    /// What the backup cannot bring back.
    public List<String> warnings() {
        return Stream.concat(
                        scope.databases.values().stream().flatMap(each -> each.warnings().stream()),
                        Stream.concat(placements.warnings().stream(), warnings.stream()))
                .toList();
    }

    /// What [#run] would change now. It reads all rows, and writes none.
    public RestoreChanges preview() {
        var expected = new RestoreChanges();
        scope.tables.keySet().forEach(name -> count(name, expected));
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

    /// Also true once it is complete.
    public boolean mayHaveChangedRows() {
        return isIncomplete || writtenRows.get() > 0;
    }

    /// Returns how many rows it wrote or deleted.
    public long run() {
        return run(Optional.empty(), _ -> {});
    }

    /// Creates the missing databases, still empty. [#run] does that too.
    public void createDatabases() {
        for (String name : scope.databases.keySet())
            if (!scope.existing.containsKey(name) && created.add(name)) create(name);
    }

    /// Tells `beforeChanges` how to get back what it is about to replace. What old versions will
    /// not have is first saved in `undoTarget`, which it opens only then; without one, that is
    /// lost.
    public long run(Optional<Supplier<BackupLocation>> undoTarget, Consumer<Undo> beforeChanges) {
        var backups = new UndoBackups(client, progress, beforeChanges);
        givesUpUndo = undoTarget.isEmpty();
        try {
            createDatabases();
            scope.databases.forEach(this::close);
            if (options.replace())
                new UndoPlan(client, scope, surplusTables(), savesAllForUndo, progress)
                        .prepare(undoTarget, backups, beforeChanges);
            for (String name : scope.tables.keySet()) if (mayBeDropped(name)) count(name, changes);
            countAbandoned(changes);
        } catch (CapstanException | BackupException e) {
            isIncomplete = true;
            scope.databases.values().forEach(DatabaseRestore::reopen);
            isIncomplete = e instanceof CapstanException failure && failure.isUnknown();
            throw e;
        }
        if (isDecided.getAndSet(true))
            throw new BackupException("interrupted; nothing was changed");
        isIncomplete = true;
        scope.databases.values().forEach(database -> database.live().beginOverwriting());
        createTables();
        if (options.replace()) closeTables(backups);
        else closeUnchangedTables();
        GatewayRestore.begin(client, scope.tables);
        scope.tables.keySet().forEach(name -> placements.addEntries(name, progress));
        scope.databases.values().forEach(database -> database.splitBuckets(progress));
        scope.tables.forEach((name, saved) -> {
            if (scope.planOf(name).step() != TablePlan.Step.OVERWRITE)
                new RestoreSplits(client, target, progress).split(name, saved);
        });
        List<Runnable> openings = new ArrayList<>();
        scope.tables.forEach((name, saved) -> writeTable(name, saved, openings));
        openings.forEach(Runnable::run);
        shared.ifPresent(SharedRestore::awaitLateBlocks);
        awaitClocks();
        if (options.replace()) surplusTables().forEach(this::discard);
        GatewayRestore.finish(client, scope.tables);
        scope.databases
                .values()
                .forEach(database -> database.publish(placements::withPresentPlacement));
        isIncomplete = false;
        if (options.replace()) shortenHolds();
        return writtenRows.get();
    }

    private void shortenHolds() {
        try {
            new UndoHolds(client).shorten(scope.tables.keySet());
        } catch (CapstanException e) {
            progress.notice("old versions may stay for a day: " + e.getMessage());
        }
    }

    /// From another thread: opens the databases again, unless [#run] has begun to change them.
    /// Returns false if that is too late.
    public boolean cancel() {
        if (isDecided.getAndSet(true)) return false;
        scope.databases.values().forEach(DatabaseRestore::reopen);
        return true;
    }

    /// Lets it write several ranges of a table at once, and so keep several shards busy.
    public void useThreads(CommandThreads given) {
        threads = Optional.of(given);
    }

    /// Lets the nodes restore large tables, as far as they can read the same files.
    public void useNodes(RestoreNodes nodes, Executor executor) {
        shared = Optional.of(new SharedRestore(client, target, progress, nodes, executor));
    }

    /// Lets no undo depend on old versions.
    public void saveAllForUndo() {
        savesAllForUndo = true;
    }

    private void emptyRedisInMemory(String name) {
        if (givesUpUndo) scope.closable(name).flush();
        progress.notice(
                name
                        + (givesUpUndo
                                ? " is emptied"
                                : " keeps its keys, which may not fit the restored data: no undo could bring back a database in memory. FLUSHDB or --no-undo empties it"));
    }

    /// Where the last writer wins, a write just after the restore must not lose to a restored row.
    private void awaitClocks() {
        if (writtenRows.get() > 0
                && scope.tables.keySet().stream()
                        .flatMap(name -> scope.policyOf(name).quorum().stream())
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
        scope.existing.putAll(existingTables());
        scope.tables.forEach((table, saved) -> {
            if (TableSelection.nameFor(table).equals(name) && scope.existing.containsKey(table))
                requireNoOtherData(table, saved);
        });
    }

    /// All are closed before the first row is written, so that none acknowledges a write meanwhile
    /// that the restore then deletes. A gateway's own tables come first: from then on, its clients
    /// create no table.
    private void closeTables(UndoBackups backups) {
        for (boolean areOwn : List.of(true, false)) {
            for (String name :
                    closable(
                            Stream.concat(
                                    scope.tables.keySet().stream(), surplusTables().stream())))
                if (GatewayTables.isOwnName(name) == areOwn)
                    checkedStates.put(name, backups.close(scope.closable(name)));
            if (areOwn) scope.existing.putAll(existingTables());
        }
        backups.addLastWrites();
    }

    private List<String> closable(Stream<String> names) {
        return names.filter(name -> GatewayRestore.isClosable(scope.savedOrEmpty(name)))
                .sorted(GatewayRestore.ORDER.reversed())
                .toList();
    }

    /// If a client has written since the checks, all open again.
    private void closeUnchangedTables() {
        List<Runnable> reopenings = new ArrayList<>();
        for (String name : closable(scope.tables.keySet().stream()))
            if (!closeIfUnchanged(name, reopenings)) {
                reopenings.reversed().forEach(Runnable::run);
                throw new BackupException(
                        "a client has written to %s since the restore began. Stop the clients, and discard their data with --replace",
                        name);
            }
    }

    private boolean closeIfUnchanged(String name, List<Runnable> reopenings) {
        ClosableTable table = scope.closable(name);
        for (Bytes key : table.states().keySet()) {
            Optional<Bytes> state =
                    checkedStates.getOrDefault(name, Map.of()).getOrDefault(key, Optional.empty());
            if (!table.closeIfUnchanged(key, state)) return false;
            reopenings.add(() -> table.reopen(key, state));
        }
        // A gateway's own table has no row that counts its changes.
        return !GatewayTables.isOwnName(name) || !holdsOtherData(name, scope.savedOrEmpty(name));
    }

    /// The changes of such a table are counted beforehand, and those of others while they are
    /// written.
    private boolean mayBeDropped(String name) {
        return switch (scope.planOf(name).step()) {
            case CREATE -> false;
            case OVERWRITE ->
                    scope.databaseOf(name).isPresent() && !scope.planOf(name).keepsVersions();
            case RECREATE -> true;
        };
    }

    private void createTables() {
        Map<String, TableEntry> now = existingTables();
        for (String name : scope.tables.keySet()) {
            TableEntry table = now.get(name);
            boolean isRecreated =
                    scope.planOf(name).step() == TablePlan.Step.RECREATE
                            || (table != null
                                    && options.replace()
                                    && TablePlan.hasCells(table.policy()));
            if (table != null && isRecreated) {
                new DynamoDefinitions(client, scope).withdraw(name);
                client.dropTable(name);
            }
            if (table == null
                    || isRecreated
                    || scope.databaseOf(name).map(db -> db.dropIfClaimable(table)).orElse(false))
                create(name);
        }
        scope.existing.putAll(existingTables());
        // A gateway's client may have created a table since the checks.
        scope.tables.forEach((name, saved) -> {
            if (saved.gateway().isPresent())
                TablePlan.requireFit(
                        Objects.requireNonNull(scope.existing.get(name)), saved, options);
        });
    }

    private void create(String name) {
        placements.create(
                name,
                scope.planOf(name).policy(),
                options.declared(Objects.requireNonNull(scope.tables.get(name))));
    }

    /// Deadlines go first and come last, so that none runs its program on a half-restored
    /// partition. The row that opens a [ClosableTable] comes with them, once all tables have their
    /// rows and epochs: to repeat an interrupted restore would delete what an open one has
    /// acknowledged.
    private void writeTable(String name, SavedTable saved, List<Runnable> openings) {
        if (saved.omitsRows()) {
            if (options.replace()) emptyRedisInMemory(name);
            return;
        }
        TablePolicy policy = scope.policyOf(name);
        boolean hasDeadlines = policy.keepsPrefixes() && policy.runsPrograms();
        Predicate<SavedRow> isDeadline = row -> hasDeadlines && Deadline.isKey(row.routingKey());
        Predicate<SavedRow> isLast = isDeadline.or(row -> GatewayRestore.opens(saved, row));
        if (hasDeadlines && options.replace())
            writeRows(name, divide(name, SavedTable.empty(name, policy)), isDeadline, (_, _) -> {});
        Table table = client.table(name);
        var partitions = new RestoredPartitions(client, table);
        RestoreChanges into = mayBeDropped(name) ? new RestoreChanges() : changes;
        List<SavedSlice> slices =
                shared.filter(its -> its.suits(table.entry(), saved))
                        .map(its -> writeAtNodes(its, table.entry(), saved, into))
                        .orElseGet(() -> divide(name, saved));
        boolean lacksLast =
                writeRows(
                        name,
                        slices,
                        isLast.negate(),
                        counter(name, policy, into).andThen((_, row) -> partitions.add(row)));
        partitions
                .beginEpochs(checkedStates.getOrDefault(name, Map.of()))
                .ifPresent(progress::notice);
        if (!lacksLast) return;
        Runnable writeLast = () -> writeRows(name, divide(name, saved), isLast, (_, _) -> {});
        if (GatewayRestore.isClosable(saved)) openings.add(writeLast);
        else writeLast.run();
    }

    /// Returns the slices that are left.
    private List<SavedSlice> writeAtNodes(
            SharedRestore nodes, TableEntry table, SavedTable saved, RestoreChanges into) {
        String name = table.name();
        Optional<DatabaseRestore> database = scope.databaseOf(name);
        ObjLongConsumer<RestoreTask.RowKind> counter =
                database.isPresent()
                        ? database.get().counterOfKinds(into)
                        : (kind, rows) ->
                                into.count(
                                        name, kind.existed(), kind.isSaved(), kind.isEqual(), rows);
        if (database.isEmpty() && scope.planOf(name).step() == TablePlan.Step.OVERWRITE)
            nodes.awaitEarlierBlocks(table);
        progress.begin("restoring " + name + " at the nodes", saved.rows(), "rows");
        List<SavedSlice> left =
                nodes.write(
                        table,
                        saved,
                        database.map(DatabaseRestore::live),
                        (kind, rows) -> {
                            counter.accept(kind, rows);
                            if (!kind.isEqual()) writtenRows.addAndGet(rows);
                        });
        progress.rename("restoring " + name);
        return left;
    }

    /// Begins the step that writes the slices.
    private List<SavedSlice> divide(String name, SavedTable saved) {
        progress.begin("restoring " + name, saved.rows(), "rows");
        // The rows of a gateway's table keep their order, since its clients may see some early.
        int most = saved.gateway().isEmpty() ? slicesAtOnce(saved) : 1;
        return SavedSlice.divide(saved, most, target);
    }

    /// Each slice keeps a file of each layer in memory.
    private int slicesAtOnce(SavedTable saved) {
        return threads.map(given -> given.partsAtOnce(saved.layers().size())).orElse(1);
    }

    /// Returns whether it has left out a row that differs.
    private boolean writeRows(
            String name,
            List<SavedSlice> slices,
            Predicate<SavedRow> which,
            BiConsumer<SavedRow, SavedRow> counter) {
        var database = scope.databaseOf(name).map(DatabaseRestore::live);
        Optional<ParallelWork> parallel =
                threads.map(executor -> new ParallelWork(executor, client.runtime()));
        var leftOut = new AtomicBoolean();
        Consumer<SavedSlice> write =
                slice -> {
                    TableWriter writer = new TableWriter(client, client.table(name), database);
                    scope.compare(
                            name,
                            slice,
                            (current, wanted) -> {
                                parallel.ifPresent(ParallelWork::requireNoFailure);
                                synchronized (changes) {
                                    counter.accept(current, wanted);
                                }
                                if (current.equals(wanted)) return;
                                if (!which.test(wanted)) {
                                    leftOut.set(true);
                                    return;
                                }
                                progress.throttle();
                                writer.replace(current, wanted);
                                writtenRows.incrementAndGet();
                            });
                    writer.flush();
                };
        if (slices.size() > 1 && parallel.isPresent())
            parallel.get().run(slices, slicesAtOnce(slices.getFirst().table()), write);
        else slices.forEach(write);
        return leftOut.get();
    }

    private void countAbandoned(RestoreChanges into) {
        if (options.replace())
            for (String name : surplusTables())
                if (!isRedisInMemory(name)) {
                    into.droppedTables.add(name);
                    count(name, into);
                }
        for (DatabaseRestore database : scope.databases.values()) {
            into.droppedTables.addAll(database.droppedTables());
            into.returningTables.addAll(database.returningTables());
            for (String name : database.abandonedTables())
                if (scope.existing.containsKey(name)) count(name, into);
        }
    }

    private void count(String name, RestoreChanges into) {
        TablePolicy before = scope.policyOf(name);
        TablePolicy after = scope.plans.containsKey(name) ? scope.planOf(name).policy() : before;
        SavedTable saved = scope.savedOrEmpty(name);
        // The rows of a table that does not fit cannot be compared: all go, and all saved ones
        // come.
        scope.compare(
                "comparing",
                name,
                after.equals(before) ? saved : SavedTable.empty(name, before),
                counter(name, before, into));
        if (!after.equals(before))
            RowCursor.empty().compareWith(saved.read(target), counter(name, after, into));
    }

    private BiConsumer<SavedRow, SavedRow> counter(
            String table, TablePolicy policy, RestoreChanges into) {
        DatabaseRestore database = scope.databaseOf(table).orElse(null);
        if (database != null) return database.counter(policy, into);
        return (current, wanted) ->
                into.count(
                        table, !current.isDeleted(), !wanted.isDeleted(), current.equals(wanted));
    }
}
