package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.TransactionId;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.port.KvBatch;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// [SplitAndMergeModelTest] has their rows' histories.
class ClearedRangesTest {
    private static final class Replica {
        final MemoryStore store = new MemoryStore();
        final ShardStore shard = ShardFixtures.create(store, Partitioning.RANGE);

        Replica() {
            for (int row = 1; row <= 50; row++)
                apply(ShardFixtures.put(ShardFixtures.tag(1, row, row, 999), "m" + row, "v"));
        }

        void apply(Command command) {
            long index = shard.appliedIndex() + 1;
            shard.apply(index, 1, new HybridTime(index), command);
            ShardFixtures.write(store, shard);
        }

        Replica cleared() {
            apply(ShardFixtures.clear(0, "m1", "n"));
            return this;
        }

        Result digest(long time) {
            var digest = new Query.Digest(shard.replica(), new HybridTime(time), Bytes.EMPTY, 100);
            return ((Outcome.Done) shard.read(digest)).result();
        }

        KvBatch collect() {
            var batch = new KvBatch();
            shard.rows().garbageCollector(VectorClock.EMPTY).runStep(HybridTime.MAX, 10, batch);
            return batch;
        }
    }

    /// Nothing else limits the deleted rows that one page of a digest passes.
    @Test
    void aLaterDigestJumpsOverTheRange() {
        var replica = new Replica();
        Result before = replica.digest(50);
        assertThat(replica.cleared().digest(50)).isEqualTo(before);
        replica.store.movedBytes = 0;
        Result after = replica.digest(51);
        assertThat(replica.store.movedBytes).isLessThan(10);
        replica.store.write(replica.collect());
        assertThat(replica.digest(51)).isEqualTo(after).isNotEqualTo(before);
    }

    @Test
    void oneDeletionOfARangeFreesTheRows() {
        Replica replica = new Replica().cleared();
        KvBatch batch = replica.collect();
        assertThat(batch.changes()).hasSize(2);
        assertThat(ShardFixtures.value(replica.shard, "m7")).isEqualTo("-");
        replica.store.write(batch);
        assertThat(replica.shard.estimatedBytes()).isZero();
    }

    @Test
    void aPreparedWriteInTheRangeLeavesOnlyThePlainDeletion() {
        var replica = new Replica();
        var rows =
                new ReadWriteSet(
                        List.of(),
                        List.of(),
                        List.of(new Mutation.Put(Bytes.utf8("m8"), Bytes.EMPTY)));
        replica.apply(
                new TransactionCommand.Prepare(
                        ShardFixtures.tag(2, 1, 1, 999),
                        Attempt.first(new TransactionId(0, 1)),
                        0,
                        new ShardId(9),
                        rows));
        assertThat(ShardFixtures.value(replica.cleared().shard, "m1")).isEqualTo("-");
        assertThat(ShardFixtures.value(replica.shard, "m7")).isEqualTo("v");
    }

    /// The other chunks may come from a replica that has removed the range.
    @Test
    void everyChunkOfASnapshotHasTheRecordInItsLastingForm() {
        try (OpenSnapshot snapshot =
                OpenSnapshot.open(new Replica().cleared().store, ShardFixtures.SHARD, 100, 0)
                        .orElseThrow()) {
            for (int number = 0; !snapshot.isFullyRead(); number++) {
                List<SnapshotChunk> read = new ArrayList<>();
                snapshot.read(number, 0, StoreJob.Runner.AT_ONCE, read::add);
                ChunkData chunk = ChunkData.decode(read.getFirst().data());
                assertThat(chunk.keys().getLast().hex()).isEqualTo("6300000000000000336d31");
                assertThat(chunk.values().getLast().hex())
                        .isEqualTo("026d31016e000000000000003300");
            }
        }
    }
}
