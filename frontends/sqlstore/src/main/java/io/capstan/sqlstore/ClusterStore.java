package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.Requests;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.HeldVersions;
import io.capstan.client.net.SystemGroupGrowth;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.net.job.BackupLogs;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.Feature;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.GuaranteeCard;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.core.version.ConflictRule;
import io.capstan.serving.job.StoredJobs;
import io.capstan.sql.notification.Inbox;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvConversions;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvDirectRead;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvIngest;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvReplicas;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvShards;
import io.capstan.sql.store.KvSides;
import io.capstan.sql.store.KvSubscription;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.PinnedKeyspace;
import io.capstan.sql.store.ReadLevel;
import io.capstan.sql.store.WaitLimit;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The cluster's data as SQL sessions see it. Many threads call it at once.
public final class ClusterStore implements KvDatabase {
    /// The youngest snapshot that followers can answer.
    private static final Duration FOLLOWER_STALENESS = Duration.ofSeconds(1);

    private final CapstanClient client;
    private final Keyspaces keyspaces;
    private final VersionCopies copies;
    private final Runnable onWrite;
    private final HeldVersions heldVersions;
    private final RowUpdates updates;
    private final ClusterConversions conversions;
    private final LockModes lockModes;
    private final NodeLocks nodeLocks;
    private final NotificationFeeds notifications;

    private final LoopWaits loop;
    private final CounterTotals counters;
    private final WriteWindows windows = new WriteWindows();
    private final RememberedProofs proofs = new RememberedProofs();

    /// Creates a store that calls `onWrite` whenever it commits or sends a write.
    public ClusterStore(
            CapstanClient client, Keyspaces keyspaces, VersionCopies copies, Runnable onWrite) {
        this(client, keyspaces, copies, onWrite, TransactionLimits.MAX_DURATION);
    }

    /// Its transactions keep the versions of a snapshot until that is `maxSnapshotAge` old.
    public ClusterStore(
            CapstanClient client,
            Keyspaces keyspaces,
            VersionCopies copies,
            Runnable onWrite,
            Duration maxSnapshotAge) {
        heldVersions = client.transactions().holdVersions(List.of(), maxSnapshotAge);
        this.client = client;
        this.keyspaces = keyspaces;
        this.copies = copies;
        this.onWrite = onWrite;
        updates = new RowUpdates(this, client.runtime());
        notifications = new NotificationFeeds(client);
        conversions = new ClusterConversions(client, keyspaces);
        lockModes = new LockModes(client, keyspaces);
        nodeLocks = new NodeLocks(client);

        loop = new LoopWaits(client.runtime());
        counters = new CounterTotals(client.runtime());
    }

    @Override
    public KvTransaction begin(
            Isolation isolation, boolean readOnly, @Nullable Consistency level, WaitLimit limit) {
        Transaction transaction =
                keyspaces.callOnAnyThread(() -> client.begin(options(isolation, readOnly, level)));
        heldVersions.follow(transaction);
        return new ClusterTransaction(
                transaction,
                isolation,
                keyspaces,
                copies,
                proofs,
                lockModes,
                nodeLocks,
                limit.owner(),
                new StepWaiter(transaction, limit, loop),
                onWrite);
    }

    @Override
    public boolean isLeased(String keyspace, long catalogVersion) {
        SchemaLease lease = keyspaces.leases.latest(keyspaces.table(keyspace));
        return lease != null
                && lease.row().value().equals(Bytes.ofLong(catalogVersion))
                && lease.holds();
    }

    @Override
    public @Nullable KvDirectRead readDirectly(
            String main,
            String keyspace,
            long catalogVersion,
            KvDirectRead.Request request,
            WaitLimit limit) {
        if (!keyspaces.version.has(Feature.READ_EXTRAS)) return null;
        return new DirectReads(client, copies, keyspaces.leases, loop)
                .begin(
                        keyspaces.table(main),
                        keyspaces.table(keyspace),
                        Bytes.ofLong(catalogVersion),
                        request,
                        limit);
    }

