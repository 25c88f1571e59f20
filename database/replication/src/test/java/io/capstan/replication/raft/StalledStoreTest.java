package io.capstan.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.replication.log.Applier;
import io.capstan.replication.log.EntryLog;
import org.junit.jupiter.api.Test;

/// A follower whose log goes on while its store takes nothing.
final class StalledStoreTest {
    @Test
    void theEntriesBehindManySmallOnesDoNotFillTheHeap() {
        TestGroup group = TestGroup.of(2);
        group.elect(1);
        group.get(2).autoApply = false;
        for (int i = 0; i < Applier.MAX_AHEAD; i++) group.put(1, "small");
        for (int i = 0; i < 40; i++) {
            group.put(1, "x".repeat(50_000));
            group.runUntilIdle();
        }
        assertThat(group.get(2).raft().commit).isGreaterThan(Applier.MAX_AHEAD + 30);
        assertThat(group.get(2).raft().log.cachedBytes()).isLessThan(EntryLog.CACHE_BYTES * 5L / 4);
    }
}
