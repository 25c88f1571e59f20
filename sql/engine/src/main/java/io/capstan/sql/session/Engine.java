package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.core.access.RoleNames;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.sql.access.AccessPolicy;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.access.SessionRoles;
import io.capstan.sql.access.UndoRecord;
import io.capstan.sql.activity.SessionActivity;
import io.capstan.sql.activity.SessionDirectory;
import io.capstan.sql.activity.SoleSession;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.SilentClient;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.session.setting.TokenSetting;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.WaitLimit;
import io.capstan.sql.syntax.AccessDdl;
import io.capstan.sql.table.available.ConflictSweep;
import io.capstan.sql.table.available.IndexFilling;
import io.capstan.sql.table.cleaner.CleanerRounds;
import io.capstan.sql.table.cleaner.StorageCleaner;
import io.capstan.sql.table.statistics.AutoAnalyzer;
import io.capstan.sql.table.statistics.DatabaseCounters;
import io.capstan.sql.table.statistics.SessionStatistics;
import io.capstan.sql.table.statistics.StatisticsCache;
import io.capstan.sql.table.transaction.CatalogCache;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.DatabaseCreation;
import io.capstan.sql.table.transaction.OutgrownIndexes;
import io.capstan.sql.table.transaction.SequenceBlocks;
import io.capstan.sql.table.transaction.StoredRoles;
import io.capstan.sql.table.transaction.StoredSettings;
import io.capstan.sql.table.write.BuildTask;
import io.capstan.sql.table.write.BuildWorker;
import io.capstan.sql.tentative.HeldCounts;
import io.capstan.sql.tentative.OpenSides;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The SQL engine of one node. Its sessions share only caches and the values of sequences, and many
/// threads may call it at once.
public final class Engine {
    private final Environment environment;
    private final long startMicros;
    private final SequenceBlocks blocks;
    private final StatementTemplates templates;
    private final SettingsCopies storedSettings;
    private final CatalogCache catalogs;

    private final CleanerRounds cleanerRounds;
    private final ConflictSweep conflicts = new ConflictSweep();

    private final OpenSides sides = new OpenSides();
    private final HeldCounts heldCounts = new HeldCounts();
    private final StoredRoles storedRoles;
    private final StatisticsCache statistics;
    private final AutoAnalyzer analyzer;

    /// For threads that take turns, as in a simulation.
    public Engine(Environment environment) {
        this(environment, Supplier::get);
    }

    public Engine(Environment environment, SequenceBlocks.Mutex mutex) {
        this.environment = environment;
        this.blocks =
                new SequenceBlocks(
                        mutex,
                        environment::randomLong,
                        environment::monotonicMicros,
                        change -> environment.spareValues().update(change));
        catalogs = new CatalogCache(mutex);
        cleanerRounds = new CleanerRounds(catalogs.withGarbage);
        statistics = new StatisticsCache(mutex);
        analyzer = new AutoAnalyzer(statistics);
        this.templates = new StatementTemplates(mutex);
        this.storedRoles = new StoredRoles(mutex);
        this.storedSettings = new SettingsCopies(mutex);
        this.startMicros = environment.unixMicros();
    }

    /// Opens a session that reaches its data through `store`.
    public SqlSession open(KvDatabase store, OpenSessionRequest request, SqlClient client) {
        return open(store, request, client, Optional.empty(), new SoleSession());
    }

