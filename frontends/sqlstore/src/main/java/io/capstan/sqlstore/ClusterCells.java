package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableFence;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.kernel.cell.RowRoom;
import io.capstan.placement.ShardRanges;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvOwners;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.ReadLevel;
import io.capstan.sql.store.ReadSession;
import io.capstan.sql.store.Slots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The keyspaces of cells of one database, for one transaction or job.
final class ClusterCells implements KvCells {

    private static final Duration POLL = Duration.ofMillis(100);

    private final CapstanClient client;
    private final Keyspaces keyspaces;
    private final CounterTotals counters;
    private final CellRequests requests;
    private final String main;
    private final Runnable onWrite;

    /// A transaction keeps the tables that it has read, also if a restore replaces them.
    private final Map<String, Table> tables = new TreeMap<>();

    private final WriteWindows windows;
    private @Nullable CellCommit commit;
    private boolean needsOverlappingQuorums;
    private OptionalLong decisionEndNanos = OptionalLong.empty();

    ClusterCells(
            CapstanClient client,
            Keyspaces keyspaces,
            CounterTotals counters,
            WriteWindows windows,
            CellRequests requests,
            String main,
            Runnable onWrite) {
        this.client = client;
        this.keyspaces = keyspaces;
        this.counters = counters;
        this.requests = requests;
        this.main = main;
        this.onWrite = onWrite;
        this.windows = windows;
    }

    private long nanos() {
        return client.runtime().monotonicNanos();
    }

    Table table(String keyspace) {
        return tables.computeIfAbsent(
                keyspace,
                _ -> keyspaces.callOnAnyThread(() -> withQuorums(keyspaces.table(keyspace))));
    }

    @Override
    public void useOverlappingQuorums() {
        needsOverlappingQuorums = true;
        tables.replaceAll((_, table) -> withQuorums(table));
    }

    @Override
    public void limitDecision() {
        decisionEndNanos = OptionalLong.of(nanos() + WriteWindows.LENGTH.toNanos());
    }

    @Override
    public Duration timeToDecide() {
        return Duration.ofNanos(decisionEndNanos.orElseThrow() - nanos());
    }

    private Table withQuorums(Table table) {
        if (!needsOverlappingQuorums
                || !CellBatches.isBesideRows(table)
                || quorumsOverlap(table.policy())) return table;
        int majority = ReplicaCount.MAJORITY.resolve(table.policy().replicas());
        int writeQuorum = new QuorumSizes(table.policy()).writeQuorum(ReplicaCount.AS_TABLE);
        return table.withReplicas(ReplicaCount.exactly(Math.max(majority, writeQuorum)));
    }

    private static boolean quorumsOverlap(TablePolicy policy) {
        var sizes = new QuorumSizes(policy);
        return sizes.readQuorum(policy.consistency(), ReplicaCount.AS_TABLE)
                        + sizes.writeQuorum(ReplicaCount.AS_TABLE)
                > policy.replicas();
    }

    @Override
    public void completeCommits(String keyspace, Predicate<Bytes> isWanted) {
        Table table = table(keyspace);
        if (!needsOverlappingQuorums && !quorumsOverlap(table.policy())) return;
        requireThread();
        withoutEffect(() ->
                CellBatches.forEachCommitted(
                        table(main),
                        table.id(),
                        rows ->
                                requests.ask(
                                        "committed",
                                        CellRequests.byShard(
                                                table,
                                                rows.stream()
                                                        .filter(row -> isWanted.test(row.key()))
                                                        .toList()),
                                        part -> part.send(same -> same, RowRoom.PROMISED))));
    }

    /// The deadline for the request that decides a commit of these rows.
    Duration timeLeft(List<KvCells.RowWrite> rows) {
        long startNanos = nanos();
        long leftNanos =
                decisionEndNanos.orElse(startNanos + WriteWindows.LENGTH.toNanos()) - startNanos;
        Set<String> admitted = new TreeSet<>();
        for (KvCells.RowWrite row : rows) {
            if (!admitted.add(row.keyspace())) continue;
            WriteWindows.Window window =
                    windows.find(table(row.keyspace()).id(), startNanos)
                            .orElseGet(() -> openWindow(row));
            if (row.version() < window.oldestVersion())
                throw new KvException(
                        KvException.Kind.SERIALIZATION,
                        "could not serialize access due to a concurrent schema change");
            leftNanos = Math.min(leftNanos, window.endNanos() - startNanos);
        }
        long leftMillis = (startNanos + leftNanos - nanos()) / 1_000_000;
        if (leftMillis > 0) return Duration.ofMillis(leftMillis);
        throw new KvException(
                KvException.Kind.UNAVAILABLE,
                "the replicas have not answered in time, so nothing was written; retry");
    }

