package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Checks that recently read rows need no lookup in the store.
final class RowCacheTest {
    private static final int VALUE_BYTES = 100;

    private final MemoryStore store = new MemoryStore();
    private long applied;

    private void write(ShardStore shard, String key, String value) {
        apply(shard, key, value);
        ShardFixtures.write(store, shard);
    }

    private void apply(ShardStore shard, String key, String value) {
        applied = shard.appliedIndex() + 1;
        shard.apply(
                applied,
                1,
                new HybridTime(applied),
                ShardFixtures.put(
                        ShardFixtures.tag(1, applied, applied, Long.MAX_VALUE >> 1), key, value));
    }

    @Test
    void aRowReadAgainIsNotLookedUpAgain() {
        RowCache rows = new RowCache(1 << 20);
        ShardStore shard = ShardFixtures.create(store, Partitioning.RANGE, rows);
        write(shard, "a", "1");
        assertThat(ShardFixtures.value(shard, "a")).isEqualTo("1");
        assertThat(rows.misses()).isEqualTo(1);
        assertThat(ShardFixtures.value(shard, "a")).isEqualTo("1");
        assertThat(rows.misses()).isEqualTo(1);
        assertThat(rows.hits()).isEqualTo(1);
    }

    @Test
    void whatIsWrittenIsReadAtOnceAndAfterItIsInTheStore() {
        RowCache rows = new RowCache(1 << 20);
        ShardStore shard = ShardFixtures.create(store, Partitioning.HASH, rows);
        write(shard, "a", "1");
        assertThat(ShardFixtures.value(shard, "a")).isEqualTo("1");
        apply(shard, "a", "2");
        assertThat(ShardFixtures.value(shard, "a")).isEqualTo("2");
        ShardFixtures.write(store, shard);
        assertThat(ShardFixtures.value(shard, "a")).isEqualTo("2");
        assertThat(rows.misses()).isEqualTo(1);
    }

    @Test
    void partitionsOfTheCacheAreSeparate() {
        RowCache rows = new RowCache(1 << 20);
        ShardStore shard = ShardFixtures.create(store, Partitioning.RANGE, rows);
        write(shard, "a", "1");
        assertThat(ShardFixtures.value(shard, "a")).isEqualTo("1");
        MemoryStore elsewhere = new MemoryStore();
        ShardStore other = ShardFixtures.create(elsewhere, Partitioning.RANGE, rows);
        assertThat(other.read(new Query.Get(List.of(Bytes.utf8("a")))))
                .isInstanceOfSatisfying(
                        Outcome.Done.class,
                        done -> assertThat(ShardFixtures.rows(done).rows()).isEmpty());
    }

    @Test
    void rowsThatAreReadOutlastTheOthers() {
        RowCache rows = new RowCache(8_000);
        RowCache.CachePartition part = rows.newPartition();
        for (char key = 0; key < 250; key++) {
            read(part, key);
            assertThat(part.find(key('\0'))).isNotNull();
        }
        assertThat(rows.bytes()).isBetween(7_000L, 8_000L);
        assertThat(part.find(key('b'))).isNull();
    }

    @Test
    void nearlyAllRowsStayWhileThereIsRoom() {
        RowCache rows = new RowCache(64 << 20);
        RowCache.CachePartition part = rows.newPartition();
        Bytes value = Bytes.wrap(new byte[VALUE_BYTES]);
        List<Bytes> keys = LongStream.range(0, 100_000).mapToObj(Bytes::ofLong).toList();
        for (Bytes key : keys) part.add(key, Optional.of(new Row(key, value, HybridTime.ZERO)));
        assertThat(keys.stream().filter(key -> part.find(key) == null).count()).isLessThan(1_000);
    }

    @Test
    void aCachedRowIsAlwaysTheNewest() {
        RowCache rows = new RowCache(16_000);
        List<RowCache.CachePartition> parts = List.of(rows.newPartition(), rows.newPartition());
        Map<Integer, Optional<Row>> stored = new TreeMap<>();
        var random = new SplittableRandom(1);
        for (int i = 1; i < 50_000; i++) {
            int number = random.nextInt(200);
            RowCache.CachePartition part = parts.get(number % 2);
            Bytes key = Bytes.utf8("k" + number / 2);
            Optional<Row> before = stored.getOrDefault(number, Optional.empty());
            RowCache.CachedRow found = part.find(key);
            if (found == null) part.add(key, before);
            Bytes value = Bytes.utf8((i + " ").repeat(random.nextInt(1 << random.nextInt(9))));
            Optional<Row> after =
                    Optional.of(
                                    new Row(
                                            key.slice(number % 2, key.length()),
                                            value,
                                            new HybridTime(i),
                                            Bytes.EMPTY,
                                            new HybridTime(i % 3)))
                            .filter(_ -> random.nextInt(5) > 0);
            stored.put(number, after);
            part.update(key, after);
            if (found != null) assertThat(found.row()).isEqualTo(before);
        }
        assertThat(Math.min(rows.hits(), rows.misses())).isGreaterThan(5_000);
    }

    @Test
    void aVeryLargeRowIsNotCached() {
        RowCache rows = new RowCache(VALUE_BYTES * 4);
        RowCache.CachePartition part = rows.newPartition();
        read(part, 'a');
        assertThat(part.find(key('a'))).isNull();
        assertThat(rows.bytes()).isZero();
    }

    private static void read(RowCache.CachePartition part, char key) {
        Bytes value = Bytes.wrap(new byte[VALUE_BYTES]);
        part.add(key(key), Optional.of(new Row(key(key), value, new HybridTime(1))));
    }

    private static Bytes key(char key) {
        return Bytes.wrap(new byte[] {(byte) key});
    }
}
