package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.ClusterPlacements;
import io.capstan.client.net.Directories;
import io.capstan.client.net.Table;
import io.capstan.client.net.TablesById;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.DirectoryOptions;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvDatabase.RowAtHand;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.ReadLevel;
import io.capstan.sql.store.Suspension;
import io.capstan.sql.store.WaitLimit;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds, creates and drops the cluster's tables for all SQL sessions of a node.
///
/// Tables are cached by name. Their ids are never reused, so the cluster refuses an entry that is
/// out of date, and the cache is then emptied. A renamed database keeps its ids; the engine notices
/// that in its catalog. So the other tables of a database are cached only together with the main
/// table to which they belong.
public final class Keyspaces {
    private static final String SYSTEM = "system";

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private static final Duration SECOND_ATTEMPT = Duration.ofSeconds(3);

    private record Listing(List<TableEntry> tables, List<Keyspace> keyspaces) {}

    private final CapstanClient client;
    private final ProtocolRegistry protocols;
    final LeaderWatches watches;
    final KnownVersion version;
    final SchemaLeases leases;
    final NodeCells cells;
    final KnownOwners owners;
    final LostWrites losses;
    private final DatabaseNames databases = new DatabaseNames();
    private final InterruptedRecalls interruptedRecalls = new InterruptedRecalls();

    /// Zero until it is read.
    private volatile long firstVersion;

    private volatile List<Keyspace> lastListed = List.of();
    private volatile Listing lastConverted = new Listing(List.of(), List.of());
    private volatile Map<String, Table> tables = new ConcurrentHashMap<>();

    /// For a process that is no node.
    public Keyspaces(CapstanClient client, ProtocolRegistry protocols) {
        this(client, protocols, "", 0);
    }

    public Keyspaces(
            CapstanClient client, ProtocolRegistry protocols, String node, long clusterId) {
        owners = new KnownOwners(client, node, clusterId);
        cells = new NodeCells(client.runtime(), node);
        losses = new LostWrites(client);
        this.client = client;
        this.protocols = protocols;
        watches = new LeaderWatches(client.runtime());
        version = new KnownVersion(client);
        leases = new SchemaLeases(client, version);
    }

    /// How many conflicts of available tables this process has recorded or discarded.
    public long conflicts() {
        return cells.conflicts.sum();
    }

    /// For a process that is about to end. It takes no leases afterwards.
    public void giveLeasesBack() {
        leases.close();
    }

    LeaseRecall recall(Table main, Runnable check) {
        return new LeaseRecall(client, main, check, interruptedRecalls);
    }

    ProtocolRegistry protocols() {
        return protocols;
    }

    Table table(String name) {
        Map<String, Table> known = tables;
        Table table = known.get(name);
        if (table != null) return table;
        String main = mainOf(name);
        Table database = main.equals(name) ? null : table(main);
        table = lookUp(name);
        if (database != null && !lookUp(main).id().equals(database.id())) {
            forget();
            throw replaced(main);
        }
        if (database == null && KeyspaceNames.belongsToSql(name))
            databases.found(
                    name,
                    table.id(),
                    () -> readCatalog(options -> client.catalog(options).copies()));
        known.put(name, table);
        return table;
    }

    BooleanSupplier watchName(String main) {
        var _ = table(main);
        return databases.watch(main);
    }

    private Table lookUp(String name) {
        requireThread();
        return readCatalog(options -> client.table(name, options));
    }

    /// The main table of the database that has this table, or else the table itself.
    static String mainOf(String name) {
        return KeyspaceNames.databaseOf(name).map(KeyspaceNames::ofDatabase).orElse(name);
    }

    static KvException replaced(String main) {
        return new KvException(
                KvException.Kind.SERIALIZATION, main + " was replaced by another of that name");
    }

    /// A new map, so that a lookup that began earlier cannot add to it.
    void forget() {
        tables = new ConcurrentHashMap<>();
    }

    void forgetUnlessIn(List<TableEntry> all) {
        Map<String, Table> cached = new HashMap<>(tables);
        for (TableEntry table : all)
            cached.computeIfPresent(
                    table.name(), (_, known) -> known.id().equals(table.id()) ? null : known);
        if (cached.isEmpty()) return;
        forget();
        databases.retain(all);
    }