    private WriteWindows.Window openWindow(KvCells.RowWrite row) {
        Table table = table(row.keyspace());
        Bytes key = CellLayout.oldestVersion(CellRequests.shardStart(table, row.key()));
        long askedNanos = nanos();
        Optional<Row> found =
                keyspaces.call(() ->
                        table.withReplicas(ReplicaCount.ONE)
                                .get(key, ReadOptions.at(CellBatches.weakestLevel(table))));
        return windows.open(
                table.id(),
                found.map(its -> RowCells.newestTimestamp(Cells.decode(its.value()))).orElse(0L),
                askedNanos);
    }

    @Override
    public List<Cells> getAll(String keyspace, List<Bytes> keys, ReadLevel level) {
        return get(table(keyspace), keys, level);
    }

    @Override
    public List<Cells> getAtAllReplicas(String keyspace, List<Bytes> keys) {
        return getAt(ReplicaCount.ALL, table(keyspace), keys);
    }

    @Override
    public List<Cells> getAtAnyReplica(String keyspace, List<Bytes> keys) {
        return getAt(ReplicaCount.ONE, table(keyspace), keys);
    }

    private List<Cells> getAt(ReplicaCount count, Table table, List<Bytes> keys) {
        return get(table.withReplicas(count), keys, ReadLevel.of(CellBatches.weakestLevel(table)));
    }

    private List<Cells> get(Table table, List<Bytes> keys, ReadLevel level) {
        List<List<Bytes>> open =
                CellRequests.byShard(
                                table,
                                keys.stream()
                                        .map(key -> new Mutation.Put(key, Bytes.EMPTY))
                                        .toList())
                        .stream()
                        .map(shard -> shard.rows().stream().map(Mutation.Put::key).toList())
                        .toList();
        Map<Bytes, Cells> found = new TreeMap<>();
        while (!open.isEmpty()) open = fetch(table, open, level, found);
        return keys.stream().map(key -> found.getOrDefault(key, Cells.NONE)).toList();
    }

    /// Returns the keys for which the answers had no room.
    private List<List<Bytes>> fetch(
            Table table, List<List<Bytes>> groups, ReadLevel level, Map<Bytes, Cells> found) {
        Iterator<Result.Rows> answers =
                read(table, groups.stream().<Query>map(Query.Get::new).toList(), level).iterator();
        List<List<Bytes>> rest = new ArrayList<>();
        for (List<Bytes> keys : groups) {
            Result.Rows answer = answers.next();
            for (Row row : answer.rows()) found.put(row.key(), Cells.decode(row.value()));
            if (answer.continuation().isEmpty()) continue;
            requireThread();
            rest.add(keys.subList(keys.indexOf(answer.continuation()), keys.size()));
        }
        return rest;
    }

    private List<Result.Rows> read(Table table, List<Query> queries, ReadLevel level) {
        return ask(table, queries, level).stream()
                .map(done -> (Result.Rows) done.result())
                .toList();
    }

    List<Outcome.Done> ask(Table table, List<Query> queries, ReadLevel level) {
        return keyspaces.read(
                table,
                level,
                at ->
                        requests.ask(
                                queries,
                                queries,
                                query ->
                                        new LevelReads(client)
                                                .readCells(table, query, at, keyspaces.cells)));
    }

    List<Cells> getOwnWrites(String keyspace, List<Bytes> keys) {
        boolean isAllowed =
                table(keyspace)
                        .policy()
                        .floor()
                        .filter(floor -> !Consistency.READ_YOUR_WRITES.isAtLeast(floor))
                        .isEmpty();
        return getAll(
                keyspace,
                keys,
                ReadLevel.of(isAllowed ? Consistency.READ_YOUR_WRITES : Consistency.CAUSAL));
    }

    @Override
    public KvPage scan(KvScan scan, ReadLevel level) {
        return page(table(scan.keyspace()), scan, level);
    }

    @Override
    public KvPage scanAllReplicas(KvScan scan) {
        Table table = table(scan.keyspace());
        return page(
                table.withReplicas(ReplicaCount.ALL),
                scan,
                ReadLevel.of(CellBatches.weakestLevel(table)));
    }

    private KvPage page(Table table, KvScan scan, ReadLevel level) {
        requireThread();
        Result.Rows page =
                read(
                                table,
                                List.of(
                                        new Query.Scan(
                                                scan.from(),
                                                scan.to(),
                                                ScanConversions.limit(scan),
                                                ScanConversions.start(scan))),
                                level)
                        .getFirst();
        return ScanConversions.of(scan, page.rows(), page.continuation());
    }

    @Override
    public void write(List<KvCells.RowWrite> rows, ReadSession session) {
        begin(rows, session).alone(new CellBatches(client, keyspaces, false));
    }

    @Override
    public void writeWith(
            List<KvCells.RowWrite> rows,
            ReadSession session,
            KvTransaction transaction,
            Runnable commitStore) {
        requireThread();
        begin(rows, session)
                .with(
                        new CellBatches(client, keyspaces, false),
                        table(main),
                        transaction,
                        commitStore);
    }

    @Override
    public void writeEntries(List<KvCells.RowWrite> rows) {
        new CellCommit(this, requests, counters, rows, new ReadSession()).writeEntries();
    }

