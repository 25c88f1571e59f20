package io.capstan.storage.shard;

import static io.capstan.storage.shard.ShardFixtures.tag;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.kernel.port.KvBatch;
import org.junit.jupiter.api.Test;

class OldVersionGcTest {
    @Test
    void aDeletedRowStaysDeletedIfTheHorizonFallsBetweenTwoSteps() {
        MemoryStore store = new MemoryStore();
        ShardStore shard = ShardFixtures.create(store, Partitioning.RANGE);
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