    /// With a `policy`, the session can do only what that allows.
    public SqlSession open(
            KvDatabase store,
            OpenSessionRequest request,
            SqlClient client,
            Optional<AccessPolicy> policy,
            SessionDirectory directory) {
        List<Keyspace> keyspaces = keyspacesWith(request.database(), store);
        var activity = new SessionActivity(request, environment::unixMicros);
        var roles = new SessionRoles(policy, storedRoles, request.user());
        Map<Setting, String> ofNode = new EnumMap<>(Setting.class);
        ofNode.putAll(environment.nodeSettings());
        ofNode.put(Setting.PORT, Integer.toString(directory.server().port()));
        var settings = new Settings(request, client, activity, roles, ofNode);
        var deadline = new StatementDeadline(environment, settings, client, activity);
        var database =
                new Database(
                        store,
                        request.database(),
                        catalogs,
                        deadline,
                        environment::unixMicros,
                        activity::track);
        database.announceChangesBy(limit -> directory.haveAllRefreshed(request.database(), limit));
        StoreErrors.run(database::connect);
        // A subscriber that knows several nodes goes on to the next only if the login fails.
        if (client.replication().isPresent() && database.levelAtHand() != null)
            throw new SqlException(
                    SqlState.CANNOT_CONNECT_NOW,
                    "this node cannot reach the cluster, so it serves no replication slot");
        StoreErrors.run(() -> roles.connect(database, keyspaces));
        database.reads().connect(store.replicas().losses());
        settings.start(new TokenSetting(store.replicas(), database.reads()));
        var context =
                new SessionContext(
                        request,
                        environment,
                        database,
                        new SessionStatistics(
                                database, statistics, environment.counters(request.database())),
                        settings,
                        deadline,
                        roles,
                        activity,
                        directory,
                        blocks,
                        this);
        var defaults = new ConnectionDefaults(context, storedSettings);
        StoreErrors.run(() -> defaults.load(keyspaces));
        StoreErrors.run(() -> new RoleCommands(context).requireFreeConnection());
        if (settings.isDumping())
            StoreErrors.run(() -> {
                DumpOmissions.warnings(database, keyspaces).forEach(settings::notice);
                new ConstraintCleaner(this, policy)
                        .prepareDump(database)
                        .ifPresent(settings::notice);
            });
        activity.follow(context.state().tableLocks());
        directory.register(activity);
        context.statistics().counters().add(DatabaseCounters.Counter.SESSIONS, 1);
        return new EngineSession(context, client, defaults, templates);
    }

    /// Keeps or takes back the changes of roles of a transaction whose session has not. Can be
    /// repeated after a [KvException] or [SqlException].
    public void settleRoles(
            KvDatabase store, AccessPolicy policy, UndoRecord record, WaitLimit limit) {
        record.settle(
                policy,
                new Database(store, record.database(), catalogs, limit, environment::unixMicros));
    }

    /// Removes the stored settings and the privileges of roles that were dropped without SQL. Can
    /// be repeated after a [KvException] or [SqlException].
    public void forgetRoles(KvDatabase store, List<String> roles, WaitLimit limit) {
        var any =
                new Database(
                        store,
                        KeyspaceNames.BUILT_IN_DATABASES.getFirst(),
                        catalogs,
                        limit,
                        environment::unixMicros);
        for (StoredSettings place : StoredSettings.all(store)) place.forgetRoles(roles, any);
        for (String database : KeyspaceNames.databases(store.keyspaces())) {
            var request = new OpenSessionRequest(RoleGraph.FIRST, database, new TreeMap<>(), 0);
            SqlSession session = open(store, request, new SilentClient(() -> false));
            try {
                var _ =
                        PlannedStatement.of(
                                        (EngineSession) session,
                                        new AccessDdl.ForgetRoles(roles),
                                        null)
                                .run(new Object[0], true);
            } finally {
                session.close();
            }
        }
    }

    /// Removes the rows of dropped, truncated and rewritten tables, as VACUUM does, and records
    /// conflicts. A node calls this now and then in the background; after a [KvException], the next
    /// call goes on. Returns whether all is removed.
    public boolean removeUnusedStorage(KvDatabase store, WaitLimit limit) {
        return removeUnusedStorage(store, Optional.empty(), limit);
    }

