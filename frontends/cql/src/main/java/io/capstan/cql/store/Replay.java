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
import io.capstan.serving.batch.BatchLog;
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
        every(BatchLog.INTERVAL, new CellTables(requests)::declareOwnTables);
        every(BatchLog.INTERVAL, () -> scanAll(view.tables(BatchTable.TABLE), this::replayBatch));
        every(REGISTER_INTERVAL, this::replayRegisters);
    }

    private void every(Duration pause, Supplier<Promise<?>> round) {
        GatewayLoop loop = requests.node().loop();
        loop.pause(pause)
                .then(_ -> StoreFailure.outcomeOf(round.get()))
                .always(() -> every(pause, round))
                .whenDone(_ -> {}, loop::reportDefect);
    }

    private Promise<?> replayBatch(TableEntry log, Row row) {
        return BatchTable.recordIn(row)
                .filter(record -> BatchLog.isAbandoned(record, requests.node().loop().wallMillis()))
                .map(record ->
                        new BatchLog<>(new BatchTable(requests))
                                .replay(new BatchTable.Entry(log, row.key()), record))
                .orElse(Promise.of(false));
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
