package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The order of eviction, and what removing old versions leaves.
final class HeapStoreTest {
    private static final ShardId SHARD = new ShardId(7);
    private static final Bytes VERSIONS = StoreKeys.section(SHARD, 1, StoreKeys.VERSIONS);

    private final HeapStore store = new HeapStore(SHARD);

    private void put(String key, long stamp, Bytes stored) {
        KvBatch batch = new KvBatch();
        batch.put(StoreKeys.version(VERSIONS, Bytes.utf8(key), new HybridTime(stamp)), stored);
        store.write(batch);
    }

    private static Bytes value(long expiry) {
        return PointInTimeView.present(
                new Row(
                        Bytes.EMPTY,
                        Bytes.utf8("v"),
                        HybridTime.ZERO,
                        Bytes.EMPTY,
                        new HybridTime(expiry)));
    }

    private List<String> versions(Bytes from, Bytes until) {
        List<String> found = new ArrayList<>();
        try (KvStore.Cursor cursor = store.scan(from, until)) {
            while (cursor.next())
                found.add(
                        StoreKeys.routingKey(cursor.key()).utf8()
                                + StoreKeys.stamp(cursor.key()).value());
        }
        return found;
    }

    @Test
    void aReadPostponesTheEvictionOfItsRow() {
        store.countReadsAsUses(true);
        put("a", 1, value(0));
        put("b", 2, value(0));
        Bytes a = Bytes.utf8("a");

        assertThat(
                        versions(
                                StoreKeys.version(VERSIONS, a, HybridTime.MAX),
                                StoreKeys.afterVersions(VERSIONS, a)))
                .containsExactly("a1");
        assertThat(store.takeVictims(1, 9).routingKeys()).containsExactly(Bytes.utf8("b"));
    }

    @Test
    void trimmingLeavesOnlyLiveRowsAndSaysSinceWhenAllVersionsRemain() {
        put("a", 1, value(0));
        put("a", 2, value(0));
        put("b", 3, value(0));
        put("b", 4, value(0));
        put("b", 4, PointInTimeView.deleted());
        put("c", 5, value(8));
        assertThat(versions(VERSIONS, Bytes.EMPTY)).containsExactly("a2", "a1", "b4", "b3", "c5");

        assertThat(store.trim(new HybridTime(9), 0)).isEqualTo(new HybridTime(8));
        assertThat(versions(VERSIONS, Bytes.EMPTY)).containsExactly("a2");
        assertThat(store.totalBytes()).isEqualTo(store.liveBytes()).isPositive();
    }
}
