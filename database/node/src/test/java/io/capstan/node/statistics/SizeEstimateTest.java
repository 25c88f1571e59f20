package io.capstan.node.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ShardId;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SizeEstimateTest {
    @Test
    void idleShardsThatWereMeasuredTogetherComeDueEvenlyWithinAMinute() {
        for (int seconds = 0; seconds <= 60; seconds++) {
            long now = Duration.ofSeconds(seconds).toNanos();
            assertThat(LongStream.rangeClosed(1, 240).mapToObj(ShardId::new))
                    .filteredOn(shard -> SizeEstimate.isOutdated(shard, 0, now))
                    .hasSize(4 * seconds);
        }
    }
}