    List<Keyspace> all() {
        return asKeyspaces(client.tables());
    }

    /// Every login calls it, so the node also learns the cluster's version here.
    List<Keyspace> allAtHand() {
        var _ = version.has(Feature.LOCAL_STATEMENTS);
        try {
            List<Keyspace> listed =
                    asKeyspaces(
                            readCatalog(
                                    options -> client.catalog(options).tablesWithoutCommitWait()));
            // A later statement may need it while the node is cut off.
            if (!listed.isEmpty()) {
                var _ = firstVersion();
            }
            lastListed = listed;
            return listed;
        } catch (CapstanException failure) {
            if (lastListed.isEmpty() || !watches.isSilent(SYSTEM)) throw failure;
            return lastListed;
        }
    }

    /// The version with which the cluster was founded; 1 stands for any below 16. Its row is
    /// written with the first ones of the system table, and never changes.
    long firstVersion() {
        if (firstVersion != 0) return firstVersion;
        SortedMap<Bytes, Bytes> rows =
                readCatalog(options -> client.catalog(options).rows(CatalogKeys.CLUSTER));
        Bytes first = rows.get(CatalogKeys.FIRST_VERSION);
        if (rows.containsKey(CatalogKeys.CLUSTER_VERSION))
            firstVersion = first == null ? 1 : first.longAt(0);
        return firstVersion;
    }

    private List<Keyspace> asKeyspaces(List<TableEntry> all) {
        forgetUnlessIn(all);
        Listing known = lastConverted;
        if (!known.tables().equals(all)) {
            known =
                    new Listing(
                            all,
                            all.stream()
                                    .filter(table -> !table.id().equals(TableId.SYSTEM))
                                    .map(table -> Keyspace.of(table.name(), table.policy()))
                                    .toList());
            lastConverted = known;
        }
        return known.keyspaces();
    }

    /// A busy node can miss the short deadline. It then gets the usual one.
    private <T> T readCatalog(Function<ReadOptions, T> read) {
        try {
            return watches.readAtHand(SYSTEM, client.systemTable(), read);
        } catch (CapstanException failure) {
            if (failure.retryAfter().isPresent()
                    || (watches.isSilent(SYSTEM) && !failure.is(ErrorCode.UNKNOWN_TABLE)))
                throw failure;
            return read.apply(LeaderWatches.secondAttempt(CapstanClient.DEFAULT_DEADLINE));
        }
    }

    /// The second attempt is for a busy node, and for a table that was dropped and created again.
    RowAtHand getRowAtHand(String name, Bytes key) {
        Function<ReadOptions, RowAtHand> read =
                options -> {
                    var answer =
                            StepWaiter.join(
                                    table(name)
                                            .sendWithToken(
                                                    new Query.Get(List.of(key)),
                                                    options,
                                                    SessionToken.NONE));
                    return LevelReads.atHand(
                            (Outcome.Done) answer.outcome(),
                            !answer.level().equals(Consistency.LINEARIZABLE));
                };
        try {
            return call(() -> watches.readAtHand(name, table(name), read));
        } catch (KvException failure) {
            if (failure.isOverload() || watches.isSilent(name)) throw failure;
            return call(() -> read.apply(LeaderWatches.secondAttempt(SECOND_ATTEMPT)));
        }
    }

    /// Creates the table unless it exists, and waits until all shards answer. Returns its card's
    /// line about missing replicas, if there is one.
    String create(
            String name,
            Map<String, String> options,
            Placement placement,
            Optional<PartitionLayout> directory) {
        try {
            TablePolicy policy = policy(options);
            var table =
                    new AdminOperation.CreateTable(
                            name, policy, options.containsKey("consistency"));
            boolean grows =
                    !options.containsKey("replicas")
                            && policy.replicas() < TablePolicy.DEFAULT.replicas();
            var placements = new ClusterPlacements(client);
            SortedMap<String, String> placed =
                    grows
                            ? placements.withDeclared(placement.options(), DeclaredReplicas.DEFAULT)
                            : placement.optionsOfNewTable();
            if (directory.isPresent())
                new Directories(client).create(table, placed, directory.get());
            else if (!placement.isNone()) placements.create(table, placed);
            else if (grows) new ClusterJobs(client).createGrowing(table);
            else client.createTable(table);
        } catch (CapstanException failure) {
            // After an unknown outcome, the lookup below decides.
            if (!failure.isUnknown() && !failure.is(ErrorCode.TABLE_EXISTS)) throw failure;
        }
        Table table = client.table(name);
        forgetUnlessIn(client.tables());
        table.scan(Bytes.EMPTY, Bytes.wrap(new byte[1]), _ -> {});
        return placement.isNone() ? declaredLine(table) : "";
    }

