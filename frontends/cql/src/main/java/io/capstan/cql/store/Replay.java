package io.capstan.cql.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Query;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.serving.cluster.ClusterView;
import io.capstan.serving.cluster.GatewayLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Completes what gateways have begun and left: logged batches, and conditional writes that were
/// chosen. It must happen long before a later deletion of their rows is forgotten.
///
/// Every gateway does it, since any may be cut off; writing twice changes nothing.
final class Replay {
    private static final Duration BATCH_INTERVAL = Duration.ofSeconds(5);

    /// The next serial operation completes a register anyway, and there may be many.
    static final Duration REGISTER_INTERVAL = Duration.ofMinutes(2);

    /// Until then the gateway that began a write is still at it.
    private static final long MIN_AGE_MILLIS = TableRequests.DEADLINE.toMillis();

    private static final int PAGE_ROWS = 256;

    /// Deals with one row. If it fails, the next round tries again.
    private interface RowTask {
        Promise<?> run(TableEntry table, Row row);
    }

    private final TableRequests requests;
    private final ClusterView view;
    private List<TableId> unneededBefore = List.of();

    Replay(TableRequests requests) {
        this.requests = requests;
        view = requests.node().view();
    }

    void start() {
        every(BATCH_INTERVAL, new CellTables(requests)::declareOwnTables);
        every(
                BATCH_INTERVAL,
                () -> scanAll(view.table(BatchLog.TABLE).stream().toList(), this::replayBatch));
        every(REGISTER_INTERVAL, this::replayRegisters);
    }

    private void every(Duration pause, Supplier<Promise<?>> round) {
        GatewayLoop loop = requests.node().loop();
        loop.pause(pause)
                .then(_ -> StoreFailure.outcomeOf(round.get()))
                .always(() -> every(pause, round))
                .whenDone(_ -> {}, loop::reportDefect);
    }

    /// A replica that was away may show a batch that is long done, and whose rows were deleted
    /// since. So a majority is asked first.
    private Promise<?> replayBatch(TableEntry log, Row row) {
        RowWrite.Stored batch = RowWrite.Stored.decode(row.value());
        if (batch == null || !isOld(batch.time())) return Promise.done();
        return requests.read(log, row.key(), Requests.get(row.key()), Level.QUORUM)
                .then(found -> Promise.forEach(found.rows(), each -> completeBatch(log, each)));
    }

    private Promise<?> completeBatch(TableEntry log, Row row) {
        RowWrite.Stored batch = RowWrite.Stored.decode(row.value());
        if (batch == null) return Promise.done();
        return StoreFailure.outcomeOf(complete(batch.writes()))
                .then(outcome -> {
                    if (outcome instanceof StoreOutcome.Done)
                        new BatchLog(requests).delete(log, row.key());
                    return outcome instanceof StoreOutcome.Invalid
                            ? completeRowByRow(log, row.key(), batch)
                            : Promise.done();
                });
    }

    /// A full row keeps its write in the log until it has room. The others leave the log, or they
    /// would come back after a later deletion is forgotten. Entries of indexes precede their rows.
    private Promise<Nothing> completeRowByRow(TableEntry log, Bytes key, RowWrite.Stored batch) {
        List<RowWrite> all = batch.writes().stream().flatMap(RowWrite::rowByRow).toList();
        List<RowWrite> waiting = new ArrayList<>();
        return Promise.forEach(
                        all,
                        write ->
                                completeOrKeep(write, waiting)
                                        .then(_ -> requests.node().loop().pause(Duration.ZERO)))
                .map(done -> {
                    if (waiting.size() < all.size())
                        new BatchLog(requests)
                                .reduce(log, key, new RowWrite.Stored(batch.time(), waiting));
                    return done;
                });
    }

    private Promise<Nothing> completeOrKeep(RowWrite write, List<RowWrite> waiting) {
        Supplier<Promise<Nothing>> keep =
                () -> {
                    waiting.add(write);
                    return Promise.done();
                };
        return waiting.stream().anyMatch(each -> each.role() == RowWrite.Role.INDEX_ENTRIES)
                ? keep.get()
                : complete(List.of(write)).recover(StoreFailure.class, _ -> keep.get());
    }

    /// The table of registers is younger than its table, so a catalog that has only it is not late.
    /// But a restore drops a table and creates it again, so it must be missing in two rounds.
    private Promise<?> replayRegisters() {
        SortedSet<String> needed = new TreeSet<>();
        for (TableEntry table : view.tables("")) needed.add(CellTables.registersOf(table.name()));
        List<TableEntry> tables = new ArrayList<>();
        List<TableId> unneeded = new ArrayList<>();
        for (TableEntry table : view.tables(CellTables.REGISTERS_PREFIX)) {
            if (needed.contains(table.name())) tables.add(table);
            else if (unneededBefore.contains(table.id())) requests.cluster().dropTable(table);
            else unneeded.add(table.id());
        }
        unneededBefore = unneeded;
        return scanAll(tables, this::replayRegister);
    }

    /// One replica may show a write that was never chosen, so the register is read again.
    private Promise<?> replayRegister(TableEntry table, Row row) {
        if (Register.of(List.of(row)).pending().isEmpty() || !isOld(row.version().millis()))
            return Promise.done();
        return requests.read(table, row.key(), Requests.get(row.key()), Level.SERIAL)
                .then(found -> {
                    Register register = Register.of(found.rows());
                    if (register.pending().isEmpty()) return Promise.done();
                    return complete(register.pending())
                            .then(_ -> register.clear(requests, table, row.key()))
                            .map(_ -> Nothing.NOTHING);
                });
    }

    private boolean isOld(long millis) {
        return Math.abs(requests.node().loop().wallMillis() - millis) >= MIN_AGE_MILLIS;
    }

    private Promise<Nothing> complete(List<RowWrite> writes) {
        return new RowWriter(requests).complete(writes, Level.QUORUM);
    }

    /// Shard by shard, so that one without live replicas does not hide the others.
    private Promise<?> scanAll(List<TableEntry> tables, RowTask task) {
        return Promise.forEach(
                tables,
                table ->
                        Promise.forEach(
                                List.copyOf(view.shards(table.id())),
                                shard -> StoreFailure.outcomeOf(scan(table, shard.range(), task))));
    }

    private Promise<?> scan(TableEntry table, KeyRange keys, RowTask task) {
        Bytes[] after = {Bytes.EMPTY};
        return Promise.until(() -> {
            var scan = new Query.Scan(keys.from(), keys.until(), PAGE_ROWS, after[0]);
            return requests.read(table, keys.from(), scan, Level.ONE)
                    .then(page -> {
                        after[0] = page.continuation();
                        return Promise.forEach(
                                page.rows(), row -> StoreFailure.outcomeOf(task.run(table, row)));
                    })
                    .map(_ -> after[0].isEmpty());
        });
    }
}
