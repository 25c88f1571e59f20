package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Query;
import io.capstan.core.request.RequestTag;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.wire.PutPacker;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A replica that applies blocks packed does all that one does which applies them row by row, as
/// earlier releases do.
class LoadedVersionsTest {
    private static final int KEYS = 3_000;

    private static final class Replica {
        final MemoryStore store = new MemoryStore();
        final ShardStore shard =
                ShardFixtures.create(store, Partitioning.RANGE, new RowCache(1 << 20));

        void apply(List<Mutation> writes) {
            long index = shard.appliedIndex() + 1;
            RequestTag tag = ShardFixtures.tag(1, index, index, Long.MAX_VALUE);
            shard.apply(index, 1, new HybridTime(index), new Command.EvaluatedWrite(tag, writes));
        }

        List<Bytes> stored() {
            List<Bytes> all = new ArrayList<>();
            try (KvStore.Cursor cursor = store.latest().scan(Bytes.EMPTY, Bytes.EMPTY)) {
                while (cursor.next()) all.add(cursor.key().concat(cursor.value()));
            }
            return all;
        }
    }

    private final Replica packed = new Replica();
    private final Replica plain = new Replica();

    private static List<Mutation> block(int first, int count, int step) {
        var packer = new PutPacker(0, 0);
        for (int i = 0; i < count; i++) {
            Bytes value = Bytes.utf8(("é" + first + "-" + count).repeat(9)).slice(0, i % 20);
            assertThat(packer.add(Bytes.ofLong(first + (long) i * step), value)).isTrue();
        }
        return packer.finish();
    }

    private void apply(List<Mutation> writes) {
        packed.apply(writes);
        plain.apply(new ArrayList<>(writes));
    }

    private void compare(Function<Replica, Object> result) {
        assertThat(result.apply(packed)).isEqualTo(result.apply(plain));
    }

    @Test
    void aBlockReachesTheStoreWithoutAChangeForEachRow() {
        packed.apply(block(0, 500, 1));
        var batch = new KvBatch();
        packed.shard.drainTo(batch, () -> 1);
        assertThat(batch.blocks()).hasSize(1);
        assertThat(batch.changes()).hasSize(500 + batch.withoutBlocks().changes().size());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void cachesFeedsHistoryAndGarbageAreTheSame(long seed) {
        var random = new Randomness(seed);
        if (seed % 2 == 0) packed.shard.rows().changes().keepRecent(1 << 20);
        for (int step = 0; step < 60; step++) {
            int first = random.below(KEYS) + step * (int) (seed % 3) * 200;
            Bytes key = Bytes.ofLong(first);
            switch (random.below(6)) {
                case 0 ->
                        apply(
                                block(first, 70, 1).stream()
                                        .<Mutation>map(put -> new Mutation.Delete(put.key()))
                                        .toList());
                case 1 -> {
                    if (seed > 3) compare(its -> its.shard.read(new Query.Get(List.of(key))));
                }
                case 2 -> compare(its -> scan(its, key));
                default -> apply(block(first, 1 + random.below(600), 1 + random.below(2)));
            }
            if (random.nextBoolean()) writeAndCompare();
        }
        writeAndCompare();
        compare(its -> scan(its, Bytes.EMPTY));
    }

    private static Object scan(Replica replica, Bytes after) {
        return replica.shard.read(new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, 900, after));
    }

    private void writeAndCompare() {
        HybridTime written = new HybridTime(packed.shard.writtenIndex());
        for (Replica each : List.of(packed, plain)) ShardFixtures.write(each.store, each.shard);
        compare(its -> its.shard.history());
        compare(its -> changesAfter(its, written));
        HybridTime now = packed.shard.appliedStamp();
        for (Replica each : List.of(packed, plain))
            ShardFixtures.collect(each.store, each.shard, VectorClock.EMPTY, now);
        assertThat(packed.stored().equals(plain.stored())).as("the stores are equal").isTrue();
    }

    private static List<String> changesAfter(Replica replica, HybridTime time) {
        List<String> changes = new ArrayList<>();
        List<FeedSpan> spans = List.of(FeedSpan.completeUntil(KeyRange.ALL, time));
        for (boolean hasMore = true; hasMore; ) {
            var poll = new FeedPoll(KeyRange.ALL, spans, false, Query.MAX_BYTES, 0);
            ShardChanges.Step step =
                    replica.shard.rows().changes().read(poll, spans, replica.shard.appliedStamp());
            step.changes().forEach(change -> changes.add(change.toString()));
            spans = step.spans();
            hasMore = step.hasMore();
        }
        return changes.stream().sorted().toList();
    }
}
