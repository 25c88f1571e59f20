package io.capstan.cql.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.request.RequestLimits;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.BackgroundJob;
import io.capstan.serving.cluster.Cluster;
import io.capstan.serving.session.User;
import java.util.ArrayList;
import java.util.List;

/// The [RowStore] of one gateway, on the tables of its cluster.
public final class ClusterRowStore implements RowStore {
    /// The most rows that one round of a serial read returns; each round is linearizable by itself.
    private static final int MAX_SERIAL_ROWS = 10_000;

    private final TableRequests requests;
    private final SerialQueues serialQueues;

    public ClusterRowStore(GatewayNode node) {
        this(node, RequestLimits.MAX_VALUE_BYTES);
    }

    /// `maxRecordBytes`: a larger logged batch or conditional write is refused.
    public ClusterRowStore(GatewayNode node, int maxRecordBytes) {
        requests =
                new TableRequests(
                        node, node.cluster(), new LiveReplicas(node.view()), maxRecordBytes);
        serialQueues = new SerialQueues(requests);
    }

    private ClusterRowStore(TableRequests requests, SerialQueues serialQueues) {
        this.requests = requests;
        this.serialQueues = serialQueues;
    }

    /// Call it once, before the first request.
    public void start() {
        GatewayNode node = requests.node();
        requests.replicas().refresh();
        node.view().onChange(requests.replicas()::refresh);
        new Replay(through(node.background())).start();
    }

    private TableRequests through(Cluster cluster) {
        return new TableRequests(
                requests.node(), cluster, requests.replicas(), requests.maxRecordBytes());
    }

    @Override
    public RowStore as(User user) {
        return new ClusterRowStore(through(requests.node().cluster(user)), serialQueues);
    }

    /// The batch log is made now, so that it is there when the cluster is cut in two.
    @Override
    public Promise<Nothing> create(String table, DeclaredReplicas replication) {
        return new BatchRegions(requests)
                .prepare(replication)
                .then(_ -> new CellTables(requests).create(table, replication));
    }

    @Override
    public Promise<Nothing> alter(String table, DeclaredReplicas replication) {
        return new CellTables(requests)
                .alter(table, replication)
                .then(_ -> new BatchRegions(requests).prepare(replication));
    }

    @Override
    public Promise<Nothing> drop(String table) {
        return new CellTables(requests).drop(table);
    }

    @Override
    public Promise<Nothing> write(List<PartitionUpdate> updates, boolean logged, Level level) {
        List<RowWrite> writes = RowWrite.of(updates);
        RowWriter writer = new RowWriter(requests);
        int parts = 0;
        boolean counts = false;
        for (RowWrite write : writes) {
            if (write.role() != RowWrite.Role.INDEX_ENTRIES) parts++;
            counts |= write.role() == RowWrite.Role.INCREMENTS;
        }
        StoreOutcome refusal = RowWrite.refusal(writes);
        if (refusal == null) refusal = writer.shortage(writes, level);
        // A partition's update that is too large for one request stays atomic through the log.
        boolean needsLog = !counts && (parts > updates.size() || (logged && parts > 1));
        StoreOutcome.Step step =
                updates.size() <= 1
                        ? StoreOutcome.Step.SIMPLE
                        : logged ? StoreOutcome.Step.BATCH : StoreOutcome.Step.UNLOGGED_BATCH;
        if (refusal instanceof StoreOutcome.Unavailable && level == Level.ANY && !counts)
            return new BatchTable(requests).postpone(writes, step);
        if (refusal != null) return StoreFailure.of(refusal);
        if (needsLog) return new BatchTable(requests).storeAndWrite(writes, level, step);
        return writer.write(writes, level, counts ? StoreOutcome.Step.COUNTER : step);
    }