    /// An ordinary snapshot includes all that this node has seen, which covers the session levels.
    private static TransactionOptions options(
            Isolation isolation, boolean readOnly, @Nullable Consistency level) {
        TransactionOptions options =
                TransactionOptions.DEFAULT
                        .withDeadline(TransactionLimits.MAX_DURATION)
                        .withIsolation(isolation);
        if (level == null) return options;
        if (KvReplicas.FOLLOWER_LEVEL.isAtLeast(level))
            return readOnly ? options.withStaleness(FOLLOWER_STALENESS) : options;
        boolean needsRealTime =
                level instanceof Consistency.Linearizable
                        || (level instanceof Consistency.Bounded(Duration bound)
                                && bound.compareTo(FOLLOWER_STALENESS) < 0);
        return needsRealTime ? options.asLinearizable() : options;
    }

    @Override
    public String createKeyspace(
            String name,
            Map<String, String> options,
            Placement placement,
            Optional<PartitionLayout> directory) {
        String lines =
                keyspaces.call(() ->
                        keyspaces.create(name, options, placement, directory)
                                + systemGroupLine(name));
        return placement.isNone() ? lines : shards().placementLines(name) + lines;
    }

    private String systemGroupLine(String keyspace) {
        TablePolicy policy = keyspaces.table(keyspace).policy();
        return protocols().guarantees(policy)
                        instanceof ParseResult.Value<Guarantees>(Guarantees all)
                ? GuaranteeCard.systemGroupLine(
                        all, SystemGroupGrowth.await(client, policy.replicas()))
                : "";
    }

    @Override
    public boolean isKnownToAllow(Feature feature) {
        return keyspaces.version.has(feature);
    }

    @Override
    public boolean wasFoundedWith(Feature feature) {
        return keyspaces.call(keyspaces::firstVersion) >= feature.since();
    }

    @Override
    public void require(Feature feature, String what) {
        if (keyspaces.version.has(feature)) return;
        keyspaces.run(() -> client.requireActive(feature, what));
        keyspaces.version.raise(feature.since());
    }

    @Override
    public KvReplicas replicas() {
        return new ClusterReplicas(client, keyspaces, copies);
    }

    @Override
    public ProtocolRegistry protocols() {
        return keyspaces.protocols();
    }

    @Override
    public KvCells cells(String main, WaitLimit limit) {
        return new ClusterCells(
                client,
                keyspaces,
                counters,
                windows,
                new CellRequests(client.runtime(), loop, limit),
                main,
                onWrite);
    }

    @Override
    public KvShards shards() {
        return new ClusterShards(client, keyspaces, copies);
    }

    @Override
    public KvSides sides() {
        return new ClusterSides(client, keyspaces);
    }

    @Override
    public int systemVoters() {
        return keyspaces.call(() -> client.catalog(ReadOptions.DEFAULT).systemVoters());
    }

    @Override
    public TablePolicy policyAtHand(String keyspace) {
        return keyspaces.call(() -> keyspaces.table(keyspace).policy());
    }

    @Override
    public TablePolicy policy(String keyspace) {
        return keyspaces.call(() -> client.table(keyspace).policy());
    }

    @Override
    public void alterKeyspace(String name, Map<String, String> options, WaitLimit limit) {
        keyspaces.run(() -> keyspaces.alter(name, options, limit));
    }

    @Override
    public void awaitBackups(WaitLimit limit) {
        var logs =
                new BackupLogs(
                        client,
                        () -> {
                            limit.check();
                            return new StoredJobs(client).all();
                        });
        keyspaces.call(logs::awaitPresent).forEach(limit::explainWait);
    }

    @Override
    public void dropKeyspace(String name) {
        keyspaces.run(() -> keyspaces.drop(name));
    }

    @Override
    public Optional<PinnedKeyspace> pin(String name) {
        return PinnedTable.find(client, keyspaces, name);
    }

