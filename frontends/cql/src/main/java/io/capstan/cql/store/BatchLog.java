package io.capstan.cql.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.request.Operation;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.WireWriter;
import io.capstan.serving.cluster.GatewayLoop;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// Makes writes to several partitions all take effect, or none: stores them first, then writes
/// them, then deletes the record. [Replay] completes the records that remain.
///
/// Cassandra's batch log.
record BatchLog(TableRequests requests) {
    static final String TABLE = "cql-batches";
    static final DeclaredReplicas REPLICATION = DeclaredReplicas.of(3);

    /// Where a batch is stored.
    private record Entry(TableEntry log, Bytes key) {}

    /// A timeout names `step`. Drivers repeat a batch after `BATCH_LOG`, so only one that the
    /// client has asked to log may say that.
    Promise<Nothing> write(List<RowWrite> writes, Level level, StoreOutcome.Step step) {
        var writer = new RowWriter(requests);
        return recordOf(writes)
                .then(record ->
                        writer.askForRoom(writes, level).then(_ -> store(record, level, step)))
                .then(entry -> {
                    Promise<Nothing> written = writer.write(writer.promised(writes), level, step);
                    written.whenDone(_ -> delete(entry.log, entry.key), _ -> {});
                    return StoreFailure.restated(
                            written, failure -> RowWriter.uncertain(failure, level, step));
                });
    }

    /// Leaves the writes to [Replay]. No replica can be asked for room.
    Promise<Nothing> postpone(List<RowWrite> writes, StoreOutcome.Step step) {
        return recordOf(writes)
                .then(record -> store(record, Level.ANY, step))
                .map(_ -> Nothing.NOTHING);
    }

    private Promise<Bytes> recordOf(List<RowWrite> writes) {
        Bytes record = new RowWrite.Stored(requests.node().loop().wallMillis(), writes).encode();
        if (record.length() > requests.maxRecordBytes())
            return StoreFailure.of(new StoreOutcome.Invalid("Batch too large"));
        return Promise.of(record);
    }

    private Promise<Entry> store(Bytes record, Level level, StoreOutcome.Step step) {
        StoreOutcome.Step named =
                step == StoreOutcome.Step.BATCH ? StoreOutcome.Step.BATCH_LOG : step;
        return log().then(log -> {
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

    Promise<TableEntry> log() {
        Optional<TableEntry> known = requests.node().view().table(TABLE);
        if (known.isPresent()) return Promise.of(known.get());
        CellTables tables = new CellTables(requests);
        SortedMap<String, String> options = tables.spread(REPLICATION);
        options.put("conflict", "lww");
        return tables.ensure(TABLE, options);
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

    /// If that fails, the batch is written once more, which changes nothing.
    void delete(TableEntry log, Bytes key) {
        change(log, key, Requests.delete(key));
    }

    /// Keeps only the writes that still wait.
    void reduce(TableEntry log, Bytes key, RowWrite.Stored rest) {
        change(log, key, Requests.put(key, rest.encode()));
    }

    private void change(TableEntry log, Bytes key, Operation change) {
        requests.submit(log, key, change, Level.ONE, StoreOutcome.Step.BATCH_LOG);
    }
}