    @Override
    public Promise<Nothing> read(
            RowQuery query, Level level, int expectedRows, RowVisitor visitor) {
        if (level.isSerial()) {
            if (query instanceof RowQuery.Partition partition)
                return readSerially(
                        partition, level, Math.clamp(expectedRows, 1, MAX_SERIAL_ROWS), visitor);
            return StoreFailure.of(
                    new StoreOutcome.Invalid(
                            "SERIAL/LOCAL_SERIAL consistency may only be requested for one partition at a time"));
        }
        RowAssembler rows =
                new RowAssembler(query.table().clustered(), requests.nowSeconds(), visitor);
        return switch (query) {
            case RowQuery.Tokens tokens when tokens.first() > tokens.last() -> Promise.done();
            case RowQuery.Indexed indexed when indexed.range().first() > indexed.range().last() ->
                    Promise.done();
            case RowQuery.Partition partition ->
                    new PartitionRead(requests, partition, level, expectedRows, rows).start();
            case RowQuery.Tokens tokens ->
                    new TokenRead(requests, tokens, level, expectedRows, rows).start();
            case RowQuery.Indexed indexed ->
                    new IndexRead(requests, indexed, level, expectedRows, rows).start();
        };
    }

    private Promise<Nothing> readSerially(
            RowQuery.Partition query, Level level, int maxRows, RowVisitor visitor) {
        List<LiveRow> found = new ArrayList<>();
        SerialOperation.Decider keep =
                (statics, rows, _) -> {
                    found.clear();
                    found.add(statics);
                    found.addAll(rows);
                    return List.of();
                };
        var levels = new SerialOperation.Levels(level, Level.QUORUM, StoreOutcome.Step.READ);
        return runSerially(query, maxRows, keep, levels)
                .then(_ -> {
                    boolean wantsMore =
                            show(query, found.getFirst(), found.subList(1, found.size()), visitor);
                    boolean wasCut =
                            found.size() > maxRows
                                    || found.stream().skip(1).mapToLong(LiveRow::bytes).sum()
                                            >= SerialOperation.MAX_READ_BYTES;
                    if (!wantsMore || !wasCut || !query.table().clustered()) return Promise.done();
                    return readSerially(
                            new RowQuery.Partition(
                                    query.table(),
                                    query.partitionKey(),
                                    query.slices(),
                                    query.reversed(),
                                    found.getLast().clustering()),
                            level,
                            MAX_SERIAL_ROWS,
                            visitor);
                });
    }

    private static boolean show(
            RowQuery.Partition query, LiveRow statics, List<LiveRow> rows, RowVisitor visitor) {
        if (rows.isEmpty() && !statics.isEmpty())
            visitor.visit(query.partitionKey(), statics, null);
        for (LiveRow row : rows)
            if (visitor.visit(query.partitionKey(), statics, row) != RowVisitor.Next.ROW)
                return false;
        return true;
    }

    @Override
    public Promise<Nothing> compareAndSet(
            RowQuery.Partition query, int maxRows, Decision decision, Level commit) {
        SerialOperation.Decider decider =
                (statics, rows, timestamp) -> {
                    PartitionUpdate update = decision.decide(statics, rows, timestamp);
                    return update == null ? List.of() : RowWrite.of(List.of(update));
                };
        return runSerially(
                query,
                maxRows,
                decider,
                new SerialOperation.Levels(Level.SERIAL, commit, StoreOutcome.Step.CAS));
    }

    private Promise<Nothing> runSerially(
            RowQuery.Partition query,
            int maxRows,
            SerialOperation.Decider decider,
            SerialOperation.Levels levels) {
        Bytes head = RowWrite.headOf(query.partitionKey());
        return requests.table(query.table().name())
                .then(table -> {
                    StoreOutcome shortage =
                            requests.replicas().shortage(table, head, levels.serial());
                    if (shortage != null) throw new StoreFailure(shortage);
                    return new CellTables(requests).registers(table);
                })
                .map(registers ->
                        new SerialOperation(requests, registers, query, maxRows, decider, levels))
                .then(serialQueues::add);
    }

    @Override
    public Promise<Nothing> buildIndex(StoredTable table, StoredIndex index, BackgroundJob job) {
        return requests.table(table.name()).then(new IndexBuild(requests, index, job)::run);
    }
}
