package io.capstan.sqlstore;

import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableFence;
import io.capstan.core.request.Mutation;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.kernel.cell.Increments;
import io.capstan.kernel.cell.RowRoom;
import io.capstan.sql.store.KvCells.RowWrite;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.ReadSession;
import io.capstan.sqlstore.CellRequests.ShardRows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One commit of rows of available tables. A single request decides it: the write of the rows if
/// they are in one shard, else that of their record in the batch log. Nothing before that request
/// has a visible effect.
///
/// After a [Suspension] it goes on where it was.
final class CellCommit {
    /// After so many waits it adds a total to a busy counter.
    private static final int MAX_WAITS = 20;

    /// A row with more bytes, or cells that weigh as much, is asked for room before a batch is
    /// logged.
    private static final int LARGE_ROW_BYTES = 16 << 10;

    private static final int CELL_BYTES = 80;

    private final ClusterCells cells;
    private final CellRequests requests;
    private final CounterTotals counters;
    private final List<RowWrite> rows;
    private final ReadSession session;

    /// With the cells that this commit gives their rows.
    private final Map<CounterTotals.Total, Cells> totals = new LinkedHashMap<>();

    private final List<ShardRows> writes = new ArrayList<>();
    private final List<ShardRows> large = new ArrayList<>();
    private @Nullable CompletableFuture<Boolean> turn;
    private int waits;
    private boolean hasEntries;
    private boolean mayTakeEffect;
    private boolean isDone;

    CellCommit(
            ClusterCells cells,
            CellRequests requests,
            CounterTotals counters,
            List<RowWrite> rows,
            ReadSession session) {
        this.session = session;
        this.cells = cells;
        this.requests = requests;
        this.counters = counters;
        this.rows = rows;
    }

    void alone(CellBatches log) {
        if (isDone) return;
        prepare();
        if (writes.size() == 1) {
            decideBy(writes.getFirst());
        } else {
            askForRoom();
            List<ShardRows> records =
                    log.recordsBesideRows(writes, cells.table(rows.getFirst().keyspace()).id());
            sendInvisible("staging", records.subList(0, records.size() - 1), Bytes.EMPTY);
            cells.awaitUnfenced(writes);
            log.requireRecent(records.getLast());
            decideBy(records.getLast());
            finish(
                    log,
                    records.getLast().table(),
                    records.stream().map(record -> record.rows().getFirst()).toList());
        }
        succeed();
    }

    void with(CellBatches log, Table main, KvTransaction transaction, Runnable commit) {
        prepare();
        askForRoom();
        List<Mutation.Put> records = log.recordsInTransaction(writes);
        for (Mutation.Put record : records)
            transaction.put(main.name(), record.key(), record.value());
        cells.awaitUnfenced(writes);
        decide(commit);
        finish(log, main, records);
        succeed();
    }

    void writeEntries() {
        if (!hasEntries) sendInvisible("entries", byShard(RowWrite::newEntries), Bytes.EMPTY);
        hasEntries = true;
    }

    private void prepare() {
        writeEntries();
        if (!writes.isEmpty()) return;
        takeTotals();
        large.clear();
        Iterator<CounterTotals.Total> held = List.copyOf(totals.keySet()).iterator();
        writes.addAll(
                byShard(row -> {
                    Cells written =
                            Increments.areIn(row.cells()) ? addTo(held.next(), row) : row.cells();
                    var put = List.of(new Mutation.Put(row.key(), written.encode()));
                    if (weightOf(row.seen()) + weightOf(written) <= LARGE_ROW_BYTES
                            || !RowRoom.mayGrow(written)) return put;
                    large.add(new ShardRows(cells.table(row.keyspace()), put));
                    return List.of();
                }));
        writes.addAll(large);
    }

    private static long weightOf(Cells row) {
        long bytes = 0;
        for (Cell cell : row.all())
            bytes += CELL_BYTES + cell.element().length() + cell.value().length();
        return bytes;
    }

    private Cells addTo(CounterTotals.Total total, RowWrite row) {
        Cells sums =
                Increments.resolve(
                        row.cells(), Objects.requireNonNull(total.stored), total.element, false);
        totals.put(total, sums);
        return sums;
    }

    private void takeTotals() {
        List<RowWrite> counting =
                rows.stream().filter(row -> Increments.areIn(row.cells())).toList();
        if (counting.isEmpty()) return;
        List<CounterTotals.CountedRow> wanted = counting.stream().map(this::counted).toList();
        while (totals.isEmpty())
            counters.take(wanted, waits < MAX_WAITS)
                    .ifPresentOrElse(
                            taken -> taken.forEach(total -> totals.put(total, Cells.NONE)),
                            () -> awaitTurn(wanted));
        if (turn != null) turn.complete(false);
        Map<String, List<CounterTotals.Total>> unknown = new TreeMap<>();
        Iterator<RowWrite> row = counting.iterator();
        for (CounterTotals.Total total : totals.keySet()) {
            String keyspace = row.next().keyspace();
            if (total.stored == null)
                unknown.computeIfAbsent(keyspace, _ -> new ArrayList<>()).add(total);
        }
        unknown.forEach(this::readTotals);
    }

