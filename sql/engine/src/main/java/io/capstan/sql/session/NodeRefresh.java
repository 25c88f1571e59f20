package io.capstan.sql.session;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.locality.JournalName;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.TemporaryDatabase;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvOwners;
import io.capstan.sql.table.transaction.CatalogCache;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.LocalSequences;
import io.capstan.sql.table.transaction.NodeCaches;
import io.capstan.sql.table.transaction.SequenceBlocks;
import io.capstan.sql.table.transaction.StoredRoles;
import io.capstan.sql.table.transaction.StoredSettings;
import io.capstan.sql.table.transaction.TableSwitch;
import io.capstan.sql.tentative.HeldCounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/// Keeps a node ready to be cut off: it has each database's catalog and settings, and values of the
/// sequences. It also ends the fences of conversions whose nodes have died, and drops abandoned
/// temporary databases.
public final class NodeRefresh {
    /// How often a node calls [#runRound].
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    /// Every so many rounds list the databases, and visit also those that had no table that works
    /// alone.
    private static final int ROUNDS_PER_LISTING = 10;

    /// A database in one keyspace has no such table. So many of those are visited after a listing,
    /// each in turn, so that an idle node's reads do not grow with their number.
    private static final int PLAIN_DATABASES_PER_LISTING = 8;

    private final KvDatabase store;
    private final SequenceBlocks blocks;
    private final StoredRoles roles;
    private final SettingsCopies settings;
    private final CatalogCache catalogs;
    private final HeldCounts heldCounts;
    private final Function<String, Database> databases;
    private List<Keyspace> keyspaces = List.of();
    private NavigableSet<String> names = new TreeSet<>();
    private final Set<String> withSeveralKeyspaces = new TreeSet<>();
    private final Set<String> withoutJournals = new TreeSet<>();
    private final Set<String> refusedJournals = new TreeSet<>();
    private Consumer<String> log = _ -> {};
    private int roundsUntilListing;
    private String lastInTurn = "";

    /// The owners of bounded counters at the last listing, by keyspace.
    private Map<String, KvOwners.Members> owners = new TreeMap<>();

    private boolean hasWorkForCleaner;

    NodeRefresh(
            KvDatabase store,
            SequenceBlocks blocks,
            StoredRoles roles,
            SettingsCopies settings,
            CatalogCache catalogs,
            HeldCounts heldCounts,
            Function<String, Database> databases) {
        this.heldCounts = heldCounts;
        this.catalogs = catalogs;
        this.roles = roles;
        this.settings = settings;
        this.store = store;
        this.blocks = blocks;
        this.databases = databases;
    }

    /// `lines` gets what no later round will mend by itself.
    public void logTo(Consumer<String> lines) {
        log = lines;
    }

    /// For one thread. What fails is left to a later round.
    public void runRound() {
        blocks.caches().dueRenewals(databases).forEach(NodeRefresh::attempt);
        attempt(() ->
                store.conversions()
                        .stalledFences()
                        .forEach(keyspace -> attempt(() -> endFence(keyspace))));
        boolean lists = --roundsUntilListing <= 0;
        if (lists) attempt(this::listDatabases);
        Set<String> due = lists ? chooseDue() : new TreeSet<>();
        Set<String> visited = new TreeSet<>(due);
        catalogs.workingAlone().stream().filter(names::contains).forEach(visited::add);
        for (String name : visited) attempt(() -> visit(databases.apply(name), due.contains(name)));
        if (lists) attempt(this::lookForUntendedTables);
        if (lists)
            for (String name : names.tailSet(TemporaryDatabase.NAME_PREFIX)) {
                if (!name.startsWith(TemporaryDatabase.NAME_PREFIX)) break;
                attempt(() -> dropIfExpired(name));
            }
        if (lists && !names.isEmpty())
            attempt(() -> refreshRoles(databases.apply(names.getFirst())));
    }

    private void visit(Database database, boolean withSettings) {
        if (withSeveralKeyspaces.contains(database.name()) || catalogs.hasRoomFor(database.name()))
            database.refreshCatalog(Consistency.EVENTUAL);
        if (withSettings) settings.refresh(new StoredSettings(database.name()), store);
        blocks.refill(database);
        if (!withSettings || database.name().startsWith(TemporaryDatabase.NAME_PREFIX)) return;
        heldCounts.refresh(database, Consistency.EVENTUAL);
        giveJournals(database);
    }

    /// A restored or copied database has its `on_partition`, but no journals. One that is giving
    /// the setting up looks the same for a moment, so it must be found twice.
    private void giveJournals(Database database) {
        String name = database.name();
        boolean lacksThem =
                OnPartition.hasSides(database.cachedCatalog())
                        && keyspaces.stream()
                                .flatMap(each -> JournalName.of(each.name()).stream())
                                .noneMatch(journal -> journal.database().equals(name));
        if (!lacksThem) {
            withoutJournals.remove(name);
            refusedJournals.remove(name);
        } else if (!withoutJournals.add(name)
                && OnPartition.hasSides(database.newestCatalogOf(name))) createJournals(name);
    }

