package io.capstan.cql.store;

import io.capstan.core.Bytes;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.request.RequestLimits;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.Cluster;
import io.capstan.serving.session.User;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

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
    public void create(String table, DeclaredReplicas replication, Consumer<StoreOutcome> done) {
        new BatchLog(requests)
                .withLog(_ -> new CellTables(requests).create(table, replication, done), done);
    }

    @Override
    public void alter(String table, DeclaredReplicas replication, Consumer<StoreOutcome> done) {
        new CellTables(requests).alter(table, replication, done);
    }

    @Override
    public void drop(String table, Consumer<StoreOutcome> done) {
        new CellTables(requests).drop(table, done);
    }

    @Override
    public void write(
            List<PartitionUpdate> updates,
            boolean logged,
            Level level,
            Consumer<StoreOutcome> done) {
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
            new BatchLog(requests).postpone(writes, step, done);
        else if (refusal != null) done.accept(refusal);
        else if (needsLog) new BatchLog(requests).write(writes, level, step, done);
        else writer.write(writes, level, counts ? StoreOutcome.Step.COUNTER : step, done);
    }

    @Override
    public void read(
            RowQuery query,
            Level level,
            int expectedRows,
            RowVisitor visitor,
            Consumer<StoreOutcome> done) {
        if (level.isSerial()) {
            if (query instanceof RowQuery.Partition partition)
                readSerially(
                        partition,
                        level,
                        Math.clamp(expectedRows, 1, MAX_SERIAL_ROWS),
                        visitor,
                        done);
            else
                done.accept(
                        new StoreOutcome.Invalid(
                                "SERIAL/LOCAL_SERIAL consistency may only be requested for one partition at a time"));
            return;
        }
        RowAssembler rows =
                new RowAssembler(query.table().clustered(), requests.nowSeconds(), visitor);
        switch (query) {
            case RowQuery.Tokens tokens when tokens.first() > tokens.last() ->
                    done.accept(StoreOutcome.DONE);
            case RowQuery.Indexed indexed when indexed.range().first() > indexed.range().last() ->
                    done.accept(StoreOutcome.DONE);
            case RowQuery.Partition partition ->
                    new PartitionRead(requests, partition, level, expectedRows, rows, done).start();
            case RowQuery.Tokens tokens ->
                    new TokenRead(requests, tokens, level, expectedRows, rows, done).start();
            case RowQuery.Indexed indexed ->
                    new IndexRead(requests, indexed, level, expectedRows, rows, done).start();
        }
    }

    private void readSerially(
            RowQuery.Partition query,
            Level level,
            int maxRows,
            RowVisitor visitor,
            Consumer<StoreOutcome> done) {
        List<LiveRow> found = new ArrayList<>();
        SerialOperation.Decider keep =
                (statics, rows, _) -> {
                    found.clear();
                    found.add(statics);
                    found.addAll(rows);
                    return List.of();
                };
        runSerially(
                query,
                maxRows,
                keep,
                new SerialOperation.Levels(level, Level.QUORUM, StoreOutcome.Step.READ),
                outcome -> {
                    boolean wantsMore =
                            outcome instanceof StoreOutcome.Done
                                    && show(
                                            query,
                                            found.getFirst(),
                                            found.subList(1, found.size()),
                                            visitor);
                    boolean wasCut =
                            found.size() > maxRows
                                    || found.stream().skip(1).mapToLong(LiveRow::bytes).sum()
                                            >= SerialOperation.MAX_READ_BYTES;
                    if (wantsMore && wasCut && query.table().clustered())
                        readSerially(
                                new RowQuery.Partition(
                                        query.table(),
                                        query.partitionKey(),
                                        query.slices(),
                                        query.reversed(),
                                        found.getLast().clustering()),
                                level,
                                MAX_SERIAL_ROWS,
                                visitor,
                                done);
                    else done.accept(outcome);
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
    public void compareAndSet(
            RowQuery.Partition query,
            int maxRows,
            Decision decision,
            Level commit,
            Consumer<StoreOutcome> done) {
        SerialOperation.Decider decider =
                (statics, rows, timestamp) -> {
                    PartitionUpdate update = decision.decide(statics, rows, timestamp);
                    return update == null ? List.of() : RowWrite.of(List.of(update));
                };
        runSerially(
                query,
                maxRows,
                decider,
                new SerialOperation.Levels(Level.SERIAL, commit, StoreOutcome.Step.CAS),
                done);
    }

    private void runSerially(
            RowQuery.Partition query,
            int maxRows,
            SerialOperation.Decider decider,
            SerialOperation.Levels levels,
            Consumer<StoreOutcome> done) {
        requests.withTable(
                query.table().name(),
                table -> {
                    StoreOutcome shortage =
                            requests.replicas()
                                    .shortage(
                                            table,
                                            RowWrite.headOf(query.partitionKey()),
                                            levels.serial());
                    if (shortage != null) done.accept(shortage);
                    else
                        new CellTables(requests)
                                .withRegisters(
                                        table,
                                        registers ->
                                                serialQueues.add(
                                                        new SerialOperation(
                                                                requests, registers, query, maxRows,
                                                                decider, levels, done)),
                                        done);
                },
                done);
    }

    @Override
    public void buildIndex(StoredTable table, StoredIndex index, Consumer<StoreOutcome> done) {
        requests.withTable(
                table.name(),
                entry -> new IndexBuild(requests, index, done).continueAfter(entry, Bytes.EMPTY),
                done);
    }
}