    /// The same with the roles of a secure cluster.
    public boolean removeUnusedStorage(
            KvDatabase store, Optional<AccessPolicy> policy, WaitLimit limit) {
        DatabaseCreation.dropAbandonedDrafts(store, environment.unixMicros());
        var constraints = new ConstraintCleaner(this, policy);
        List<Keyspace> keyspaces = store.keyspacesAtHand();
        var all = new TreeSet<>(KeyspaceNames.databases(keyspaces));
        Set<String> withAvailableTables = new TreeSet<>();
        for (Keyspace keyspace : keyspaces)
            if (keyspace.hasCells())
                KeyspaceNames.databaseOf(keyspace.name())
                        .filter(all::contains)
                        .ifPresent(withAvailableTables::add);
        boolean finished =
                cleanerRounds.run(
                        all,
                        withAvailableTables,
                        environment.unixMicros(),
                        (name, searches) -> {
                            Database database = inBackground(store, name, limit);
                            boolean isClean =
                                    new StorageCleaner(database, environment.minRowsToClear())
                                            .run(searches);
                            return (!withAvailableTables.contains(name)
                                            || new IndexFilling(
                                                            database,
                                                            table ->
                                                                    constraints.tend(
                                                                            database, table))
                                                    .run())
                                    && isClean;
                        });
        return conflicts.run(
                        withAvailableTables.stream()
                                .map(name -> inBackground(store, name, limit))
                                .toList(),
                        constraints::tend)
                && finished;
    }

    /// Analyzes the tables that have changed enough, and removes the statistics of dropped ones. A
    /// node calls this in the background, soon after writes and never twice at once. Returns
    /// whether nothing is left for a later call.
    public boolean updateStatistics(KvDatabase store, WaitLimit limit) {
        return analyzer.run(
                new TreeSet<>(KeyspaceNames.databases(store.keyspacesAtHand())),
                name -> inBackground(store, name, limit));
    }

    /// Runs an encoded [BuildTask] for a session of another node, and returns the encoded result.
    /// Empty after a failure, which that session will meet itself if it lasts.
    public Optional<Bytes> runBuildTask(
            KvDatabase store, Optional<AccessPolicy> policy, Bytes encoded) {
        BuildTask task = BuildTask.decode(encoded);
        long endMicros = environment.monotonicMicros() + BuildTask.LIFETIME.toMillis() * 1_000;
        OpenSessionRequest request = forBuilds(policy, task.database(), 0);
        var client = new SilentClient(() -> environment.monotonicMicros() > endMicros);
        try {
            var session = (EngineSession) open(store, request, client, policy, new SoleSession());
            try {
                return Optional.of(
                        session.runner()
                                .run(
                                        StatementRunner.Mode.PLANNING,
                                        () -> BuildWorker.run(session.context(), task))
                                .encode());
            } finally {
                session.close();
            }
        } catch (KvException | SqlException _) {
            return Optional.empty();
        }
    }

    /// Its settings override those that are stored for the database or the role.
    private static OpenSessionRequest forBuilds(
            Optional<AccessPolicy> policy, String database, int processId) {
        Map<String, String> settings = new TreeMap<>();
        settings.put("application_name", NodeStatements.APPLICATION);
        settings.put("capstan.consistency", "");
        settings.put("default_transaction_read_only", "off");
        settings.put("lock_timeout", "0");
        settings.put("role", "none");
        settings.put("statement_timeout", "0");
        return new OpenSessionRequest(
                policy.isPresent() ? RoleNames.ROOT : RoleGraph.FIRST,
                database,
                settings,
                processId);
    }