    private void awaitTurn(List<CounterTotals.CountedRow> wanted) {
        waits++;
        if (turn == null || turn.isDone()) turn = counters.turnAt(wanted);
        requests.awaitBriefly(turn);
    }

    /// If the node's own writes are out of reach, the next attempt gets new totals.
    private void readTotals(String keyspace, List<CounterTotals.Total> unknown) {
        try {
            Iterator<Cells> stored =
                    cells.getOwnWrites(
                                    keyspace,
                                    unknown.stream().map(total -> total.row.key()).toList())
                            .iterator();
            unknown.forEach(total -> total.note(stored.next()));
        } catch (KvException failure) {
            unknown.forEach(counters::retire);
            throw failure;
        }
    }

    private CounterTotals.CountedRow counted(RowWrite row) {
        Cell increment =
                row.cells().all().stream()
                        .filter(cell -> cell.kind() == Cell.Kind.INCREMENT)
                        .findFirst()
                        .orElseThrow();
        return new CounterTotals.CountedRow(
                cells.table(row.keyspace()).id(),
                row.key(),
                increment.timestamp(),
                row.totalsPrefix());
    }

    private List<ShardRows> byShard(Function<RowWrite, List<Mutation.Put>> puts) {
        Map<String, List<Mutation.Put>> byKeyspace = new LinkedHashMap<>();
        for (RowWrite row : rows)
            byKeyspace
                    .computeIfAbsent(row.keyspace(), _ -> new ArrayList<>())
                    .addAll(puts.apply(row));
        List<ShardRows> all = new ArrayList<>();
        byKeyspace.forEach(
                (keyspace, its) -> all.addAll(CellRequests.byShard(cells.table(keyspace), its)));
        return all;
    }

    private void askForRoom() {
        cells.requireThread();
        sendInvisible("room", large, RowRoom.ASKING);
    }

    private void sendInvisible(String step, List<ShardRows> parts, Bytes context) {
        if (!parts.isEmpty())
            cells.withoutEffect(
                    () -> requests.ask(step, parts, part -> part.send(table -> table, context)));
    }

    private void decideBy(ShardRows write) {
        Duration left = mayTakeEffect ? Duration.ZERO : cells.timeLeft(rows);
        decide(() ->
                cells.run(() ->
                        requests.write(
                                        "decision",
                                        List.of(write),
                                        part ->
                                                part.send(
                                                        table -> table.withDeadline(left),
                                                        Bytes.EMPTY))
                                .forEach(session::wrote)));
    }

    private void decide(Runnable decision) {
        mayTakeEffect = true;
        try {
            decision.run();
        } catch (KvException failure) {
            mayTakeEffect = failure.kind() == KvException.Kind.UNKNOWN_COMMIT;
            throw failure;
        }
    }

    private void finish(CellBatches log, Table home, List<Mutation.Put> records) {
        try {
            if (CellBatches.isBesideRows(home)) requireSeenByConversions(home);
            log.finish(
                    home,
                    records,
                    () ->
                            requests.write(
                                            "rows",
                                            writes,
                                            part -> part.send(table -> table, RowRoom.PROMISED))
                                    .forEach(session::wrote));
        } catch (CapstanException failure) {
            throw new KvException(
                    KvException.Kind.UNKNOWN_COMMIT,
                    "the transaction is in the batch log, and its remaining rows take effect once their replicas accept them; do not repeat it. The cause: "
                            + failure.getMessage());
        }
    }

    /// A record in another table can arrive after a conversion has looked for the last time. Then
    /// none of its rows may be written, and [BatchReplay] decides.
    private void requireSeenByConversions(Table home) {
        List<ShardRows> elsewhere =
                writes.stream().filter(write -> !write.table().id().equals(home.id())).toList();
        if (cells.fenceOf(elsewhere).includes(TableFence.Stage.NO_WRITES))
            throw new KvException(
                    KvException.Kind.UNKNOWN_COMMIT,
                    "ALTER TABLE is giving a table another policy; all rows of the transaction will take effect, or none");
    }

    private void succeed() {
        isDone = true;
        for (RowWrite row : rows) cells.countConflicts(row.conflicts());
        mayTakeEffect = false;
        totals.forEach(CounterTotals.Total::note);
        close();
        requests.sendAndForget(byShard(RowWrite::oldEntries));
    }

    void close() {
        cells.noteWrites(rows);
        if (turn != null) turn.complete(false);
        totals.keySet().forEach(mayTakeEffect ? counters::retire : counters::release);
        totals.clear();
    }
}