    /// The lines about a placement have it too.
    private String declaredLine(Table table) {
        if (table.policy().replicas() >= DeclaredReplicas.DEFAULT.total()) return "";
        return ClusterPlacements.card(client.catalog(ReadOptions.DEFAULT), table.entry(), protocols)
                .declaredLine();
    }

    /// In a cluster of one or two nodes, the default is a replica on each.
    private TablePolicy policy(Map<String, String> options) {
        TreeMap<String, String> all = new TreeMap<>(options);
        if (!all.containsKey("replicas")) {
            int nodes = nodeCount();
            if (nodes < TablePolicy.DEFAULT.replicas())
                all.put("replicas", Integer.toString(nodes));
        }
        return switch (DirectoryOptions.parse(all, protocols)) {
            case PolicyCheck.Accepted accepted -> accepted.policy();
            case PolicyCheck.Refused refused ->
                    throw new KvException(KvException.Kind.UNSUPPORTED, refused.toString());
        };
    }

    /// A new cluster writes its founders into the catalog, all at once, just after it has a leader.
    private int nodeCount() {
        long untilNanos =
                client.runtime().monotonicNanos() + CapstanClient.DEFAULT_DEADLINE.toNanos();
        while (client.runtime().monotonicNanos() < untilNanos) {
            int count = client.catalog(ReadOptions.DEFAULT).nodesTakingReplicas();
            if (count > 0) return count;
            client.runtime().sleep(POLL_INTERVAL);
        }
        throw new KvException(
                KvException.Kind.UNAVAILABLE, "the cluster is still being created; retry later");
    }

    void alter(String name, Map<String, String> options, WaitLimit limit) {
        var _ = client.alterTable(name, options, _ -> limit.check());
        forget();
    }

    void drop(String name) {
        try {
            // Nodes refuse to drop a journal by name, or a database of which they still know one.
            Table table = client.table(name);
            Runnable drop = () -> new TablesById(client).drop(table.entry());
            if (KeyspaceNames.isMain(name)) new LeaseRecall(client, table).around(drop);
            else drop.run();
        } catch (CapstanException failure) {
            if (!failure.is(ErrorCode.UNKNOWN_TABLE)) throw failure;
        } finally {
            forget();
        }
    }

    /// Runs calls of the client, and throws their failure as a [KvException].
    <T extends @Nullable Object> T call(Supplier<T> requests) {
        requireThread();
        return callOnAnyThread(requests);
    }

    /// [#call] for calls that never block the event loop.
    <T extends @Nullable Object> T callOnAnyThread(Supplier<T> requests) {
        try {
            return requests.get();
        } catch (CapstanException failure) {
            throw translate(failure);
        }
    }

    /// Runs a read outside a snapshot, and reports [LostWrites].
    <T> T read(Table table, ReadLevel level, Function<ReadLevel, T> read) {
        return callOnAnyThread(() -> losses.read(table, level, read));
    }

    KvException translate(CapstanException failure) {
        if (failure.is(ErrorCode.UNKNOWN_TABLE)) forget();
        return StoreFailures.translate(failure);
    }

    /// [#call] without a result.
    void run(Runnable requests) {
        requireThread();
        runOnAnyThread(requests);
    }

    void runOnAnyThread(Runnable requests) {
        var _ =
                callOnAnyThread(() -> {
                    requests.run();
                    return true;
                });
    }

    void requireThread() {
        if (client.runtime().isOnLoop()) throw Suspension.NEEDS_THREAD;
    }
}