    /// Continues the concurrent index builds whose sessions have been silent for so long, and
    /// returns when they have ended. A node calls this every few seconds. It makes requests only
    /// while a build is running in which it has had a part, or which its cleaner has found.
    ///
    /// Then it rebuilds the vector indexes that its searches have found outgrown.
    public void continueIndexBuilds(
            KvDatabase store,
            Optional<AccessPolicy> policy,
            SessionDirectory directory,
            IntSupplier processIds,
            Duration silence) {
        Function<String, EngineSession> sessions =
                name ->
                        (EngineSession)
                                open(
                                        store,
                                        forBuilds(policy, name, processIds.getAsInt()),
                                        new SilentClient(() -> false),
                                        policy,
                                        directory);
        var limit = new Database.LockTimeout(NodeRefresh.INTERVAL.toMillis());
        for (String name : catalogs.withBuilds.take()) {
            boolean isWatched = true;
            try {
                isWatched =
                        KeyspaceNames.hasDatabase(store.keyspacesAtHand(), name)
                                && new AbandonedBuilds(
                                                inBackground(store, name, limit),
                                                () -> sessions.apply(name))
                                        .continueAfter(silence);
            } catch (KvException | SqlException | MalformedDataException _) {
                // A build that cannot succeed has stopped its heartbeat.
            }
            if (isWatched) catalogs.withBuilds.add(name);
        }
        for (OutgrownIndexes.Report report :
                catalogs.outgrownIndexes.take(environment.monotonicMicros())) {
            String name = report.database();
            long startMicros = environment.monotonicMicros();
            try {
                if (KeyspaceNames.hasDatabase(store.keyspacesAtHand(), name))
                    new VectorRebuilds(inBackground(store, name, limit), () -> sessions.apply(name))
                            .run(report);
            } catch (KvException | SqlException | MalformedDataException failure) {
                directory
                        .statements()
                        .log(
                                "the rebuild of a vector index in database "
                                        + name
                                        + " will be tried again: "
                                        + failure.getMessage());
                catalogs.outgrownIndexes.pauseAfterFailure(
                        report, startMicros, environment.monotonicMicros(), silence);
            }
        }
    }

    /// Whether no session can start to use this keyspace, because the node has neither a copy of
    /// the stored settings nor a replica within reach. It reads nothing.
    public boolean lacksSettingsFor(String keyspace, Predicate<String> isUnreachable) {
        return KeyspaceNames.databaseOf(keyspace).stream()
                .flatMap(name -> Stream.of(new StoredSettings(name), new StoredSettings(null)))
                .anyMatch(place ->
                        isUnreachable.test(place.keyspace())
                                && storedSettings.copyOf(place).isEmpty());
    }

    public NodeRefresh newRefresh(KvDatabase store) {
        return new NodeRefresh(
                store,
                blocks,
                storedRoles,
                storedSettings,
                catalogs,
                heldCounts,
                name ->
                        inBackground(
                                store,
                                name,
                                new Database.LockTimeout(NodeRefresh.INTERVAL.toMillis())));
    }

    public HeldCounts heldCounts() {
        return heldCounts;
    }

    OpenSides sides() {
        return sides;
    }

    Environment environment() {
        return environment;
    }

    long startMicros() {
        return startMicros;
    }

    Database inBackground(KvDatabase store, String name, WaitLimit limit) {
        return new Database(store, name, catalogs, limit, environment::unixMicros);
    }

    /// All keyspaces, read once for a connection. Throws unless the database exists or is built in.
    private static List<Keyspace> keyspacesWith(String database, KvDatabase store) {
        try {
            List<Keyspace> keyspaces = store.keyspacesAtHand();
            if (!KeyspaceNames.hasDatabase(keyspaces, database)) keyspaces = store.keyspaces();
            if (!KeyspaceNames.hasDatabase(keyspaces, database)) createBuiltIn(store, database);
            return keyspaces;
        } catch (KvException failure) {
            throw StoreErrors.translate(failure);
        }
    }

    private static void createBuiltIn(KvDatabase store, String name) {
        if (!KeyspaceNames.BUILT_IN_DATABASES.contains(name)) {
            throw SqlErrors.of(
                            SqlState.INVALID_CATALOG_NAME, "database \"%s\" does not exist", name)
                    .withHint("Connect to the database \"capstan\".");
        }
        Database.create(store, name);
    }
}
