package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.request.Command;
import io.capstan.core.request.RequestTag;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The digits differ only in their last four bits, so `k0` to `k9` are neighbours.
final class NeighbourRowsTest {
    private final MemoryStore store = new MemoryStore();
    private final RowCache cache = new RowCache(1 << 20);
    private final ShardStore shard = ShardFixtures.create(store, Partitioning.RANGE, cache);

    NeighbourRowsTest() {
        store.showsMemory = true;
        for (int i = 0; i < 10; i++) put("k" + i, "old");
    }

    private void apply(Function<RequestTag, Command> command) {
        long index = shard.appliedIndex() + 1;
        shard.apply(
                index,
                1,
                HybridTime.ofMillis(index),
                command.apply(ShardFixtures.tag(1, index, index, Long.MAX_VALUE >> 1)));
    }

    private void put(String key, String value) {
        apply(tag -> ShardFixtures.put(tag, key, value));
        ShardFixtures.write(store, shard);
    }

    private String value(String key) {
        return ShardFixtures.value(shard, key);
    }

    @Test
    void oneLookupCachesTheNewestVersionsOfAllNeighbours() {
        apply(tag -> ShardFixtures.delete(tag, "k2"));
        put("k9", "new");
        assertThat(Stream.of("k5", "k0", "k2", "k9").map(this::value))
                .containsExactly("old", "old", "-", "new");
        assertThat(cache.misses()).isOne();
    }

    @Test
    void aWriteThatIsNotInTheStoreYetReachesACachedNeighbour() {
        apply(tag -> ShardFixtures.put(tag, "k1", "new"));
        assertThat(Stream.of("k5", "k1").map(this::value)).containsExactly("old", "new");
        ShardFixtures.write(store, shard);
        assertThat(value("k1")).isEqualTo("new");
        assertThat(cache.misses()).isOne();
    }

    @Test
    void aNeighbourInAClearedRangeStaysDeleted() {
        apply(_ -> ShardFixtures.clear(11, "k1", "k4"));
        ShardFixtures.write(store, shard);
        assertThat(Stream.of("k5", "k0", "k3", "k4").map(this::value))
                .containsExactly("old", "old", "-", "old");
    }

    @Test
    void aNeighbourWithManyVersionsEndsTheWalk() {
        for (int i = 0; i < 1_000; i++) put("k1", "new");
        store.visited = 0;
        assertThat(value("k5")).isEqualTo("old");
        assertThat(store.visited).isLessThan(100);
    }

    @Test
    void keysWithoutNeighboursSeldomStartAWalk() {
        for (int i = 0; i < 1_000; i++) put(i + "@example.org", "");
        store.visited = 0;
        for (int i = 0; i < 1_000; i++) assertThat(value(i + "@example.org")).isEmpty();
        assertThat(store.visited).isBetween(1_000L, 1_020L);
    }

    @Test
    void neitherLongerKeysNorLargeRowsAreReadAhead() {
        put("k0/more", "");
        put("large", "x".repeat(100_000));
        store.visited = 0;
        assertThat(value("large")).hasSize(100_000);
        assertThat(store.visited).isOne();
        assertThat(Stream.of("k5", "k0/more").map(this::value)).containsExactly("old", "");
        assertThat(cache.misses()).isEqualTo(3);
    }

    @Test
    void aFullCacheTakesOnlyTheRowsThatAreRead() {
        for (int i = 0; i < 30_000; i++) assertThat(value("absent " + i)).isEqualTo("-");
        store.visited = 0;
        assertThat(value("k5")).isEqualTo("old");
        assertThat(store.visited).isOne();
    }
}
