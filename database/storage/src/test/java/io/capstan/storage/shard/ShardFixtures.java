package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.SupportedVersions;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.TransactionId;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.List;
import java.util.Optional;

/// Shared test data and helpers of this package.
final class ShardFixtures {
    static final ShardId SHARD = new ShardId(3);
    static final ReplicaId REPLICA = new ReplicaId(1);

    private ShardFixtures() {}

    static ShardDescriptor descriptor(Partitioning partitioning, KeyRange range) {
        return new ShardDescriptor(
                SHARD,
                new TableId(2),
                partitioning,
                range,
                1,
                List.of(new Member(REPLICA, new NodeId(9))),
                Configuration.ofVoters(List.of(REPLICA)));
    }

    /// The descriptor of the next epoch, for this shard and range.
    static ShardDescriptor reshaped(ShardStore of, ShardId shard, KeyRange range) {
        ShardDescriptor last = of.descriptor();
        return new ShardDescriptor(
                shard,
                last.table(),
                last.partitioning(),
                range,
                last.epoch() + 1,
                last.members(),
                last.configuration());
    }

    /// A cache so small that rows are evicted all the time.
    static RowCache rows() {
        return new RowCache(4_000);
    }

    static ShardStore create(KvStore store, Partitioning partitioning) {
        return create(store, partitioning, rows());
    }

    static ShardStore create(KvStore store, Partitioning partitioning, RowCache rows) {
        ShardStore made =
                ShardStore.create(store, REPLICA, descriptor(partitioning, KeyRange.ALL), 1, rows);
        write(store, made);
        return made;
    }

    static void write(KvStore store, ShardStore shard) {
        write(store, shard, SupportedVersions.OF_THIS_PROGRAM::newest);
    }

    static void write(KvStore store, ShardStore shard, ClusterVersion version) {
        KvBatch batch = new KvBatch();
        shard.drainTo(batch, version);
        store.write(batch);
        shard.written();
    }

    /// Runs a whole pass of garbage collection.
    static void collect(
            KvStore store, ShardStore shard, VectorClock everywhere, HybridTime horizon) {
        ShardGc collector = shard.rows().garbageCollector(everywhere);
        for (boolean isOver = false; !isOver; ) {
            KvBatch batch = new KvBatch();
            isOver = collector.runStep(horizon, 100, batch);
            store.write(batch);
        }
    }

    static RequestTag tag(long client, long number, long lowest, long expiry) {
        return new RequestTag(
                new RequestId(new ClientId(client), number), lowest, new HybridTime(expiry));
    }

    static Command put(RequestTag tag, String key, String value) {
        return new Command.ConditionalWrite(
                tag, List.of(), List.of(new Mutation.Put(Bytes.utf8(key), Bytes.utf8(value))));
    }

    static Command delete(RequestTag tag, String key) {
        return new Command.ConditionalWrite(
                tag, List.of(), List.of(new Mutation.Delete(Bytes.utf8(key))));
    }

    static String value(ShardStore shard, String key) {
        NodeOutcome outcome = shard.read(new Query.Get(List.of(Bytes.utf8(key))));
        List<Row> rows = rows(outcome).rows();
        return rows.isEmpty() ? "-" : rows.getFirst().value().utf8();
    }

    static Result.Rows rows(NodeOutcome outcome) {
        return (Result.Rows) ((Outcome.Done) outcome).result();
    }

    static Command clear(long millis, String from, String until) {
        var rows =
                new ReadWriteSet(
                        List.of(), List.of(), List.of(new Mutation.Delete(Bytes.utf8(from))));
        return new TransactionCommand.Commit(
                tag(9, 1, 1, Long.MAX_VALUE),
                Attempt.first(new TransactionId(millis, -1)),
                rows,
                List.of(),
                HybridTime.ZERO,
                Optional.empty(),
                Optional.of(Bytes.utf8(until)),
                false);
    }
}