    @Override
    public BooleanSupplier watchName(String keyspace) {
        return keyspaces.call(() -> keyspaces.watchName(keyspace));
    }

    @Override
    public List<Keyspace> keyspaces() {
        return keyspaces.call(keyspaces::all);
    }

    @Override
    public List<Keyspace> keyspacesAtHand() {
        return keyspaces.call(keyspaces::allAtHand);
    }

    @Override
    public @Nullable Bytes get(String keyspace, Bytes key, @Nullable Consistency level) {
        return getAt(keyspace, key, ReadLevel.of(level));
    }

    @Override
    public @Nullable Bytes getAt(String keyspace, Bytes key, ReadLevel level) {
        return LevelReads.value(read(keyspace, Requests.get(key), level));
    }

    @Override
    public RowAtHand getRowAtHand(String keyspace, Bytes key) {
        return keyspaces.getRowAtHand(keyspace, key);
    }

    @Override
    public KvPage scan(KvScan scan, @Nullable Consistency level) {
        return scanAt(scan, ReadLevel.of(level));
    }

    @Override
    public KvPage scanAt(KvScan scan, ReadLevel level) {
        return LevelReads.page(scan, read(scan.keyspace(), LevelReads.query(scan), level));
    }

    @Override
    public void put(String keyspace, Bytes key, Bytes value, @Nullable Consistency level) {
        keyspaces.run(() -> table(keyspace).put(key, value));
        onWrite.run();
    }

    @Override
    public void delete(String keyspace, Bytes key, @Nullable Consistency level) {
        keyspaces.run(() -> table(keyspace).delete(key));
        onWrite.run();
    }

    @Override
    public KvSubscription subscribe(String keyspace, Inbox inbox, WaitLimit limit) {
        return keyspaces.call(() -> notifications.subscribe(keyspace, inbox, limit));
    }

    @Override
    public KvConversions conversions() {
        return conversions;
    }

    @Override
    public KvIngest ingest(String keyspace, WaitLimit limit) {
        return ingest(keyspace, limit, HybridTime.ZERO);
    }

    @Override
    public KvIngest ingest(String keyspace, WaitLimit limit, HybridTime expiry) {
        return new ClusterIngest(
                client, keyspaces, keyspace, limit, expiry, isKnownToAllow(Feature.LONG_BLOCKS));
    }

    @Override
    public boolean compareAndSet(
            String keyspace, Bytes key, @Nullable Bytes expected, @Nullable Bytes value) {
        onWrite.run();
        Condition condition =
                expected == null ? new Condition.Absent(key) : new Condition.ValueIs(key, expected);
        Mutation write = value == null ? new Mutation.Delete(key) : new Mutation.Put(key, value);
        Command command = Requests.operation(List.of(condition), List.of(write));
        return keyspaces.call(() -> StepWaiter.join(table(keyspace).command(command))).result()
                instanceof Result.Written;
    }

    @Override
    public @Nullable Bytes getAndUpdate(
            String keyspace,
            Bytes key,
            Function<@Nullable Bytes, @Nullable Bytes> change,
            WaitLimit limit) {
        keyspaces.requireThread();
        return updates.getAndUpdate(keyspace, key, change, limit);
    }

    private Outcome.Done read(String keyspace, Query query, ReadLevel level) {
        Table table = keyspaces.call(() -> table(keyspace));
        return keyspaces.read(
                table,
                level.isForWrite() ? LevelReads.newest(table.policy(), level) : level,
                at -> StepWaiter.join(new LevelReads(client).read(table, query, at)));
    }

    private Table table(String keyspace) {
        Table table = keyspaces.table(keyspace);
        if (table.policy()
                .quorum()
                .filter(policy -> policy.conflict() != ConflictRule.LWW)
                .isPresent())
            throw new KvException(
                    KvException.Kind.UNSUPPORTED,
                    "table "
                            + keyspace
                            + " keeps concurrent values, and a row in SQL has only one; use capstan"
                            + " kv");
        return table;
    }
}
