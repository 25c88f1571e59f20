package io.capstan.sqlstore;

import io.capstan.client.FinishedRequest;
import io.capstan.client.Promise;
import io.capstan.client.ReadOptions;
import io.capstan.client.Requests;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.request.Row;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.kernel.cell.RecordedWrites;
import io.capstan.kernel.cell.RecordedWrites.Part;
import io.capstan.kernel.cell.RowRoom;
import io.capstan.serving.batch.BatchLog;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.KvException;
import io.capstan.sqlstore.CellRequests.ShardRows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Where SQL keeps the records of the [BatchLog]. Its calls block, so their promises have ended
/// when they return.
///
/// A record is in the shard of its first row, and so as available as that. If its transaction has
/// other writes, it is one of them, in the database's main keyspace. It names tables by their ids,
/// because names come back after a restore.
///
/// A key ends with the batch's id and a number. A large batch beside its rows is staged: records
/// from 1 on count only while an empty record 0 exists.
///
/// In a main keyspace a process uses its ids again. So a replay changes a record there only if it
/// is still the one that it has read.
///
/// @param asksAllReplicas whether no record may be overlooked
record CellBatches(CapstanClient client, Keyspaces keyspaces, boolean asksAllReplicas)
        implements BatchLog.Store<CellBatches.Entry> {
    /// A batch that takes longer to stage is refused. After twice as long its records are removed.
    private static final Duration MAX_STAGING = Duration.ofMinutes(5);

    /// A record must hold the row, its key and a header.
    private static final int MAX_ROW_BYTES =
            RequestLimits.MAX_VALUE_BYTES - 2 * RequestLimits.MAX_KEY_BYTES;

    private static final int SUFFIX_BYTES = 2 * Long.BYTES + Integer.BYTES;

    /// The records of one batch; a replay has one at a time.
    ///
    /// @param found the value that the replay has read; null for the batch's own writer
    record Entry(Table home, List<Bytes> keys, @Nullable Bytes found) {}

    static boolean isBesideRows(Table home) {
        return !home.policy().has(Trait.TRANSACTIONS);
    }

    static Consistency weakestLevel(Table table) {
        return table.policy().floor().orElse(Consistency.EVENTUAL);
    }

    List<Mutation.Put> recordsInTransaction(List<ShardRows> writes) {
        Bytes id =
                Objects.requireNonNullElseGet(
                        keyspaces.cells.freeBatchIds.pollLast(), () -> newId(StorageKeys.BATCHES));
        List<Mutation.Put> rows = new ArrayList<>();
        for (RecordedWrites record : records(writes))
            rows.add(new Mutation.Put(key(id, rows.size()), record.encode()));
        return rows;
    }

    /// They lie in the table `homeId`, which is one of those written. The last one decides the
    /// batch.
    List<ShardRows> recordsBesideRows(List<ShardRows> writes, TableId homeId) {
        ShardRows beside =
                writes.stream()
                        .filter(write -> write.table().id().equals(homeId))
                        .findFirst()
                        .orElseGet(writes::getFirst);
        Table home = beside.table();
        Bytes first = beside.rows().getFirst().key();

        Bytes id = newId(CellLayout.batchLog(CellRequests.shardStart(home, first)));
        List<RecordedWrites> records = new ArrayList<>(records(writes));
        if (records.size() > 1) records.addFirst(new RecordedWrites(millis(), List.of()));
        List<ShardRows> rows = new ArrayList<>();
        for (RecordedWrites record : records)
            rows.add(
                    new ShardRows(
                            home,
                            List.of(new Mutation.Put(key(id, rows.size()), asCells(record)))));
        return rows.reversed();
    }

    /// The role of a part is the number of replicas that must take it, or 0 for the table's.
    private List<RecordedWrites> records(List<ShardRows> writes) {
        if (writes.stream()
                .flatMap(write -> write.rows().stream())
                .anyMatch(row -> row.value().length() > MAX_ROW_BYTES))
            throw new KvException(
                    KvException.Kind.TOO_LARGE,
                    "a row of over "
                            + MAX_ROW_BYTES
                            + " bytes must be the only write of its transaction");
        List<Part> parts =
                writes.stream()
                        .map(write ->
                                new Part(
                                        Long.toString(write.table().id().value()),
                                        write.table().replicaCount().number(),
                                        write.rows()))
                        .toList();
        return CellRequests.inGroups(
                        parts, part -> part.rows().stream().mapToInt(CellRequests::sizeOf).sum())
                .stream()
                .map(group -> new RecordedWrites(millis(), group))
                .toList();
    }

    private long millis() {
        return client.runtime().wallMillis();
    }

    private Bytes newId(Bytes prefix) {
        return new WireWriter().raw(prefix).i64(millis()).i64(client.runtime().randomLong()).take();
    }

    private static Bytes key(Bytes id, int number) {
        return new WireWriter().raw(id).i32(number).take();
    }

    private static Bytes idIn(Bytes key) {
        return key.slice(0, key.length() - Integer.BYTES);
    }

    private Duration ageOf(Bytes key) {
        return Duration.ofMillis(millis() - key.longAt(key.length() - SUFFIX_BYTES));
    }

    void requireRecent(ShardRows record) {
        if (ageOf(record.rows().getFirst().key()).compareTo(MAX_STAGING) > 0)
            throw new KvException(
                    KvException.Kind.TOO_LARGE,
                    "storing the transaction's rows took over "
                            + MAX_STAGING.toMinutes()
                            + " minutes, so none was written; split it");
    }

    /// The fewer rows are left, the later is the timestamp.
    private static Bytes asCells(RecordedWrites record) {
        long rows = record.parts().stream().mapToLong(part -> part.rows().size()).sum();
        return Cells.of(Cell.value(Cell.ROW, Bytes.EMPTY, record.encode(), -rows)).encode();
    }

    /// Empty if it is deleted, or something that an administrator has put there.
    static Optional<RecordedWrites> recordIn(Table home, Row row) {
        try {
            Optional<Bytes> value =
                    isBesideRows(home)
                            ? Optional.ofNullable(RowCells.marker(Cells.decode(row.value())))
                                    .map(Cell::value)
                            : Optional.of(row.value());
            return value.map(RecordedWrites::decode)
                    .filter(record ->
                            record.parts().stream()
                                    .allMatch(part -> part.table().matches("\\d{1,18}")));
        } catch (MalformedDataException _) {
            return Optional.empty();
        }
    }

    /// Passes on the rows for this table that the records in a main keyspace have.
    static void forEachCommitted(Table main, TableId table, Consumer<List<Mutation.Put>> rows) {
        main.scan(
                StorageKeys.BATCHES,
                StorageKeys.BATCHES.prefixEnd(),
                ReadOptions.at(Consistency.LINEARIZABLE),
                row ->
                        recordIn(main, row).stream()
                                .flatMap(record -> record.parts().stream())
                                .filter(part -> tableOf(part).equals(table))
                                .map(Part::rows)
                                .forEach(rows));
    }

    void finish(Table home, List<Mutation.Put> records, Runnable write) {
        var entry = new Entry(home, records.stream().map(Mutation.Put::key).toList(), null);
        new BatchLog<>(this)
                .finish(
                        entry,
                        Promise.from(() -> {
                            write.run();
                            return Promise.done();
                        }))
                .whenDone(_ -> {});
    }

    @Override
    public Promise<Optional<RecordedWrites>> confirm(Entry entry, RecordedWrites seen) {
        return Promise.of(
                readAgain(entry, seen).filter(record -> staysInDatabase(entry.home, record)));
    }

    /// A replay has all rights, and whoever may write the keyspace could have made the record.
    private boolean staysInDatabase(Table home, RecordedWrites record) {
        List<TableId> named = record.parts().stream().map(CellBatches::tableOf).toList();
        return client.catalog(ReadOptions.at(Consistency.EVENTUAL)).tables().stream()
                        .filter(table -> table.id().equals(home.id()) || named.contains(table.id()))
                        .map(table -> Keyspaces.mainOf(table.name()))
                        .distinct()
                        .count()
                <= 1;
    }

    /// No deletion is forgotten within `version_age`. Until then one replica is enough, so a node
    /// that is alone completes its batches.
    private Optional<RecordedWrites> readAgain(Entry entry, RecordedWrites seen) {
        Table home = entry.home;
        Bytes key = entry.keys.getFirst();
        if (!isBesideRows(home))
            return home.get(key, ReadOptions.at(Consistency.LINEARIZABLE))
                    .flatMap(row -> recordIn(home, row))
                    .filter(record -> record.time() == seen.time());
        Bytes id = idIn(key);
        boolean isYoung = ageOf(key).compareTo(home.policy().versionAge()) < 0;
        ReplicaCount count =
                asksAllReplicas
                        ? ReplicaCount.ALL
                        : isYoung ? ReplicaCount.AS_TABLE : ReplicaCount.MAJORITY;
        if (seen.parts().isEmpty())
            return Optional.of(seen).filter(_ -> !hasStagedRecords(home, id));
        if (key.equals(key(id, 0)) || read(home, key(id, 0), count).isPresent())
            return read(home, key, count);
        if (ageOf(key).compareTo(MAX_STAGING.multipliedBy(2)) > 0
                && read(home, key(id, 0), ReplicaCount.ALL).isEmpty()) delete(entry);
        return Optional.empty();
    }

    private static Optional<RecordedWrites> read(Table home, Bytes key, ReplicaCount count) {
        return home.withReplicas(count)
                .get(key, ReadOptions.at(weakestLevel(home)))
                .flatMap(row -> recordIn(home, row));
    }

    private static boolean hasStagedRecords(Table home, Bytes id) {
        boolean[] found = {false};
        home.withReplicas(ReplicaCount.ALL)
                .scan(
                        key(id, 1),
                        id.prefixEnd(),
                        ReadOptions.at(weakestLevel(home)),
                        row -> found[0] |= recordIn(home, row).isPresent());
        return found[0];
    }

    @Override
    public Promise<BatchLog.Attempt> write(List<Part> parts) {
        List<CompletionStage<FinishedRequest>> sent =
                parts.stream()
                        .map(part ->
                                client.send(
                                        tableOf(part),
                                        Consistency.LINEARIZABLE,
                                        part.role() == 0
                                                ? ReplicaCount.AS_TABLE
                                                : ReplicaCount.exactly(part.role()),
                                        CellRequests.command(part.rows(), RowRoom.PROMISED)))
                        .toList();
        for (int i = 0; i < parts.size(); i++) {
            NodeOutcome outcome = StepWaiter.join(sent.get(i)).outcome();
            ErrorCode code = outcome instanceof Refusal refused ? refused.code() : null;
            if (outcome instanceof Outcome.Done
                    || (code == ErrorCode.UNKNOWN_TABLE && isDropped(tableOf(parts.get(i)))))
                continue;
            return Promise.of(
                    code == ErrorCode.VALUE_FULL || code == ErrorCode.VALUE_TOO_LARGE
                            ? BatchLog.Attempt.ROW_FULL
                            : BatchLog.Attempt.UNAVAILABLE);
        }
        return Promise.of(BatchLog.Attempt.WRITTEN);
    }

    static TableId tableOf(Part part) {
        return new TableId(Long.parseLong(part.table()));
    }

    /// A node whose catalog is late also calls a new table unknown.
    private boolean isDropped(TableId id) {
        return client.tables().stream().noneMatch(table -> table.id().equals(id));
    }

    @Override
    public boolean precedesOthers(Part part) {
        return false;
    }

    @Override
    public void delete(Entry entry) {
        if (isBesideRows(entry.home))
            for (Bytes key : entry.keys) {
                var _ = entry.home.putAsync(key, Cells.of(Cell.rowDeletion(0)).encode());
            }
        else if (entry.found != null)
            changeIfAsFound(entry, new Mutation.Delete(entry.keys.getFirst()));
        else deleteOwn(entry);
    }

    /// After a failure the id stays unused, since the deletion may still arrive.
    private void deleteOwn(Entry entry) {
        CompletionStage<?> deleted = CompletableFuture.completedFuture(true);
        for (Bytes key : entry.keys)
            deleted = deleted.thenCombine(entry.home.deleteAsync(key), (_, _) -> true);
        if (keyspaces.version.has(Feature.REUSED_BATCH_KEYS)) {
            var _ =
                    deleted.thenRun(
                            () -> keyspaces.cells.freeBatchIds.add(idIn(entry.keys.getFirst())));
        }
    }

    private static void changeIfAsFound(Entry entry, Mutation change) {
        var _ =
                entry.home.command(
                        Requests.operation(
                                List.of(
                                        new Condition.ValueIs(
                                                change.key(), Objects.requireNonNull(entry.found))),
                                List.of(change)));
    }

    @Override
    public void replace(Entry entry, RecordedWrites rest) {
        Bytes key = entry.keys.getFirst();
        if (isBesideRows(entry.home)) {
            var _ = entry.home.putAsync(key, asCells(rest));
        } else changeIfAsFound(entry, new Mutation.Put(key, rest.encode()));
    }
}