    @Override
    public void writeLater(String keyspace, List<Mutation.Put> rows) {
        // A lookup could fail, and the caller has neither read nor written a table that it has not
        // found.
        Table table = tables.get(keyspace);
        if (table != null) requests.sendAndForget(CellRequests.byShard(table, rows));
    }

    @Override
    public KvOwners owners(String keyspace) {
        return new ClusterOwners(this, keyspaces, table(keyspace).withReplicas(ReplicaCount.ONE));
    }

    @Override
    public void noteWritten(String keyspace) {
        keyspaces.cells.noteWrite(keyspace);
        onWrite.run();
    }

    private CellCommit begin(List<KvCells.RowWrite> rows, ReadSession session) {
        onWrite.run();
        if (commit == null) commit = new CellCommit(this, requests, counters, rows, session);
        return commit;
    }

    @Override
    public void forgetSuspended() {
        requests.forgetSuspended();
        if (commit != null) commit.close();
        commit = null;
    }

    @Override
    public void load(String keyspace, List<Mutation.Put> rows) {
        requireThread();
        withoutEffect(() ->
                requests.ask(
                        "load",
                        CellRequests.byShard(table(keyspace), rows),
                        part ->
                                part.send(
                                        table -> table.withReplicas(ReplicaCount.ALL),
                                        Bytes.EMPTY)));
    }

    @Override
    public void excludeEarlierWriters(List<String> names, long version) {
        Bytes cells = Cells.of(Cell.marker(version)).encode();
        for (String keyspace : names)
            load(
                    keyspace,
                    ShardRanges.of(table(keyspace).policy()).stream()
                            .map(shard ->
                                    new Mutation.Put(CellLayout.oldestVersion(shard.from()), cells))
                            .toList());
        long endNanos = nanos() + DECISION_TIME.toNanos();
        while (endNanos - nanos() > 0) requests.sleep(POLL);
    }

    @Override
    public void completeBatches() {
        if (!keyspaces.call(() -> new BatchReplay(client, keyspaces).completeAll(main)))
            throw new KvException(
                    KvException.Kind.UNAVAILABLE,
                    "a logged batch still waits for its replicas; retry when all nodes are up");
    }

    @Override
    public void delete(String keyspace, List<KvPage.Entry> rows) {
        List<Mutation.Put> deletions =
                rows.stream()
                        .map(row ->
                                new Mutation.Put(
                                        row.key(),
                                        RowCells.erasure(Cells.decode(row.value())).encode()))
                        .toList();
        keyspaces.run(() ->
                requests.ask(
                        "deletion",
                        CellRequests.byShard(table(keyspace), deletions),
                        part -> part.send(table -> table, Bytes.EMPTY)));
    }

    @Override
    public int randomInt() {
        return (int) client.runtime().randomLong();
    }

    @Override
    public Slots slots() {
        return keyspaces.cells.slots;
    }

    @Override
    public List<String> nodeNames() {
        ClusterCatalog catalog = client.catalog(ReadOptions.at(Consistency.EVENTUAL));
        return keyspaces.call(() ->
                Stream.concat(catalog.nodes().stream(), catalog.removedNodes().stream())
                        .map(NodeEntry::name)
                        .distinct()
                        .toList());
    }

    void noteWrites(List<KvCells.RowWrite> rows) {
        for (KvCells.RowWrite row : rows) keyspaces.cells.noteWrite(row.keyspace());
    }

    @Override
    public boolean takeWritten(String keyspace) {
        return keyspaces.cells.takeWritten(keyspace);
    }

    @Override
    public void countConflicts(int count) {
        if (count > 0) keyspaces.cells.conflicts.add(count);
    }

    /// Call it just before a batch is logged. A conversion waits for the batches of its table.
    void awaitUnfenced(List<CellRequests.ShardRows> writes) {
        long endNanos = nanos() + CapstanClient.DEFAULT_DEADLINE.toNanos();
        while (true) {
            TableFence.Stage stage = keyspaces.call(() -> fenceOf(writes));
            if (!stage.includes(TableFence.Stage.NO_BATCHES)) return;
            if (stage == TableFence.Stage.REPLACED || nanos() - endNanos > 0)
                throw new KvException(
                        KvException.Kind.SERIALIZATION,
                        "could not serialize access: ALTER TABLE is giving a table another policy");
            requests.sleep(POLL);
        }
    }

    TableFence.Stage fenceOf(List<CellRequests.ShardRows> writes) {
        return new KnownFences(client).stageOf(writes.stream().map(write -> write.table().id()));
    }

    void requireThread() {
        keyspaces.requireThread();
    }

    void run(Runnable calls) {
        keyspaces.runOnAnyThread(calls);
    }

    /// For writes that no reader sees yet. Whatever their outcome, the transaction has not
    /// committed.
    void withoutEffect(Runnable writes) {
        try {
            run(writes);
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.UNKNOWN_COMMIT) throw failure;
            throw new KvException(
                    KvException.Kind.UNAVAILABLE,
                    "too few replicas have answered, so no row was changed; retry when more nodes are up");
        }
    }
}