    private void createJournals(String name) {
        try {
            store.sides().createJournals(name);
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.UNSUPPORTED) throw failure;
            if (refusedJournals.add(name))
                log.accept(OnPartition.lacksSides(name) + ": " + failure.getMessage());
        }
    }

    private Set<String> chooseDue() {
        Set<String> due = new TreeSet<>(withSeveralKeyspaces);
        for (int i = 0; i < Math.min(names.size(), PLAIN_DATABASES_PER_LISTING); i++) {
            String next = names.higher(lastInTurn);
            lastInTurn = next == null ? names.first() : next;
            due.add(lastInTurn);
        }
        return due;
    }

    private void refreshRoles(Database any) {
        var shared = new StoredSettings(null);
        if (!shared.existsIn(keyspaces)) return;
        var _ = roles.newest(any, keyspaces);
        settings.refresh(shared, store);
        roles.upgrade(any);
    }

    /// No write of this node tells its cleaner of a restore, or that an owner of shares has moved.
    private void lookForUntendedTables() {
        Map<String, KvOwners.Members> now = new TreeMap<>();
        for (Database database :
                catalogs.workingAlone().stream().filter(names::contains).map(databases).toList())
            for (TableDefinition table : database.cachedCatalog().tablesWithPolicy()) {
                CellConstraints constraints = CellConstraints.of(table);
                hasWorkForCleaner |= constraints.areUnchecked();
                if (constraints.bounds().isEmpty()) continue;
                String keyspace = table.storage().keyspace().name();
                KvCells cells = store.cells(database.keyspace(), database.waitLimit());
                now.put(keyspace, cells.owners(keyspace).recent());
                if (Objects.equals(now.get(keyspace), owners.get(keyspace))) continue;
                cells.noteWritten(keyspace);
                hasWorkForCleaner = true;
            }
        owners = now;
    }

    /// Whether a round since the last call has found some.
    public boolean takeWorkForCleaner() {
        boolean hadWork = hasWorkForCleaner;
        hasWorkForCleaner = false;
        return hadWork;
    }

    private void dropIfExpired(String name) {

        String main = KeyspaceNames.ofDatabase(name);
        store.pin(main)
                .flatMap(pinned -> TemporaryDatabase.in(main, pinned.get(TemporaryDatabase.KEY)))
                .filter(found -> found.untilMicros() < databases.apply(name).unixMicros())
                .ifPresent(_ -> Database.dropKeyspaces(store, name));
    }

    private void listDatabases() {
        List<Keyspace> listed = store.keyspaces();
        roundsUntilListing = ROUNDS_PER_LISTING;
        if (listed.equals(keyspaces)) return;
        keyspaces = listed;
        names = new TreeSet<>(KeyspaceNames.databases(keyspaces));
        withSeveralKeyspaces.clear();
        for (Keyspace keyspace : keyspaces)
            KeyspaceNames.databaseOf(keyspace.name())
                    .filter(name ->
                            names.contains(name)
                                    && !KeyspaceNames.ofDatabase(name).equals(keyspace.name()))
                    .ifPresent(withSeveralKeyspaces::add);
        settings.retain(keyspaces);
        blocks.retain(names);
        heldCounts.retain(names);
    }

    private void endFence(String keyspace) {
        KeyspaceNames.databaseOf(keyspace)
                .ifPresent(name -> TableSwitch.endAbandoned(databases.apply(name), keyspace));
    }

    /// Follows what another node has just changed. Any thread may call it. Returns whether it has.
    public boolean follow(String name) {
        roles.expire();
        suspendCaches(name);
        Runnable work =
                () -> {
                    Database database = databases.apply(name);
                    database.refreshCatalog(Consistency.LINEARIZABLE);
                    blocks.discardVoid(database);
                    blocks.refill(database);
                    settings.refresh(new StoredSettings(name), store);
                };
        if (!KeyspaceNames.isValidDatabaseName(name)) return false;
        if (attempt(work)) return true;
        // The first attempt may only have found that the database was dropped and created again.
        return attempt(work);
    }

    /// The part of [#follow] that waits for nothing.
    public void suspendCaches(String name) {
        blocks.caches().suspend(name);
    }

    /// Makes all nodes that answer follow a committed change. This one goes first, so that its
    /// sessions get the next values of a sequence.
    static void announce(SessionContext context, Set<LocalSequences.Change> changes) {
        if (changes.isEmpty()) return;
        Environment environment = context.environment();
        long leasesEndMicros = environment.monotonicMicros() + NodeCaches.WAIT_MICROS;
        attempt(context.sequences()::refillNode);
        List<String> problems = new ArrayList<>();
        boolean hasAsked =
                attempt(() ->
                        context.directory()
                                .refreshOthers(
                                        context.database().name(),
                                        context.deadline(),
                                        problems::add));
        if (changes.contains(LocalSequences.Change.VOIDS_VALUES))
            for (String problem : problems)
                context.settings()
                        .notice(
                                Notice.warning(
                                        SqlState.WARNING,
                                        problem
                                                + "; until it learns of this change, it gives out the values that it has reserved of the sequence"));
        // The change is committed, so not even a cancellation ends this wait.
        if (changes.contains(LocalSequences.Change.VOIDS_CACHES)
                && !(hasAsked && problems.isEmpty()))
            environment.sleep(
                    Math.max(
                            0,
                            Math.ceilDiv(leasesEndMicros - environment.monotonicMicros(), 1_000)));
    }

    private static boolean attempt(Runnable work) {
        try {
            work.run();
            return true;
        } catch (KvException | SqlException | MalformedDataException _) {
            return false;
        }
    }
}
