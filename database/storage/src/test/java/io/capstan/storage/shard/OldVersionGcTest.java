package io.capstan.storage.shard;

import static io.capstan.storage.shard.ShardFixtures.tag;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class OldVersionGcTest {
    private final MemoryStore store = new MemoryStore();
    private ShardStore shard = ShardFixtures.create(store, Partitioning.RANGE);

    private void write(String key, boolean deletes) {
        long index = shard.appliedIndex() + 1;
        var tag = tag(1, index, index, Long.MAX_VALUE >> 1);
        shard.apply(
                index,
                1,
                new HybridTime(index),
                deletes ? ShardFixtures.delete(tag, key) : ShardFixtures.put(tag, key, "v"));
        ShardFixtures.write(store, shard);
    }

    /// Returns how many steps the pass has taken.
    private int collect(long horizon, int maxSteps) {
        ShardGc collector = shard.rows().garbageCollector(VectorClock.EMPTY);
        for (int steps = 1; ; steps++) {
            KvBatch batch = new KvBatch();
            boolean isOver = collector.runStep(new HybridTime(horizon), 10, batch);
            if (isOver) shard.rows().markIfClean(() -> 14, batch);
            store.write(batch);
            if (isOver || steps == maxSteps) return steps;
        }
    }

    @Test
    void aPassCostsWhatWasWrittenSinceTheLast() {
        for (int i = 0; i < 2_000; i++) write("m" + i, false);
        assertThat(collect(0, 1_000)).isGreaterThan(200);
        shard.rows().limitCleanupNotes(900);
        write("m7", false);
        for (int i = 0; i < 100; i++) write((i % 2 == 0 ? "a" : "z") + i, false);
        assertThat(collect(shard.appliedIndex(), 1_000)).isLessThan(20);
    }

    private void restart() {
        shard =
                ShardStore.open(store, shard.shard(), shard.replica(), ShardFixtures.rows())
                        .orElseThrow();
    }

    @Test
    void aRestartRereadsOnlyAShardThatWasWrittenSinceItsLastPass() {
        for (int i = 0; i < 200; i++) write("m" + i, false);
        collect(0, 1_000);
        shard.skip(201, 2, new HybridTime(201));
        ShardFixtures.write(store, shard);
        assertThat(store.rows)
                .containsEntry(
                        shard.rows().layout().ownSpace().concat(Bytes.utf8("lc")),
                        Bytes.wrap(new byte[2]));
        restart();
        assertThat(collect(0, 1_000)).isLessThan(3);
        write("m7", false);
        restart();
        assertThat(collect(0, 1_000)).isGreaterThan(20);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2_000, 1 << 20})
    void noGarbageIsForgotten(int noteBytes) {
        shard.rows().limitCleanupNotes(noteBytes);
        var random = new SplittableRandom(noteBytes);
        Set<String> live = new TreeSet<>();
        for (int i = 0; i < 4_000; i++) {
            String key =
                    random.nextInt(300) + "\0".repeat(70 * random.nextInt(2)) + random.nextInt(3);
            boolean deletes = random.nextInt(4) == 0;
            write(key, deletes);
            if (deletes) live.remove(key);
            else live.add(key);
            if (random.nextInt(20) == 0)
                collect(Math.max(0, i - random.nextInt(50)), random.nextBoolean() ? 3 : 1_000);
        }
        collect(shard.appliedIndex(), 1_000);

        List<String> versions = new ArrayList<>();
        VersionSpan span = shard.rows().versionSpan();
        try (KvStore.Cursor cursor = span.scan(store.latest(), span.from())) {
            while (cursor.next()) versions.add(StoreKeys.routingKey(cursor.key()).utf8());
        }
        assertThat(versions).isEqualTo(List.copyOf(live));
    }

    @Test
    void aDeletedRowStaysDeletedIfTheHorizonFallsBetweenTwoSteps() {
        shard.apply(1, 1, new HybridTime(10), ShardFixtures.put(tag(1, 1, 1, 99), "a", "old"));
        shard.apply(2, 1, new HybridTime(20), ShardFixtures.delete(tag(1, 2, 1, 99), "a"));
        ShardFixtures.write(store, shard);
        ShardGc collector = shard.rows().garbageCollector(VectorClock.EMPTY);
        KvBatch batch = new KvBatch();
        collector.runStep(new HybridTime(30), 1, batch);
        assertThat(collector.runStep(new HybridTime(5), 10, batch)).isTrue();
        store.write(batch);
        assertThat(ShardFixtures.value(shard, "a")).isEqualTo("-");
    }
}
