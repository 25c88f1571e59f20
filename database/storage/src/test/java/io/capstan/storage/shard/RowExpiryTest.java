package io.capstan.storage.shard;

import static io.capstan.core.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.kernel.port.KvBatch;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Rows expire by the stamps of the log, whatever a replica has read or collected.
final class RowExpiryTest {
    private static final Bytes KEY = utf8("k");
    private static final HybridTime EXPIRY = new HybridTime(100);

    private final MemoryStore store = new MemoryStore();
    private final ShardStore shard = ShardFixtures.create(store, Partitioning.RANGE);

    private Result apply(long stamp, List<Condition> conditions, List<Mutation> writes) {
        long index = shard.appliedIndex() + 1;
        NodeOutcome outcome =
                shard.apply(
                        index,
                        1,
                        new HybridTime(stamp),
                        new Command.ConditionalWrite(
                                ShardFixtures.tag(1, index, 1, 1000), conditions, writes));
        ShardFixtures.write(store, shard);
        return ((Outcome.Done) outcome).result();
    }

    private void put(long stamp, Bytes key) {
        apply(
                stamp,
                List.of(),
                List.of(new Mutation.Put(key, key, Bytes.EMPTY, new Expiry.At(EXPIRY))));
    }

    private boolean existsAt(long stamp) {
        return apply(stamp, List.of(new Condition.Exists(KEY)), List.of()).equals(Result.WRITTEN);
    }

    private HybridTime collect() {
        KvBatch batch = new KvBatch();
        ShardGc gc = shard.rows().garbageCollector(VectorClock.EMPTY);
        gc.runStep(new HybridTime(500), 1000, batch);
        store.write(batch);
        return gc.nextExpiry();
    }

    @Test
    void aLaggingReplicaKeepsARowThatLaterEntriesCanSee() {
        put(1, KEY);
        assertThat(collect()).isEqualTo(EXPIRY);
        assertThat(existsAt(99)).isTrue();
        assertThat(existsAt(100)).isFalse();
    }

    @Test
    void collectingChangesNoDigestAndRevivesNoOlderVersion() {
        apply(1, List.of(), List.of(new Mutation.Put(KEY, KEY)));
        put(2, KEY);
        assertThat(existsAt(100)).isFalse();
        long digest = shard.digest();
        assertThat(collect()).isEqualTo(HybridTime.MAX);
        assertThat(shard.digest()).isEqualTo(digest);
    }

    @Test
    void aSnapshotUsesItsOwnTime() {
        put(1, KEY);
        assertThat(shard.readerAt(EXPIRY).get(KEY)).isEmpty();
        assertThat(existsAt(200)).isFalse();
        assertThat(shard.readerAt(EXPIRY.previous()).get(KEY)).map(Row::expiry).contains(EXPIRY);
    }

    @Test
    void aScanAheadOfTheLogHidesNothingFromTheLog() {
        for (int i = 1; i <= 2 * DeletedRanges.MIN_ROWS; i++) put(i, utf8("k" + i));
        apply(90, List.of(), List.of(new Mutation.Delete(KEY)));
        long digest = shard.digest();
        RowsToRead.Page all =
                new RowsToRead.Page(new KeyRange(Bytes.EMPTY, Bytes.EMPTY), Bytes.EMPTY, 100);
        assertThat(shard.readerAt(EXPIRY).scan(all, Bytes.EMPTY).rows()).isEmpty();
        assertThat(shard.digest()).isEqualTo(digest);
    }
}
