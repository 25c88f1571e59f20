package io.capstan.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

class BlockWindowTest {
    private static final int BLOCK_BYTES = 100_000;

    private final BlockWindow window = new BlockWindow();

    @Test
    void aFastClusterGetsTheWholeWindow() {
        longestWaitMillis(10);
        assertThat(window.bytes()).isEqualTo(BlockWindow.MAX_BYTES);
    }

    @Test
    void blocksForASlowClusterDoNotQueueUntilTheirDeadline() {
        assertThat(longestWaitMillis(200)).isLessThan(3_000);
    }

    @Test
    void itShrinksWhenTheClusterSlowsDown() {
        longestWaitMillis(10);
        longestWaitMillis(800);
        assertThat(window.bytes()).isEqualTo(BlockWindow.MIN_BYTES);
    }

    /// Keeps the window full for a cluster that stores one block after another.
    private long longestWaitMillis(long millisPerBlock) {
        Deque<Long> sentMillis = new ArrayDeque<>();
        long longest = 0;
        for (long now = 0; now < 200 * millisPerBlock; now += millisPerBlock) {
            while (sentMillis.size() * BLOCK_BYTES < window.bytes()) sentMillis.add(now);
            long waited = now + millisPerBlock - sentMillis.remove();
            window.answered(BLOCK_BYTES, Duration.ofMillis(waited));
            longest = Math.max(longest, waited);
        }
        return longest;
    }
}
