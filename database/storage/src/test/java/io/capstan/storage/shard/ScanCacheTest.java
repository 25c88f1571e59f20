package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.RowsToRead;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Counts the stored versions that pages pass, over 100 rows with 16 versions each.
class ScanCacheTest {
    private final MemoryStore store = new MemoryStore();
    private final RowCache cache = new RowCache(16 << 20);
    private final ShardStore shard = ShardFixtures.create(store, Partitioning.RANGE, cache);

    ScanCacheTest() {
        for (int i = 0; i < 1_600; i++) put(i % 100, "old");
    }

    private void put(int row, String value) {
        long index = shard.appliedIndex() + 1;
        shard.apply(
                index,
                1,
                new HybridTime(index),
                ShardFixtures.put(
                        ShardFixtures.tag(1, index, index, 1 << 20), "k" + (100 + row), value));
        ShardFixtures.write(store, shard);
    }

    private List<String> page(HybridTime time) {
        store.visited = 0;
        return shard
                .readerAt(time)
                .scan(new RowsToRead.Page(KeyRange.ALL, Bytes.EMPTY, 200), Bytes.EMPTY)
                .rows()
                .stream()
                .map(row -> row.value().utf8())
                .toList();
    }

    @Test
    void theFirstPageSeeksPastOldVersionsAndLaterOnesMeetNone() {
        page(shard.appliedStamp());
        assertThat(store.visited).isLessThan(320);
        for (int row = 0; row < 110; row++) {
            put(row, "new");
            assertThat(page(shard.appliedStamp())).filteredOn("new"::equals).hasSize(row + 1);
            assertThat(store.visited).isZero();
        }
    }

    @Test
    void onlyRowsThatAreNewerThanTheReadAreLookedUp() {
        HybridTime before = shard.appliedStamp();
        page(before);
        put(7, "new");
        put(100, "new");
        assertThat(page(before)).hasSize(100).containsOnly("old");
        assertThat(store.visited).isOne();
    }

    @Test
    void aBlockThatIsOnlyWrittenGoes() {
        page(shard.appliedStamp());
        for (int row = 0; row < 40; row++) put(row, "new");
        assertThat(cache.bytes()).isZero();
    }
}
