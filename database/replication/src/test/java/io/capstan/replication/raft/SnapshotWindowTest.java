package io.capstan.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.replication.log.LogMessage;
import java.time.Duration;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/// A snapshot of 100 chunks, over a link whose round trip takes 40 ms.
final class SnapshotWindowTest {
    private static final long STEP_NANOS = 1_000_000;
    private static final int STEPS_PER_WAY = 20;

    private final TestGroup group = TestGroup.of(TestOptions.with(o -> o.retained = 4), 3);
    private long mostInFlight;

    SnapshotWindowTest() {
        group.elect(1);
        group.partition(3L);
        for (int i = 0; i < 400; i++) group.put(1, "p" + i);
        group.advance(Duration.ofSeconds(2));
        group.heal();
    }

    private int roundTripsToCatchUp(Predicate<TestGroup.SentMessage> lost) {
        int ways = 0;
        for (; ways < 400 && !group.get(3).disk.state.equals(group.get(1).disk.state); ways++) {
            for (int step = 0; step < STEPS_PER_WAY; step++) step();
            long chunks = group.network.stream().filter(sent -> chunkOf(sent) >= 0).count();
            mostInFlight = Math.max(mostInFlight, chunks);
            group.drop(lost);
            group.deliver(_ -> true);
        }
        return ways / 2;
    }

    private void step() {
        group.nanos += STEP_NANOS;
        for (TestMember member : group.members.values()) {
            member.fireDue();
            member.runUntilIdle();
        }
    }

    private static int chunkOf(TestGroup.SentMessage sent) {
        return sent.message() instanceof LogMessage.SnapshotRequest request
                ? request.chunk().number()
                : -1;
    }

    @Test
    void sixteenChunksShareARoundTrip() {
        assertThat(roundTripsToCatchUp(_ -> false)).isLessThan(15);
        assertThat(mostInFlight).isEqualTo(16);
    }

    @Test
    void aGapInTheWindowIsFilledWithoutATimeout() {
        int[] copies = {0};
        assertThat(roundTripsToCatchUp(sent -> chunkOf(sent) == 40 && copies[0]++ == 0))
                .isLessThan(20);
    }

    @Test
    void aStalledStoreStopsTheSender() {
        group.get(3).isStoreStalled = true;
        group.advance(Duration.ofSeconds(10));
        assertThat(group.get(3).history)
                .filteredOn(OutboxCall.Install.class::isInstance)
                .hasSizeBetween(4, 20);
    }
}
