package io.capstan.cql.store;

import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Query;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.serving.cluster.ClusterView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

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

    /// Deals with one row, and then runs the task.
    private interface RowTask {
        void run(TableEntry table, Row row, Runnable then);
    }

    private final TableRequests requests;
    private final ClusterView view;

    Replay(TableRequests requests) {
        this.requests = requests;
        view = requests.node().view();
    }

    void start() {
        requests.after(BATCH_INTERVAL, this::declareOwnTables);
        requests.after(BATCH_INTERVAL, this::replayBatches);
        requests.after(REGISTER_INTERVAL, () -> replayRegisters(List.of()));
    }

    private void replayBatches() {
        Optional<TableEntry> log = view.table(BatchLog.TABLE);

        scanAll(
                log.stream().toList(),
                this::replayBatch,
                () -> requests.after(BATCH_INTERVAL, this::replayBatches));
    }

    private void declareOwnTables() {
        new CellTables(requests)
                .declareOwnTables(() -> requests.after(BATCH_INTERVAL, this::declareOwnTables));
    }

    /// A replica that was away may show a batch that is long done, and whose rows were deleted
    /// since. So a majority is asked first.
    private void replayBatch(TableEntry log, Row row, Runnable then) {
        RowWrite.Stored batch = RowWrite.Stored.decode(row.value());
        if (batch == null || !isOld(batch.time())) {
            then.run();
            return;
        }

        requests.read(
                log,
                row.key(),
                Requests.get(row.key()),
                Level.QUORUM,
                found -> {
                    if (found.rows().isEmpty()) then.run();
                    else completeBatch(log, found.rows().getFirst(), then);
                },
                _ -> then.run());
    }

    private void completeBatch(TableEntry log, Row row, Runnable then) {
        RowWrite.Stored batch = RowWrite.Stored.decode(row.value());
        if (batch == null) {
            then.run();
            return;
        }
        new RowWriter(requests)
                .complete(
                        batch.writes(),
                        Level.QUORUM,
                        outcome -> {
                            if (outcome instanceof StoreOutcome.Done)
                                new BatchLog(requests).delete(log, row.key());
                            if (outcome instanceof StoreOutcome.Invalid)
                                completeRowByRow(log, row.key(), batch, then);
                            else then.run();
                        });
    }

    /// A full row keeps its write in the log until it has room. The others leave the log, or they
    /// would come back after a later deletion is forgotten. Entries of indexes precede their rows.
    private void completeRowByRow(TableEntry log, Bytes key, RowWrite.Stored batch, Runnable then) {
        List<RowWrite> all = batch.writes().stream().flatMap(RowWrite::rowByRow).toList();
        List<RowWrite> waiting = new ArrayList<>();
        inTurn(
                all.iterator(),
                (write, next) -> {
                    Runnable keep =
                            () -> {
                                waiting.add(write);
                                next.run();
                            };
                    if (waiting.stream()
                            .anyMatch(each -> each.role() == RowWrite.Role.INDEX_ENTRIES))
                        keep.run();
                    else complete(List.of(write), next, keep);
                },
                () -> {
                    if (waiting.size() < all.size())
                        new BatchLog(requests)
                                .reduce(log, key, new RowWrite.Stored(batch.time(), waiting));
                    then.run();
                });
    }

    /// The table of registers is younger than its table, so a catalog that has only it is not late.
    /// But a restore drops a table and creates it again, so it must be missing in two rounds.
    private void replayRegisters(List<TableId> unneededBefore) {
        SortedSet<String> needed = new TreeSet<>();
        for (TableEntry table : view.tables("")) needed.add(CellTables.registersOf(table.name()));
        List<TableEntry> tables = new ArrayList<>();
        List<TableId> unneeded = new ArrayList<>();
        for (TableEntry table : view.tables(CellTables.REGISTERS_PREFIX)) {
            if (needed.contains(table.name())) tables.add(table);
            else if (unneededBefore.contains(table.id()))
                requests.cluster().dropTable(table, _ -> {});
            else unneeded.add(table.id());
        }
        scanAll(
                tables,
                this::replayRegister,
                () -> requests.after(REGISTER_INTERVAL, () -> replayRegisters(unneeded)));
    }

    /// One replica may show a write that was never chosen, so the register is read again.
    private void replayRegister(TableEntry table, Row row, Runnable then) {
        if (Register.of(List.of(row)).pending().isEmpty() || !isOld(row.version().millis())) {
            then.run();
            return;
        }
        requests.read(
                table,
                row.key(),
                Requests.get(row.key()),
                Level.SERIAL,
                found -> {
                    Register register = Register.of(found.rows());
                    if (register.pending().isEmpty()) then.run();
                    else
                        complete(
                                register.pending(),
                                () -> register.clear(requests, table, row.key(), then),
                                then);
                },
                _ -> then.run());
    }

    private boolean isOld(long millis) {
        return Math.abs(requests.node().loop().wallMillis() - millis) >= MIN_AGE_MILLIS;
    }

    private void complete(List<RowWrite> writes, Runnable completed, Runnable failed) {
        new RowWriter(requests)
                .complete(
                        writes,
                        Level.QUORUM,
                        outcome ->
                                (outcome instanceof StoreOutcome.Done ? completed : failed).run());
    }

    /// Shard by shard, so that one without live replicas does not hide the others.
    private void scanAll(List<TableEntry> tables, RowTask task, Runnable then) {
        List<Consumer<Runnable>> scans = new ArrayList<>();
        for (TableEntry table : tables)
            for (ShardDescriptor shard : view.shards(table.id()))
                scans.add(next -> scan(table, shard.range(), Bytes.EMPTY, task, next));
        inTurn(scans.iterator(), Consumer::accept, then);
    }

    private void scan(TableEntry table, KeyRange keys, Bytes after, RowTask task, Runnable then) {
        requests.read(
                table,
                keys.from(),
                new Query.Scan(keys.from(), keys.until(), PAGE_ROWS, after),
                Level.ONE,
                page ->
                        inTurn(
                                page.rows().iterator(),
                                (row, next) -> task.run(table, row, next),
                                page.continuation().isEmpty()
                                        ? then
                                        : () -> scan(table, keys, page.continuation(), task, then)),
                _ -> then.run());
    }

    private <T> void inTurn(Iterator<T> items, BiConsumer<T, Runnable> step, Runnable then) {
        if (items.hasNext())
            step.accept(
                    items.next(),
                    () -> requests.node().loop().execute(() -> inTurn(items, step, then)));
        else then.run();
    }
}
