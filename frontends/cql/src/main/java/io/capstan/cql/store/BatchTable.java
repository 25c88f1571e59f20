package io.capstan.cql.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.cell.RecordedWrites;
import io.capstan.serving.batch.BatchLog;
import io.capstan.serving.cluster.GatewayLoop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The table in which CQL keeps the records of the [BatchLog].
record BatchTable(TableRequests requests) implements BatchLog.Store<BatchTable.Entry> {
    static final String TABLE = "cql-batches";
    static final DeclaredReplicas REPLICATION = DeclaredReplicas.of(3);

    /// Where a batch is stored.
    record Entry(TableEntry log, Bytes key) {}

    /// A timeout names `step`. Drivers repeat a batch after `BATCH_LOG`, so only one that the
    /// client has asked to log may say that.
    Promise<Nothing> storeAndWrite(List<RowWrite> writes, Level level, StoreOutcome.Step step) {
        var writer = new RowWriter(requests);
        return recordOf(writes)
                .then(record ->
                        writer.askForRoom(writes, level)
                                .then(_ -> store(writes, record, level, step)))
                .then(entry -> {
                    Promise<Nothing> written = writer.write(writer.promised(writes), level, step);
                    return StoreFailure.restated(
                            new BatchLog<>(this).finish(entry, written),
                            failure -> RowWriter.uncertain(failure, level, step));
                });
    }

    /// Leaves the writes to [Replay]. No replica can be asked for room.
    Promise<Nothing> postpone(List<RowWrite> writes, StoreOutcome.Step step) {
        return recordOf(writes)
                .then(record -> store(writes, record, Level.ANY, step))
                .map(_ -> Nothing.NOTHING);
    }

    private Promise<Bytes> recordOf(List<RowWrite> writes) {
        Bytes record = new RowWrite.Stored(requests.node().loop().wallMillis(), writes).encode();
        if (record.length() > requests.maxRecordBytes())
            return StoreFailure.of(new StoreOutcome.Invalid("Batch too large"));
        return Promise.of(record);
    }

    private Promise<Entry> store(
            List<RowWrite> writes, Bytes record, Level level, StoreOutcome.Step step) {
        StoreOutcome.Step named =
                step == StoreOutcome.Step.BATCH ? StoreOutcome.Step.BATCH_LOG : step;
        return new BatchRegions(requests)
                .logFor(writes)
                .then(log -> {
                    Bytes key = newKey(log);
                    Level copies =
                            requests.replicas().alive(log, key, Level.ONE).size() > 1
                                    ? Level.TWO
                                    : Level.ONE;
                    var stored =
                            requests.submit(
                                    log,
                                    key,
                                    Requests.put(key, record),
                                    copies,
                                    StoreOutcome.Step.BATCH_LOG);
                    return StoreFailure.restated(
                            stored.map(_ -> new Entry(log, key)),
                            failure ->
                                    failure instanceof StoreOutcome.Timeout
                                            ? RowWriter.uncertain(failure, level, named)
                                            : failure);
                });
    }

    /// A key in a shard with as many live replicas as possible, if it can be with one on this node.
    private Bytes newKey(TableEntry log) {
        GatewayLoop loop = requests.node().loop();
        Bytes start = Bytes.EMPTY;
        int best = -1;
        for (ShardDescriptor shard : requests.node().view().shards(log.id())) {
            int score = 0;
            for (Member member : shard.holders())
                if (requests.replicas().isAlive(member.node()))
                    score += member.node().equals(requests.node().view().self()) ? 3 : 2;
            if (score > best) start = shard.range().from();
            best = Math.max(best, score);
        }
        return new WireWriter()
                .raw(start.isEmpty() ? Bytes.ofLong(0) : start)
                .i64(loop.wallMillis())
                .i64(loop.randomLong())
                .i64(loop.randomLong())
                .take();
    }

    @Override
    public Promise<Optional<RecordedWrites>> confirm(Entry entry, RecordedWrites seen) {
        return requests.read(entry.log, entry.key, Requests.get(entry.key), Level.QUORUM)
                .map(found -> found.rows().stream().findFirst().flatMap(BatchTable::recordIn));
    }

    static Optional<RecordedWrites> recordIn(Row row) {
        return Optional.ofNullable(RowWrite.Stored.decode(row.value()))
                .map(_ -> RecordedWrites.decode(row.value()));
    }

    @Override
    public Promise<BatchLog.Attempt> write(List<RecordedWrites.Part> parts) {
        List<RowWrite> writes = parts.stream().map(RowWrite.Stored::writeOf).toList();
        return requests.node()
                .loop()
                .pause(Duration.ZERO)
                .then(_ ->
                        StoreFailure.outcomeOf(
                                new RowWriter(requests).complete(writes, Level.QUORUM)))
                .map(outcome ->
                        outcome instanceof StoreOutcome.Done
                                ? BatchLog.Attempt.WRITTEN
                                : outcome instanceof StoreOutcome.Invalid
                                        ? BatchLog.Attempt.ROW_FULL
                                        : BatchLog.Attempt.UNAVAILABLE);
    }

    @Override
    public boolean precedesOthers(RecordedWrites.Part part) {
        return RowWrite.Stored.writeOf(part).role() == RowWrite.Role.INDEX_ENTRIES;
    }

    @Override
    public void delete(Entry entry) {
        change(entry.log, entry.key, Requests.delete(entry.key));
    }

    @Override
    public void replace(Entry entry, RecordedWrites rest) {
        change(entry.log, entry.key, Requests.put(entry.key, rest.encode()));
    }

    private void change(TableEntry log, Bytes key, Operation change) {
        requests.submit(log, key, change, Level.ONE, StoreOutcome.Step.BATCH_LOG);
    }
}
