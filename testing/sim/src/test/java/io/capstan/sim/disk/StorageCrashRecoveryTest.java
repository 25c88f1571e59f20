package io.capstan.sim.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.random.Randomness;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Log, store and recovery on simulated devices, through many crashes.
@Tag("slow")
final class StorageCrashRecoveryTest {
    private final TestDeviceScheduler time = new TestDeviceScheduler();

    private void runNode(StorageTestNode node, Randomness random) {
        for (int turn = random.below(120); turn > 0; turn--) {
            node.runOnce();
            time.runUntil(time.nanos() + random.below(1_500_000));
        }
    }

    @Test
    void nothingDurableIsLostThroughManyCrashes() {
        long faultCounts = 0;
        int recovered = 0;
        for (int seed = 0; seed < 60; seed++) {
            Randomness random = new Randomness(seed);
            StorageTestNode node = new StorageTestNode(time, random, 1 + random.below(5));
            for (int life = 0; life < 8; life++) {
                runNode(node, random);
                assertThat(node.crash().corruptReplicas()).isEmpty();
            }
            assertThat(node.lostReplicas).isZero();
            faultCounts +=
                    node.disk.faultCounts().lostUnsyncedBytes()
                            + node.store.faultCounts().lostBatches();
            recovered += node.recoveredEntries;
        }
        assertThat(faultCounts).isGreaterThan(10_000);
        assertThat(recovered).isGreaterThan(10_000);
    }

    @Test
    void stallsAndFullDisksLoseNothing() {
        for (int seed = 0; seed < 25; seed++) {
            Randomness random = new Randomness(seed);
            StorageTestNode node = new StorageTestNode(time, random, 3);
            for (int life = 0; life < 6; life++) {
                runNode(node, random);
                switch (random.below(4)) {
                    case 0 -> node.disk.stall(time.nanos() + 20_000_000);
                    case 1 -> node.store.stall(time.nanos() + 20_000_000);
                    case 2 -> node.disk.fill();
                    default -> node.disk.setSlowdown(20);
                }
                runNode(node, random);
                node.disk.freeSpace();
                node.disk.setSlowdown(1);
                node.crash();
            }
            assertThat(node.lostReplicas).isZero();
        }
    }

    @Test
    void corruptionIsDetectedOrHarmless() {
        int lost = 0;
        long read = 0;
        for (int seed = 0; seed < 100; seed++) {
            Randomness random = new Randomness(seed);
            StorageTestNode node = new StorageTestNode(time, random, 4);
            runNode(node, random);
            runNode(node, random);
            node.disk.corruptBytes(1 + random.below(3));
            for (int life = 0; life < 3; life++) {
                runNode(node, random);
                node.crash();
            }
            lost += node.lostReplicas;
            read += node.disk.faultCounts().corruptReads();
        }
        assertThat(read).isGreaterThan(20);
        assertThat(lost).isGreaterThan(20);
    }

    @Test
    void segmentsAreFreedOnceTheStoreIsFlushed() {
        Randomness random = new Randomness(5);
        StorageTestNode node = new StorageTestNode(time, random, 4);
        for (int i = 0; i < 60; i++) runNode(node, random);
        assertThat(node.segments())
                .isLessThanOrEqualTo(2 * StorageTestNode.OPTIONS.maxSegments() + 2);
    }
}
